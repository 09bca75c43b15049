package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.EntryDelivery;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The clients that wait in XREAD: those of this node, and the streams that other nodes have named. A writer does not
 * wait for the readers of other nodes, and its next command may delete the stream. So its node sends the new entries to
 * them.
 *
 * <p>
 * Such a notice may be late. A reader must not get an entry that was deleted before it began. So a node numbers its
 * readers, and names the latest number with its streams. The writer's node returns the number that it knew before the
 * write.
 */
public final class StreamReaders {
  /** While a reader is busy with an attempt, so many deliveries wait for it. The next attempt reads the others. */
  private static final int MAX_DELIVERED = 16;

  private final Map<Key, Set<Reader>> own = new LinkedHashMap<>();
  private final Map<Key, Map<NodeId, Remote>> others = new LinkedHashMap<>();
  private long lastReader;

  /** @param untilMillis in steady time */
  record Remote(KeyName name, NodeId node, long lastReader, long untilMillis) {}

  /** One command. */
  final class Reader {
    final long number = lastReader;
    private final List<Key> streams;
    private final Action onDelivered;
    private final List<AddedEntries> delivered = new ArrayList<>(0);

    private Reader(List<Key> streams, Action onDelivered) {
      this.streams = streams;
      this.onDelivered = onDelivered;
    }

    /**
     * The reply from the entries that have arrived since the last call; empty if none of them is next for the reader.
     *
     * @param after for each key of the command, the id after which it has found nothing
     */
    Optional<RespValue> take(StreamCommand.Read read, List<StreamId> after) {
      var found = new ArrayList<RespValue>(0);
      for (int i = 0; i < after.size() && !delivered.isEmpty(); i++) {
        var name = read.keys().get(i);
        var id = after.get(i);
        delivered.stream().filter(it -> it.key().name().equals(name))
            .flatMap(it -> it.replyAfter(id, read.count()).stream()).findFirst()
            .ifPresent(entries -> found.addAll(List.of(RespValue.bulk(name), entries)));
      }
      delivered.clear();
      return found.isEmpty() ? Optional.empty() : Optional.of(new RespValue.Keyed(found));
    }

    void leave() {
      streams.forEach(key -> own.computeIfPresent(key, (same, readers) -> {
        readers.remove(this);
        return readers.isEmpty() ? null : readers;
      }));
    }
  }

  /**
   * @param nowMicros wall time. So the numbers are above those of this node's earlier processes
   * @param onDelivered called on any thread
   */
  Reader enter(List<Key> streams, long nowMicros, Action onDelivered) {
    lastReader = Math.max(lastReader + 1, nowMicros);
    var reader = new Reader(streams, onDelivered);
    streams.forEach(key -> own.computeIfAbsent(key, unknown -> new LinkedHashSet<>()).add(reader));
    return reader;
  }

  public long lastReader() {
    return lastReader;
  }

  /** Drops what other nodes have not named again, and returns the streams that clients of this node wait for. */
  public List<Key> onSecond(long nowMillis) {
    others.values().removeIf(nodes -> {
      nodes.values().removeIf(remote -> remote.untilMillis < nowMillis);
      return nodes.isEmpty();
    });
    return List.copyOf(own.keySet());
  }

  /** Clients of another node wait for these streams. */
  public void onOthers(NodeId node, List<Key> streams, long itsLastReader, long nowMillis) {
    for (var key : streams) {
      if (others.size() < BlockedClients.MOST_OTHERS || others.containsKey(key)) {
        var named = new Remote(new KeyName(key.database(), key.bytes()), node, itsLastReader,
            nowMillis + BlockedClients.KNOWN_MILLIS);
        others.computeIfAbsent(key, unknown -> new LinkedHashMap<>(2)).merge(node, named,
            (known, next) -> next.lastReader < known.lastReader ? known : next);
      }
    }
  }

  List<Remote> remote(Collection<Key> keys) {
    return others.isEmpty()
        ? List.of()
        : keys.stream().filter(others::containsKey).flatMap(key -> others.get(key).values().stream()).toList();
  }

  /** What each node gets of the entries of one program. */
  static List<EntryDelivery> deliveries(List<Remote> readers, List<AddedEntries> added) {
    if (added.isEmpty()) {
      return List.of();
    }
    var parts = new LinkedHashMap<NodeId, List<EntryDelivery.Part>>();
    for (var entries : added) {
      readers.stream().filter(it -> it.name.equals(entries.key())).forEach(it -> parts
          .computeIfAbsent(it.node, first -> new ArrayList<>()).add(new EntryDelivery.Part(it.lastReader, entries)));
    }
    return parts.entrySet().stream().map(it -> new EntryDelivery(it.getKey(), it.getValue())).toList();
  }

  public void onDelivery(EntryDelivery delivery) {
    for (var part : delivery.parts()) {
      var key = Key.of(part.entries().key().database(), part.entries().key().name());
      for (var reader : own.getOrDefault(key, Collections.emptySet())) {
        if (reader.number <= part.lastReader() && reader.delivered.size() < MAX_DELIVERED) {
          reader.delivered.add(part.entries());
          reader.onDelivered.run();
        }
      }
    }
  }
}
