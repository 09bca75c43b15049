package dev.torc.losing.verticles;

import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.command.option.Level;

/** Its request has the ring's N, whatever the key's policy says. */
public final class DropsThePolicy {
  public Terms terms() {
    return new Terms(Level.QUORUM, 0, 0);
  }
}
