package dev.torc.client;

/**
 * What shows that an answer to KV.RING comes from the known cluster. A node announces the address that it has in its
 * own network. Behind a tunnel or a mapped port, any other server may have that address.
 *
 * @param cluster its id; empty until a node has named it
 * @param version of the ring; empty before the first one
 */
record RingIdentity(String cluster, String version) {
  static final RingIdentity UNKNOWN = new RingIdentity("", "");

  /** The identity after an answer that the client trusts. It lacks the nodes if the client has their version. */
  RingIdentity after(TorcReply answer) {
    return new RingIdentity(answer.field("cluster").asText(),
        answer.field("nodes").isNil() ? version : answer.field("version").asText());
  }

  boolean matches(TorcReply answer) {
    return answer.kind() == TorcReply.Kind.MAP && !answer.field("cluster").isNil()
        && answer.field("cluster").asText().equals(cluster);
  }
}
