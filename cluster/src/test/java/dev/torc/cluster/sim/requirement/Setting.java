package dev.torc.cluster.sim.requirement;

import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/**
 * A connection with what its client has set.
 *
 * @param session the number of its session, or {@link #NO_SESSION}
 */
record Setting(int node, int database, Optional<Level> read, Optional<Level> write, int session) {
  static final int NO_SESSION = -1;

  Setting withoutSession() {
    return new Setting(node, database, read, write, NO_SESSION);
  }

  @Override
  public String toString() {
    return "node " + node + " db " + database + read.map(it -> " READ " + it).orElse("")
        + write.map(it -> " WRITE " + it).orElse("") + (session == NO_SESSION ? "" : " session " + session);
  }
}
