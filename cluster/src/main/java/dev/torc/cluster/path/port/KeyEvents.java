package dev.torc.cluster.path.port;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Receives what commands do to keys. */
public interface KeyEvents {
  /** For a change that no client of this node has made, or whose result its client does not know. */
  long NO_CLIENT = 0;

  /** Whether any event is wanted. */
  boolean isOn();

  /** Of a write that is not ordered. Its reply does not wait for the event. */
  void send(KeyEvent event);

  /** A committed program has caused the event. If subscribers want it, it is a part of an announcement too. */
  void onCommitted(KeyspaceEvent event);

  /**
   * @param later gets the reception on any thread, unless that is known at once
   * @return the reception if it is known at once
   */
  default Optional<Reception> announce(Announcement announcement, Consumer<Reception> later) {
    return Optional.of(new Reception(announcement.messages().size()));
  }

  /** For {@code keyspace_hits} and {@code keyspace_misses}. */
  default void onLookups(Lookups lookups) {}

  /** Whether a client of any node caches keys. */
  boolean isTracked();

  /** @param client the connection that knows the new values, or {@link #NO_CLIENT} */
  void onChanged(ChangedKeys keys, long client);

  /** A write has ended without an outcome, and may be applied much later. */
  default void onUncertain() {}

  /** A client of this node waits for elements of these keys from now on. */
  void onAwaited(List<Key> keys);

  /** A client of this node waits in XREAD for these streams. Without this notice, it only reads them again. */
  default void onFollowed(List<Key> streams, long reader) {}

  /** Sends them before the events of their program. */
  default void onEntries(EntryDelivery delivery) {}

  /** Whether a client of this node wants the commands of scripts, and each executor can report them. */
  default boolean isMonitored() {
    return false;
  }

  /** The script of a client of this node has called a command. */
  default void onCalled(ProgramResult.Called call) {}

  /** Sends it to all other nodes. */
  void onOvertaken(Precedence precedence);
}
