package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.protocol.command.option.Glob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * All that was fetched for a request. It stays until the request ends, so each run gets further than the one before.
 */
public final class Fetched {
  private record Cursor(int database, long cursor, Optional<Glob> pattern) {}

  /** A part of a key as a replica has sent it. */
  private record Part(Need.Look look, StoreAnswer.Seen seen) {}

  private final List<Part> arrived = new ArrayList<>();
  private final Map<Key, KeyCopy> copies = new LinkedHashMap<>();
  private final Map<Cursor, Outcome.Listed> pages = new LinkedHashMap<>();
  private final Map<Integer, Long> sizes = new TreeMap<>();
  private final Set<Key> loaded = new LinkedHashSet<>(0);
  private long bytes;

  public void onSeen(Need.Look look, StoreAnswer.Seen seen) {
    arrived.add(new Part(look, seen));
    bytes += KeyCopy.bytes(look.selected(), seen);
  }

  /** The own store has read the key. The next run asks it again, whether the cache has kept the key or not. */
  public void onLoaded(Key key) {
    loaded.add(key);
  }

  boolean isLoaded(Key key) {
    return loaded.contains(key);
  }

  public void onListed(Need.Keys keys, Outcome.Listed page) {
    pages.put(new Cursor(keys.database(), keys.cursor(), keys.pattern()), page);
    bytes += page.keys().stream().mapToLong(key -> KeyCopy.EACH_BYTES + key.bytes().size()).sum();
  }

  public void onCounted(int database, long keys) {
    sizes.put(database, keys);
  }

  /** The memory of all that has arrived. */
  public long bytes() {
    return bytes;
  }

  /**
   * Adds the parts that have arrived to the copies of their keys. A part of another state begins a new copy.
   *
   * @param earlier an earlier copy of a key; null if there is none
   * @param begun makes a copy from its first part
   * @return the keys that have changed between two parts
   */
  List<Key> takeIn(Function<Key, KeyCopy> earlier, BiFunction<Key, StoreAnswer.Seen, KeyCopy> begun) {
    var changed = new ArrayList<Key>(0);
    for (var part : arrived) {
      var key = part.look.key();
      var copy = copies.containsKey(key) ? copies.get(key) : earlier.apply(key);
      if (copy == null || !copy.fits(part.seen)) {
        changed.addAll(copies.containsKey(key) ? List.of(key) : List.of());
        copy = begun.apply(key, part.seen);
      }
      copy.add(part.look, part.seen);
      copies.put(key, copy);
    }
    arrived.clear();
    return changed;
  }

  Map<Key, KeyCopy> copies() {
    return copies;
  }

  Optional<Outcome.Listed> page(int database, long cursor, Optional<Glob> pattern) {
    return Optional.ofNullable(pages.get(new Cursor(database, cursor, pattern)));
  }

  int pages() {
    return pages.size();
  }

  Optional<Long> size(int database) {
    return Optional.ofNullable(sizes.get(database));
  }
}
