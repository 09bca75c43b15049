package dev.torc.commands.keyspace;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A keyspace in memory. With the interpreter it behaves as one Redis server, so it serves as a model. */
public final class MemoryKeyspace implements Keyspace {
  /** One command deletes no more expired fields. */
  public int maxExpired = Integer.MAX_VALUE;
  private static final Bytes FIRST_ITEM = BigEndian.of(Long.MIN_VALUE);

  private final Map<Integer, HashOrder<Stored>> databases = new TreeMap<>();
  /** The number of the last write of each key, also of a removed one. */
  private final Map<KeyName, Long> lastWrites = new LinkedHashMap<>();
  /** Empty until the request takes its first savepoint. */
  private final List<Undo> undos = new ArrayList<>();
  private boolean hasSavepoint;
  private long lastNumber;
  private long writtenBytes;
  private long writtenRecords;

  private interface Undo {
    void apply();
  }

  private static final class Stored {
    private Root root;
    private final HashOrder<KeyElement> byName = new HashOrder<>();
    private final NavigableMap<SortPosition, KeyElement> inOrder = new TreeMap<>();
    private final NavigableSet<SortPosition> byExpiry = new TreeSet<>();

    private Stored(Root root) {
      this.root = root;
    }

    /** Returns the element that had this name. */
    private Optional<KeyElement> set(Bytes name, Optional<KeyElement> element) {
      var old = byName.remove(name);
      old.ifPresent(it -> {
        inOrder.remove(it.position());
        byExpiry.remove(expiry(it));
      });
      element.ifPresent(it -> {
        byName.put(name, it);
        inOrder.put(it.position(), it);
        if (it.expiresAtMillis() != Root.NEVER) {
          byExpiry.add(expiry(it));
        }
      });
      return old;
    }
  }

  private HashOrder<Stored> database(int number) {
    return databases.computeIfAbsent(number, same -> new HashOrder<>());
  }

  private Optional<Stored> find(KeyName key) {
    return database(key.database()).find(key.name());
  }

  private Stored stored(KeyName key) {
    return find(key).orElseThrow();
  }

  @Override
  public Optional<Root> root(KeyName key) {
    return find(key).map(stored -> stored.root);
  }

  @Override
  public void put(KeyName key, Root root) {
    var stored = find(key).orElse(null);
    if (stored == null) {
      database(key.database()).put(key.name(), new Stored(root));
      onWritten(key, root.value().size(), () -> database(key.database()).remove(key.name()));
    } else {
      var old = stored.root;
      stored.root = root;
      onWritten(key, root.value().size(), () -> stored.root = old);
    }
  }

  @Override
  public void remove(KeyName key) {
    database(key.database()).remove(key.name())
        .ifPresent(old -> onWritten(key, 0, () -> database(key.database()).put(key.name(), old)));
  }

  @Override
  public void removeForGood(KeyName key) {
    remove(key);
  }

  @Override
  public long fingerprint(KeyName key) {
    return lastWrites.getOrDefault(key, 0L);
  }

  private void onWritten(KeyName key, long size, Undo undo) {
    long bytes = key.name().size() + size;
    long lastWrite = fingerprint(key);
    lastWrites.put(key, ++lastNumber);
    writtenBytes += bytes;
    writtenRecords++;
    if (hasSavepoint) {
      undos.add(() -> {
        undo.apply();
        lastWrites.put(key, lastWrite);
        writtenBytes -= bytes;
        writtenRecords--;
      });
    }
  }

  /** Drops the savepoints, and counts the writes from 0. */
  public void beginRequest() {
    undos.clear();
    hasSavepoint = false;
    writtenBytes = 0;
    writtenRecords = 0;
  }

  @Override
  public int savepoint() {
    hasSavepoint = true;
    return undos.size();
  }

  @Override
  public void rollBack(int savepoint) {
    while (undos.size() > savepoint) {
      undos.removeLast().apply();
    }
  }

  @Override
  public long writtenBytes() {
    return writtenBytes;
  }

  @Override
  public long writtenRecords() {
    return writtenRecords;
  }

  @Override
  public Page<Bytes> keys(int database, long cursor, int count, Optional<Glob> pattern, long nowMillis) {
    var page = database(database).page(cursor, count, (name, stored) -> new KeyName(database, name));
    return new Page<>(page.items().stream().filter(key -> isLive(key, nowMillis)).map(KeyName::name).toList(),
        page.next());
  }

  private boolean isLive(KeyName key, long nowMillis) {
    var root = stored(key).root;
    return (root.expiresAtMillis() == Root.NEVER || root.expiresAtMillis() > nowMillis)
        && (root.type() != ValueType.HASH || countExpired(key, nowMillis) < count(key));
  }

  @Override
  public long size(int database) {
    return database(database).size();
  }

  @Override
  public void flush(int database) {
    database(database).page(0, Integer.MAX_VALUE, (name, stored) -> new KeyName(database, name)).items()
        .forEach(this::remove);
  }

  @Override
  public int count(KeyName key) {
    return stored(key).byName.size();
  }

  @Override
  public Optional<KeyElement> element(KeyName key, Bytes name) {
    return stored(key).byName.find(name);
  }

  @Override
  public void putElement(KeyName key, KeyElement element) {
    var stored = stored(key);
    var old = stored.set(element.name(), Optional.of(element));
    onWritten(key, (long) element.name().size() + element.value().size(), () -> stored.set(element.name(), old));
  }

  @Override
  public void removeElement(KeyName key, Bytes name) {
    var stored = stored(key);
    var old = stored.set(name, Optional.empty());
    onWritten(key, name.size(), () -> stored.set(name, old));
  }

  private static SortPosition expiry(KeyElement element) {
    return new SortPosition(BigEndian.of(element.expiresAtMillis()), element.name());
  }

  @Override
  public Page<KeyElement> elements(KeyName key, long cursor, int count) {
    return stored(key).byName.page(cursor, count, (name, element) -> element);
  }

  @Override
  public Stream<KeyElement> between(KeyName key, SortPosition from, SortPosition to, boolean isDescending,
      long skipped) {
    var all = stored(key).inOrder.subMap(from, true, from.compareTo(to) < 0 ? to : from, false);
    var part = isDescending ? all.descendingMap() : all;
    // The stream of a part of a TreeMap would count that part first.
    var elements = part.values().iterator();
    return Stream.generate(() -> elements.hasNext() ? elements.next() : null).takeWhile(Objects::nonNull).skip(skipped);
  }

  @Override
  public int countBetween(KeyName key, SortPosition from, SortPosition to) {
    return stored(key).inOrder.subMap(from, to).size();
  }

  @Override
  public Optional<KeyElement> at(KeyName key, int rank) {
    return stored(key).inOrder.values().stream().skip(rank).findFirst();
  }

  @Override
  public void search(KeyName key, Search search, Consumer<KeyElement> found) {
    search.among(between(key, search.from(), search.to(), search.isDescending(), 0), found);
  }

  @Override
  public List<Bytes> expired(KeyName key, long nowMillis, int maxCount) {
    return stored(key).byExpiry.headSet(SortPosition.behind(BigEndian.of(nowMillis))).stream().map(SortPosition::name)
        .limit(Math.min(maxCount, maxExpired)).toList();
  }

  @Override
  public int countExpired(KeyName key, long nowMillis) {
    return stored(key).byExpiry.headSet(SortPosition.behind(BigEndian.of(nowMillis))).size();
  }

  /** A name is a number: 8 bytes for its whole part, and a fraction for an item that was inserted between two. */
  @Override
  public Bytes nameAtEnd(KeyName key, boolean isRight) {
    var items = stored(key).inOrder;
    if (items.isEmpty()) {
      return FIRST_ITEM;
    }
    var neighbour = isRight ? items.lastKey() : items.firstKey();
    return BigEndian.of(BigEndian.read(neighbour.name().slice(0, Long.BYTES)) + (isRight ? 1 : -1));
  }

  @Override
  public Bytes nameBetween(KeyName key, Bytes left, Bytes right) {
    int size = Math.max(left.size(), right.size()) + 1;
    var middle = new BigInteger(1, Arrays.copyOf(left.array(), size))
        .add(new BigInteger(1, Arrays.copyOf(right.array(), size))).shiftRight(1);
    // The extra bit keeps leading zeros in the array.
    var bytes = middle.setBit(Byte.SIZE * size).toByteArray();
    int end = bytes.length;
    while (end > 1 + Long.BYTES && bytes[end - 1] == 0) {
      end--;
    }
    return Bytes.of(Arrays.copyOfRange(bytes, 1, end));
  }

  @Override
  public long nextNumber(KeyName key) {
    return ++lastNumber;
  }

  @Override
  public void append(KeyName key, KeyElement entry) {
    putElement(key, entry);
  }

  @Override
  public boolean trim(KeyName key, Bytes first, Bytes last, int count) {
    var names = inOrder(key, SortPosition.FIRST, false, 0).limit(count).map(KeyElement::name).toList();
    if (!names.getFirst().equals(first) || !names.getLast().equals(last)) {
      throw new IllegalArgumentException("these are not the first " + count + " entries");
    }
    var stored = stored(key);
    var removed = names.stream().map(name -> stored.set(name, Optional.empty())).toList();
    onWritten(key, 0, () -> removed.forEach(entry -> stored.set(entry.orElseThrow().name(), entry)));
    return true;
  }

  @Override
  public boolean isAside() { return true; }

  @Override
  public void onScript() {}

  @Override
  public void checkpoint(boolean isLong) {}

  @Override
  public long heldBytes() {
    return writtenBytes();
  }
}
