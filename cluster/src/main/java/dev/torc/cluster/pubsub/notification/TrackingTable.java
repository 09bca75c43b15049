package dev.torc.cluster.pubsub.notification;

import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Which clients of a node cache which keys, and which of them want all keys with a prefix. If the table is full, the
 * key that entered it first is invalidated.
 *
 * @param <C> a client
 */
public final class TrackingTable<C> {
  /** The objects of a key or a prefix beside its name, and those of each of its clients. */
  static final int NAME_BYTES = 240;
  static final int ITEM_BYTES = 120;

  private final long mostBytes;
  private final Receiver<C> receiver;
  private final LinkedHashMap<Bytes, Entry<C>> keys = new LinkedHashMap<>();
  private final LinkedHashMap<C, LinkedHashSet<Bytes>> keysOfClients = new LinkedHashMap<>();
  private final TreeMap<Bytes, LinkedHashSet<C>> prefixes = new TreeMap<>();
  private long mostKeys;
  private long items;
  private long keyBytes;
  private long prefixBytes;

  /** @param name the one copy that all clients share */
  private record Entry<C>(Bytes name, LinkedHashSet<C> clients) {}

  /** Gets the invalidations. It must not call the table. */
  public interface Receiver<C> {
    /** @param prefix by which the client wants the key; empty if it has read the key */
    void onInvalid(C client, Bytes name, Optional<Bytes> prefix);
  }

  /**
   * @param mostKeys 0 for as many as fit
   * @param mostBytes of keys and prefixes together. Prefixes may take half of it
   */
  public TrackingTable(long mostKeys, long mostBytes, Receiver<C> receiver) {
    this.mostKeys = mostKeys;
    this.mostBytes = mostBytes;
    this.receiver = receiver;
  }

  public void limitTo(long newMostKeys) {
    mostKeys = newMostKeys;
    evict();
  }

  /** Must be called before the read begins, so that no write lies between the two. */
  public void onRead(C client, Bytes name) {
    var entry = keys.get(name);
    if (entry == null) {
      entry = new Entry<>(name, new LinkedHashSet<>(2));
      keys.put(name, entry);
      keyBytes += NAME_BYTES + name.size();
    }
    if (entry.clients.add(client)) {
      keysOfClients.computeIfAbsent(client, first -> new LinkedHashSet<>()).add(entry.name);
      items++;
      evict();
    }
  }

  private void evict() {
    while (!keys.isEmpty() && (mostKeys > 0 && keys.size() > mostKeys || bytes() > mostBytes)) {
      invalidate(keys.firstEntry().getValue(), client -> false);
    }
  }

  /** False if there is no room for these prefixes. The client then has none of them. */
  public boolean addPrefixes(C client, List<Bytes> added) {
    if (prefixBytes + added.stream().mapToLong(TrackingTable::bytesOfPrefix).sum() > mostBytes / 2) {
      return false;
    }
    for (var prefix : added) {
      if (prefixes.computeIfAbsent(prefix, first -> new LinkedHashSet<>(2)).add(client)) {
        prefixBytes += bytesOfPrefix(prefix);
      }
    }
    evict();
    return true;
  }

  private static long bytesOfPrefix(Bytes prefix) {
    return NAME_BYTES + ITEM_BYTES + prefix.size();
  }

  /** @param isSpared whether a client needs no invalidation. It stays in the table */
  public void onChanged(Bytes name, Predicate<C> isSpared) {
    var entry = keys.get(name);
    if (entry != null) {
      invalidate(entry, isSpared);
    }
    var next = prefixes.floorEntry(name);
    while (next != null) {
      var prefix = next.getKey();
      int differs = Arrays.mismatch(prefix.array(), name.array());
      boolean matches = differs < 0 || differs == prefix.size();
      if (matches) {
        for (var client : next.getValue()) {
          if (!isSpared.test(client)) {
            receiver.onInvalid(client, name, Optional.of(prefix));
          }
        }
      }
      next = matches ? prefixes.lowerEntry(prefix) : prefixes.floorEntry(name.slice(0, differs));
    }
  }

  private void invalidate(Entry<C> entry, Predicate<C> isSpared) {
    for (var client : List.copyOf(entry.clients)) {
      if (!isSpared.test(client)) {
        keysOfClients.get(client).remove(entry.name);
        remove(entry, client);
        receiver.onInvalid(client, entry.name, Optional.empty());
      }
    }
  }

  private void remove(Entry<C> entry, C client) {
    entry.clients.remove(client);
    items--;
    if (entry.clients.isEmpty()) {
      keys.remove(entry.name);
      keyBytes -= NAME_BYTES + entry.name.size();
    }
  }

  /** @param itsPrefixes all that it has added */
  public void onGone(C client, Collection<Bytes> itsPrefixes) {
    var names = keysOfClients.remove(client);
    if (names != null) {
      names.forEach(name -> remove(keys.get(name), client));
    }
    for (var prefix : itsPrefixes) {
      var clients = prefixes.get(prefix);
      clients.remove(client);
      prefixBytes -= bytesOfPrefix(prefix);
      if (clients.isEmpty()) {
        prefixes.remove(prefix);
      }
    }
  }

  public long mostKeys() {
    return mostKeys;
  }

  public int keys() {
    return keys.size();
  }

  /** The pairs of a key and a client. */
  public long items() {
    return items;
  }

  public int prefixes() {
    return prefixes.size();
  }

  public long bytes() {
    return keyBytes + items * ITEM_BYTES + prefixBytes;
  }
}
