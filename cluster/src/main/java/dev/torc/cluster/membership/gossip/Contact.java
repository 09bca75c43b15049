package dev.torc.cluster.membership.gossip;

import java.util.Objects;

/**
 * The address of a peer for gossip, and the format of messages to it.
 *
 * @param format the lower format of both nodes, or format 6 while the peer's is not known
 */
public record Contact(String host, int port, int format) {

  public Contact {
    Objects.requireNonNull(host);
  }
}
