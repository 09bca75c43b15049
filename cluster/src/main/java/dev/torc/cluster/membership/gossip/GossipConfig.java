package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.network.message.GossipMessage;
import java.nio.charset.StandardCharsets;

/**
 * The settings of gossip, the same on all nodes.
 *
 * @param cluster the cluster's name; messages with another name are ignored
 * @param intervalMillis between two rounds; each round raises the heartbeat
 * @param fanout to how many random peers a round goes
 * @param maxDatagramBytes 600 … {@link #MAX_DATAGRAM_BYTES}
 * @param detection when a peer counts as down
 * @param expect how many nodes found the cluster; with 1, a node founds it alone
 * @param replicas N of a new cluster
 * @param maxClockSkewMillis how far this node's clock may be from the median of its peers' clocks; beyond that the node
 *   does not coordinate requests
 */
public record GossipConfig(String cluster, int intervalMillis, int fanout, int maxDatagramBytes,
    DetectionConfig detection, int expect, int replicas, int maxClockSkewMillis) {

  /** With the headers of IPv6 and UDP and the seal, a packet fits the least MTU of IPv6, and so that of overlays. */
  public static final int MAX_DATAGRAM_BYTES = 1_280 - 40 - 8 - 49;

  public GossipConfig {
    require(cluster.getBytes(StandardCharsets.UTF_8).length <= GossipMessage.MAX_CLUSTER_BYTES,
        "the cluster name " + cluster + " has more than " + GossipMessage.MAX_CLUSTER_BYTES + " bytes");
    require(intervalMillis > 0, "an interval of " + intervalMillis + " ms is not positive");
    require(fanout > 0, "a fanout of " + fanout + " is not positive");
    require(maxDatagramBytes >= 600 && maxDatagramBytes <= MAX_DATAGRAM_BYTES,
        "datagrams of " + maxDatagramBytes + " bytes are not in 600 … " + MAX_DATAGRAM_BYTES);
    require(maxClockSkewMillis > 0, "a clock skew of " + maxClockSkewMillis + " ms is not positive");
    require(expect > 0, expect + " expected founders are not a positive number");
  }

  private static void require(boolean holds, String error) {
    if (!holds) {
      throw new IllegalArgumentException(error);
    }
  }
}
