package dev.torc.commands.keyspace;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A keyspace in memory. With the interpreter it behaves as one Redis server, so it serves as a model. */
public final class MemoryKeyspace implements Keyspace {
  private static final Bytes FIRST_ITEM = BigEndian.of(Long.MIN_VALUE);

  private final Map<Integer, HashOrder<Stored>> databases = new TreeMap<>();
  private long lastNumber;

  private static final class Stored {
    private Root root;
    private final HashOrder<KeyElement> byName = new HashOrder<>();
    private final NavigableMap<SortPosition, KeyElement> inOrder = new TreeMap<>();
    private final NavigableSet<SortPosition> byExpiry = new TreeSet<>();

    private Stored(Root root) {
      this.root = root;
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
    find(key).ifPresentOrElse(stored -> stored.root = root,
        () -> database(key.database()).put(key.name(), new Stored(root)));
  }

  @Override
  public void remove(KeyName key) {
    database(key.database()).remove(key.name());
  }

  @Override
  public Page<Bytes> keys(int database, long cursor, int count) {
    return database(database).page(cursor, count, (name, stored) -> name);
  }

  @Override
  public long size(int database) {
    return database(database).size();
  }

  @Override
  public void flush(int database) {
    databases.remove(database);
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
    removeElement(key, element.name());
    var stored = stored(key);
    stored.byName.put(element.name(), element);
    stored.inOrder.put(element.position(), element);
    if (element.expiresAtMillis() != Root.NEVER) {
      stored.byExpiry.add(expiry(element));
    }
  }

  @Override
  public void removeElement(KeyName key, Bytes name) {
    var stored = stored(key);
    stored.byName.remove(name).ifPresent(element -> {
      stored.inOrder.remove(element.position());
      stored.byExpiry.remove(expiry(element));
    });
  }

  private static SortPosition expiry(KeyElement element) {
    return new SortPosition(BigEndian.of(element.expiresAtMillis()), element.name());
  }

  @Override
  public Page<KeyElement> elements(KeyName key, long cursor, int count) {
    return stored(key).byName.page(cursor, count, (name, element) -> element);
  }

  @Override
  public Stream<KeyElement> inOrder(KeyName key, SortPosition from, boolean isDescending, long skipped) {
    var all = stored(key).inOrder;
    var part = isDescending ? all.headMap(from, false).descendingMap() : all.tailMap(from, true);
    // The stream of a part of a TreeMap would count that part first.
    var elements = part.values().iterator();
    return Stream.generate(() -> elements.hasNext() ? elements.next() : null).takeWhile(Objects::nonNull).skip(skipped);
  }

  @Override
  public int rank(KeyName key, SortPosition position) {
    return stored(key).inOrder.headMap(position).size();
  }

  @Override
  public List<Bytes> expired(KeyName key, long nowMillis) {
    return stored(key).byExpiry.headSet(SortPosition.behind(BigEndian.of(nowMillis))).stream().map(SortPosition::name)
        .toList();
  }

  /** A name is a number: 8 bytes for its whole part, and a fraction for an item that was inserted between two. */
  @Override
  public Bytes nameBetween(KeyName key, Optional<Bytes> left, Optional<Bytes> right) {
    if (left.isPresent() && right.isPresent()) {
      return middle(left.get(), right.get());
    }
    return left.or(() -> right).map(name -> BigEndian.read(name.slice(0, Long.BYTES)) + (left.isPresent() ? 1 : -1))
        .map(BigEndian::of).orElse(FIRST_ITEM);
  }

  private static Bytes middle(Bytes left, Bytes right) {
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
}
