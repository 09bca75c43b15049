package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.network.message.Member;
import java.util.Objects;

/** The address at which a node listens for gossip (UDP) and for other nodes (TCP). */
public record Address(String host, int port) {

  public Address {
    Objects.requireNonNull(host);
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not in 1 … 65535");
    }
  }

  public static Address of(Member member) {
    return new Address(member.host(), member.peerPort());
  }

  /** Whether the host stands for all addresses of a machine, as 0.0.0.0 does. It leads each node to itself. */
  public static boolean isWildcard(String host) {
    return !host.isEmpty() && host.chars().allMatch(it -> "0.:[]".indexOf(it) >= 0);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }

  /** Whether this is that address, maybe with a shorter name of its host. A seed may name a node so. */
  public boolean isShortFor(Address full) {
    return port == full.port && (full.host + ".").startsWith(host + ".");
  }
}
