package dev.torc.verticles.client.reply;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.Member;

/** The id of a node for Redis clients, which expect 40 hex digits, and the address at which they reach it. */
public final class NodeNames {
  private NodeNames() {}

  static String id(NodeId node) {
    return (node.toString() + node + node).substring(0, 40);
  }

  /** The port that is announced to cluster clients: the node's port for them, or else its client port. */
  static int port(Member member, LocalEnd end) {
    int announced = end.isSecure() ? member.ports().tls() : member.ports().cluster();
    return announced == 0 ? member.clientPort() : announced;
  }

  /**
   * A node that is bound to all interfaces has no address that other machines can use. The client then gets the address
   * by which it reached this node.
   */
  public static String host(Member member, Member self, LocalEnd end) {
    boolean everywhere = Address.isWildcard(member.host());
    return everywhere && member.id().equals(self.id()) ? end.host() : member.host();
  }
}
