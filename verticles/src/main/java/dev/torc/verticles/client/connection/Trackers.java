package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.TrackingTable;
import dev.torc.protocol.Bytes;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The clients of this node that cache keys, over all event loops. Any thread may use it. */
public final class Trackers {
  private static final long DEFAULT_KEYS = 1_000_000;
  /** The table may take a 32nd of the heap. */
  private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private final Set<Tracker> active = new LinkedHashSet<>();
  private final TrackingTable<Tracker> table = new TrackingTable<>(DEFAULT_KEYS, MOST_BYTES, this::onInvalid);
  /** The client whose change the table is passing on. */
  private long writer = KeyEvents.NO_CLIENT;
  private long drops;

  /** @param drops how often all clients had to drop their caches */
  public record Figures(int clients, int keys, long items, int prefixes, long bytes, long drops) {}

  /** False if there is no room for the prefixes. */
  synchronized boolean add(Tracker tracker, List<Bytes> prefixes) {
    boolean fits = table.addPrefixes(tracker, prefixes);
    if (fits) {
      active.add(tracker);
    }
    return fits;
  }

  synchronized void remove(Tracker tracker, Collection<Bytes> prefixes) {
    active.remove(tracker);
    table.onGone(tracker, prefixes);
  }

  synchronized void onRead(Tracker tracker, List<Bytes> names) {
    names.forEach(name -> table.onRead(tracker, name));
  }

  /** @param client the connection that has made the change */
  public synchronized void onChanged(ChangedKeys keys, long client) {
    if (active.isEmpty()) {
      return;
    }
    if (keys.isEverything()) {
      drops++;
      // The table stays, so a client that ignores this message still learns of later writes.
      active.forEach(Tracker::onEverything);
      return;
    }
    writer = client;
    keys.names().forEach(name -> table.onChanged(name, tracker -> tracker.skipsWritesOf(client)));
    writer = KeyEvents.NO_CLIENT;
  }

  private void onInvalid(Tracker tracker, Bytes name, Optional<Bytes> prefix) {
    tracker.onInvalid(name, prefix, writer);
  }

  public synchronized boolean isEmpty() { return active.isEmpty(); }

  public synchronized long mostKeys() {
    return table.mostKeys();
  }

  /** @param keys 0 for as many as fit into the memory of the table */
  public synchronized void limitTo(long keys) {
    table.limitTo(keys);
  }

  public synchronized Figures figures() {
    return new Figures(active.size(), table.keys(), table.items(), table.prefixes(), table.bytes(), drops);
  }
}
