package dev.torc.commands.keyspace;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import java.util.ArrayList;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A map that lists its entries in the order of the hashes of their names. */
final class HashOrder<T> {
  private final NavigableMap<SortPosition, T> entries = new TreeMap<>();

  private static SortPosition position(Bytes name) {
    return new SortPosition(BigEndian.of(Xxh3.hash(name)), name);
  }

  Optional<T> find(Bytes name) {
    return Optional.ofNullable(entries.get(position(name)));
  }

  void put(Bytes name, T value) {
    entries.put(position(name), value);
  }

  Optional<T> remove(Bytes name) {
    return Optional.ofNullable(entries.remove(position(name)));
  }

  int size() {
    return entries.size();
  }

  /** Names with one hash are on one page, because a cursor cannot point between them. */
  <R> Keyspace.Page<R> page(long cursor, int count, BiFunction<Bytes, T, R> item) {
    var items = new ArrayList<R>();
    long last = 0;
    for (var entry : entries.tailMap(SortPosition.before(BigEndian.of(cursor)), true).entrySet()) {
      long hash = BigEndian.read(entry.getKey().order());
      if (items.size() >= count && hash != last) {
        return new Keyspace.Page<>(items, hash);
      }
      items.add(item.apply(entry.getKey().name(), entry.getValue()));
      last = hash;
    }
    return new Keyspace.Page<>(items, 0);
  }
}
