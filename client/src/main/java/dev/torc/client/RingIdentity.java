package dev.torc.client;

import java.util.Objects;

/**
 * What shows that an answer to KV.RING comes from the known cluster. A node announces the address that it has in its
 * own network. Behind a tunnel or a mapped port, any other server may have that address.
 *
 * @param cluster its id; empty until a node has named it
 * @param version of the ring; empty before the first one
 * @param layout a hash of the nodes' addresses and slots. It stands for the id at nodes of format 3, which name none
 */
record RingIdentity(String cluster, String version, int layout) {
  static final RingIdentity UNKNOWN = new RingIdentity("", "", 0);

  /** The identity after an answer that the client trusts. */
  RingIdentity after(TorcReply answer) {
    var id = answer.field("cluster").isNil() ? cluster : answer.field("cluster").asText();
    return answer.field("nodes").isNil()
        ? new RingIdentity(id, version, layout)
        : new RingIdentity(id, answer.field("version").asText(), layoutOf(answer));
  }

  /** A node leaves out the ring only if it has the version that the client has named. */
  boolean matches(TorcReply answer) {
    if (answer.kind() != TorcReply.Kind.MAP) {
      return false;
    }
    return (cluster.isEmpty() || answer.field("cluster").isNil())
        ? answer.field("nodes").isNil() || layoutOf(answer) == layout
        : answer.field("cluster").asText().equals(cluster);
  }

  private static int layoutOf(TorcReply answer) {
    var nodes = answer.field("nodes").asList().stream()
        .map(node -> node.field("host").asText() + ":" + node.field("port").asLong());
    var slots = answer.field("slots").asList().stream().flatMap(range -> range.asList().stream());
    return Objects.hash(nodes.toList(), slots.map(TorcReply::asLong).toList());
  }
}
