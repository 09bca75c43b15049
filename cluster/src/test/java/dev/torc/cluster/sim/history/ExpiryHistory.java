package dev.torc.cluster.sim.history;

import dev.torc.cluster.data.key.Key;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import java.util.ArrayList;
import java.util.List;

/** What the background tasks of all nodes have done about expired keys. */
public final class ExpiryHistory {
  /** An ordered request of a task. For a judge it is that of one more client. */
  public record Removal(Bytes program, long beganAt) {}

  private final List<Removal> removals = new ArrayList<>();
  private final List<Key> announced = new ArrayList<>();

  /** Returns the program of a real node, with a number by which its runs are recognised. */
  public Bytes beginRemoval(Key key, long now) {
    var programs = ProgramRequest.finding(new KeyName(key.database(), key.bytes()), EventClasses.NONE).programs();
    removals.add(new Removal(new ProgramRequest(0, -1L - removals.size(), EventClasses.NONE, programs).encoded(), now));
    return removals.getLast().program();
  }

  public void onAnnounced(Key key) {
    announced.add(key);
  }

  public List<Removal> removals() {
    return removals;
  }

  /** The strings for which a node has sent the event {@code expired}. */
  public List<Key> announced() {
    return announced;
  }
}
