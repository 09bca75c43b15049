package dev.torc.cluster.data.policy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.protocol.Bytes;
import java.util.Objects;
import java.util.Optional;

/**
 * The latest policy of a prefix, or its removal.
 *
 * @param prefix at most {@link #MAX_PREFIX_BYTES}, so that an entry fits into every datagram; empty for all keys
 * @param policy empty after a removal
 * @param hlc time of the change; 0 if it comes from the configuration
 * @param node the node that made the change; it decides between equal times
 */
public record PolicyEntry(Bytes prefix, Optional<Policy> policy, long hlc, NodeId node) {
  public static final int MAX_PREFIX_BYTES = 256;

  public PolicyEntry {
    Objects.requireNonNull(policy);
    Objects.requireNonNull(node);
    if (prefix.size() > MAX_PREFIX_BYTES || hlc < 0) {
      throw new IllegalArgumentException("a prefix of " + prefix.size() + " bytes at " + hlc);
    }
  }

  /**
   * The only rule by which entries of a prefix replace each other. Equal stamps should have equal contents. If they
   * differ, the contents decide.
   */
  boolean supersedes(PolicyEntry other) {
    if (hlc != other.hlc) {
      return hlc > other.hlc;
    }
    int nodes = node.compareTo(other.node);
    return nodes != 0 ? nodes > 0 : text().compareTo(other.text()) > 0;
  }

  /** Whether this is a removal that has been kept long enough. */
  public boolean isForgotten(long wallMillis) {
    return policy.isEmpty() && Hlc.millis(hlc) < wallMillis - PolicyTable.REMOVED_KEPT_MILLIS;
  }

  /** The policy as text. A removal and an empty policy have different texts. */
  String text() {
    return policy.map(said -> "+" + said).orElse("");
  }
}
