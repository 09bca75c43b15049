package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keyspace of one request. If the request lists ranges again and again, as a loop in a script does, each ordered
 * collection gets a {@link KnownOrder}. All writes reach the inner keyspace at once.
 */
public final class CachingKeyspace implements Keyspace {
  /** Most requests list fewer ranges, and keep nothing. Each element that is skipped counts as one more. */
  private static final int DIRECT_LISTINGS = 16;
  private static final long MOST_BYTES = 4 << 20;
  private static final int MOST_KEYS = 64;
  private static final int MOST_WALKED = 64;
  private static final int MAX_COUNTED = 8;

  private final Keyspace inner;
  /** The key that was used last is at the end. */
  private final SequencedMap<KeyName, KnownOrder> known = new LinkedHashMap<>(0, 0.75f, true);
  private long listings;
  private long bytes;

  public CachingKeyspace(Keyspace inner) {
    this.inner = inner;
  }

  @Override
  public Stream<KeyElement> between(KeyName key, SortPosition from, SortPosition to, boolean isDescending,
      long skipped) {
    if (listings < DIRECT_LISTINGS) {
      listings += 1 + Math.min(skipped, DIRECT_LISTINGS);
      return inner.between(key, from, to, isDescending, skipped);
    }
    var order = known.computeIfAbsent(key, absent -> new KnownOrder(inner, key, this::onGrowth));
    if (known.size() > MOST_KEYS) {
      known.pollFirstEntry();
    }
    return order.between(from, to, isDescending, skipped);
  }

  /** A short range is walked, so that its elements are known afterwards. */
  @Override
  public int countBetween(KeyName key, SortPosition from, SortPosition to) {
    listings += DIRECT_LISTINGS / 4;
    var order = orderOf(key);
    long walked = order == null ? MAX_COUNTED : order.between(from, to, false, 0).limit(MAX_COUNTED).count();
    return walked < MAX_COUNTED ? (int) walked : inner.countBetween(key, from, to);
  }

  /** A loop mostly finds its items near an end. There it would pass all that it has removed before. */
  @Override
  public void search(KeyName key, Search search, Consumer<KeyElement> found) {
    if (listings < DIRECT_LISTINGS) {
      listings++;
      inner.search(key, search, found);
      return;
    }
    var items = between(key, search.from(), search.to(), search.isDescending(), 0).iterator();
    long matches = 0;
    for (int walked = 1; matches < search.wanted() && items.hasNext(); walked++) {
      var item = items.next();
      if (search.matches(item)) {
        found.accept(item);
        matches++;
      }
      if (walked == MOST_WALKED && matches < search.wanted()) {
        inner.search(key, search.behind(item, matches), found);
        return;
      }
    }
  }

  @Override
  public Optional<KeyElement> at(KeyName key, int rank) {
    return inner.at(key, rank);
  }

  private void onGrowth(long moreBytes) {
    bytes += moreBytes;
    if (bytes > MOST_BYTES) {
      known.values().forEach(KnownOrder::clear);
      bytes = moreBytes;
    }
  }

  /** Null if nothing is known of the key. */
  private KnownOrder orderOf(KeyName key) {
    return known.isEmpty() ? null : known.get(key);
  }

  // ---- writes of elements

  /**
   * Only a member of a sorted set can change its position. For other elements, the count shows whether they are new.
   */
  @Override
  public void putElement(KeyName key, KeyElement element) {
    var order = orderOf(key);
    if (order == null) {
      inner.putElement(key, element);
      return;
    }
    var old = element.order().size() == 0 ? element : inner.element(key, element.name()).orElse(element);
    int count = inner.count(key);
    inner.putElement(key, element);
    if (inner.count(key) == count) {
      order.onRemoved(old.position());
    }
    order.onAdded(element);
  }

  @Override
  public void removeElement(KeyName key, Bytes name) {
    var order = orderOf(key);
    if (order != null) {
      inner.element(key, name).ifPresent(old -> order.onRemoved(old.position()));
    }
    inner.removeElement(key, name);
  }

  @Override
  public void append(KeyName key, KeyElement entry) {
    inner.append(key, entry);
    var order = orderOf(key);
    if (order != null) {
      order.onAdded(entry);
    }
  }

  @Override
  public boolean trim(KeyName key, Bytes first, Bytes last, int count) {
    boolean isTrimmed = inner.trim(key, first, last, count);
    var order = orderOf(key);
    if (isTrimmed && order != null) {
      order.onRemovedUpTo(new SortPosition(Bytes.EMPTY, last));
    }
    return isTrimmed;
  }

  /** What is known stays true for later reads, because these do not show the write. */
  @Override
  public void spill(KeyName key, Bytes name, Optional<KeyElement> element) {
    inner.spill(key, name, element);
  }

  // ---- writes after which nothing is known

  @Override
  public void remove(KeyName key) {
    known.remove(key);
    inner.remove(key);
  }

  @Override
  public void removeHidden(KeyName key) {
    inner.removeHidden(key);
  }

  @Override
  public void removeForGood(KeyName key) {
    known.remove(key);
    inner.removeForGood(key);
  }

  @Override
  public boolean purge(KeyName key, Stream<KeyElement> kept, long maxBytes) {
    boolean isPurged = inner.purge(key, kept, maxBytes);
    known.remove(key);
    return isPurged;
  }

  @Override
  public void flush(int database) {
    known.clear();
    inner.flush(database);
  }

  @Override
  public void rollBack(int savepoint) {
    known.clear();
    inner.rollBack(savepoint);
  }

  // ---- calls that change no element

  @Override
  public Optional<Root> root(KeyName key) {
    return inner.root(key);
  }

  @Override
  public long fingerprint(KeyName key) {
    return inner.fingerprint(key);
  }

  @Override
  public Page<Bytes> keys(int database, long cursor, int count, Optional<Glob> pattern, long nowMillis) {
    return inner.keys(database, cursor, count, pattern, nowMillis);
  }

  @Override
  public long size(int database) {
    return inner.size(database);
  }

  @Override
  public int savepoint() {
    return inner.savepoint();
  }

  @Override
  public long writtenBytes() {
    return inner.writtenBytes();
  }

  @Override
  public long writtenRecords() {
    return inner.writtenRecords();
  }

  @Override
  public OptionalInt purgeable(KeyName key) {
    return inner.purgeable(key);
  }

  @Override
  public boolean maySpill() {
    return inner.maySpill();
  }

  @Override
  public boolean hasSpilled() {
    return inner.hasSpilled();
  }

  @Override
  public int count(KeyName key) {
    return inner.count(key);
  }

  @Override
  public Optional<KeyElement> element(KeyName key, Bytes name) {
    return inner.element(key, name);
  }

  @Override
  public Page<KeyElement> elements(KeyName key, long cursor, int count) {
    return inner.elements(key, cursor, count);
  }

  @Override
  public List<Bytes> expired(KeyName key, long nowMillis, int maxCount) {
    return inner.expired(key, nowMillis, maxCount);
  }

  @Override
  public boolean mayHaveSiblings(KeyName key) {
    return inner.mayHaveSiblings(key);
  }

  @Override
  public int countExpired(KeyName key, long nowMillis) {
    return inner.countExpired(key, nowMillis);
  }

  @Override
  public Bytes nameBetween(KeyName key, Bytes left, Bytes right) {
    return inner.nameBetween(key, left, right);
  }

  @Override
  public Bytes nameAtEnd(KeyName key, boolean isRight) {
    return inner.nameAtEnd(key, isRight);
  }

  @Override
  public long nextNumber(KeyName key) {
    return inner.nextNumber(key);
  }

  @Override
  public void put(KeyName key, Root root) {
    inner.put(key, root);
  }

  @Override
  public void putExpiry(KeyName key, Root root) {
    inner.putExpiry(key, root);
  }

  @Override
  public void copySiblings(KeyName from, KeyName to) {
    inner.copySiblings(from, to);
  }

  @Override
  public List<KeyLink> link() {
    return inner.link();
  }

  @Override
  public boolean hasGuessed() {
    return inner.hasGuessed();
  }

  @Override
  public boolean hasChanged(KeyName key) {
    return inner.hasChanged(key);
  }

  @Override
  public boolean isAside() { return inner.isAside(); }

  @Override
  public void onScript() {
    inner.onScript();
  }

  @Override
  public long readyMillis() {
    return inner.readyMillis();
  }

  @Override
  public void onKilled() {
    inner.onKilled();
  }

  @Override
  public boolean wasKilled() {
    return inner.wasKilled();
  }

  @Override
  public void onProgram() {
    inner.onProgram();
  }

  @Override
  public void onWork(long units) {
    inner.onWork(units);
  }

  @Override
  public void beforeListing(long elements) {
    inner.beforeListing(elements);
  }

  @Override
  public void checkpoint(boolean isLong) {
    inner.checkpoint(isLong);
  }

  @Override
  public long heldBytes() {
    return inner.heldBytes();
  }

  @Override
  public long keyNameBytes() {
    return inner.keyNameBytes();
  }
}
