package dev.torc.commands.run;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.PositionSearch;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One collection during a command. A key that does not exist is an empty collection. The first element creates the key,
 * and {@link #onChanged} deletes it after the last one. It hides the expired fields that the command does not delete.
 */
public final class OpenCollection {
  /**
   * Redis keeps the fields of a hash in the order of their creation up to this size, and the integers of a set sorted.
   */
  private static final int SMALL = 512;
  /** Redis scans a small collection at once only if none of its strings is longer. */
  private static final int SHORT_BYTES = 64;
  /** So many bytes of their names decide the order of fields with the same number of creation. */
  private static final int ORDERING_BYTES = 1 << 10;
  private static final int PAGE = 1_000;
  private static final long PAGE_BYTES = 2 << 20;
  /** So few elements are read at once. */
  private static final int FEW = 16;
  /** If so many rounds of draws have not found enough elements, all are read. */
  private static final int MAX_DRAW_ROUNDS = 32;
  /** A purge writes the elements that stay. So it needs so many removed ones for each of them. */
  private static final int PURGED_FOR_KEPT = 2;
  /** If the elements are removed already, a purge only saves their tombstones. */
  private static final long KEPT_BYTES_FOR_TOMBSTONE = 512;
  private static final long MAX_KEPT_BYTES = 24 << 20;
  private static final long MAX_KEPT_BYTES_OF_A_PART = 16 << 10;

  private final CommandRun run;
  private final Keyspace keyspace;
  private final KeyName key;
  private final ValueType type;
  private boolean exists;
  private boolean keepsValues = true;
  private boolean keepsNames = true;

  OpenCollection(CommandRun run, KeyName key, ValueType type, boolean exists) {
    this.run = run;
    this.keyspace = run.keyspace();
    this.key = key;
    this.type = type;
    this.exists = exists;
  }

  public KeyName key() {
    return key;
  }

  public boolean exists() {
    return exists;
  }

  /** From now on, pages, {@link #all} and draws have only the sizes of the values, and these do not count. */
  public OpenCollection withoutValues() {
    keepsValues = false;
    return this;
  }

  /** From now on, the fields of pages and of {@link #all} have only as much of their names as their order needs. */
  public OpenCollection withoutNames() {
    keepsNames = false;
    return this;
  }

  private static Bytes ordering(KeyElement field) {
    return field.name().size() > ORDERING_BYTES ? field.name().slice(0, ORDERING_BYTES) : field.name();
  }

  private KeyElement kept(KeyElement element) {
    if (!keepsNames && element.name().size() > ORDERING_BYTES) {
      keyspace.onWork(1, element.name().size());
      return kept(new KeyElement(ordering(element), element.order(), element.payload(), element.expiresAtMillis()));
    }
    return run.counted(keepsValues ? element : element.withoutValue());
  }

  public int count() {
    if (!exists) {
      return 0;
    }
    return keyspace.count(key) - (type == ValueType.HASH ? keyspace.countExpired(key, run.input().nowMillis()) : 0);
  }

  private boolean isLive(KeyElement element) {
    return type != ValueType.HASH || !run.hasPassed(element.expiresAtMillis());
  }

  private Keyspace.Page<KeyElement> elements(long cursor, int count) {
    var page = keyspace.elements(key, cursor, count);
    return type == ValueType.HASH
        ? new Keyspace.Page<>(page.items().stream().filter(this::isLive).toList(), page.next())
        : page;
  }

  // ---- by name

  /** The caller counts the element if it keeps it. */
  public Optional<KeyElement> find(Bytes name) {
    return exists ? keyspace.element(key, name).filter(this::isLive) : Optional.empty();
  }

  public boolean has(Bytes name) {
    return find(name).isPresent();
  }

  public void put(KeyElement element) {
    createIfAbsent();
    keyspace.putElement(key, element);
  }

  /** Whether the element existed. */
  public boolean remove(Bytes name) {
    boolean existed = has(name);
    if (existed) {
      keyspace.removeElement(key, name);
    }
    return existed;
  }

  /** Removes elements, and sends the event if one existed. Returns how many existed. */
  public int removeAll(List<Bytes> names, String event) {
    int removed = 0;
    for (var name : names) {
      removed += remove(name) ? 1 : 0;
    }
    if (removed > 0) {
      onChanged(event);
    }
    return removed;
  }

  /** Removes an element that the command has just read. */
  public void removeFound(Bytes name) {
    keyspace.removeElement(key, name);
  }

  /** As {@link #removeAll}, for elements that the command has just read. */
  public int removeFound(List<KeyElement> elements, String event) {
    for (var element : elements) {
      removeFound(element.name());
    }
    if (!elements.isEmpty()) {
      onChanged(event);
    }
    return elements.size();
  }

  public BulkWrite inBulk() {
    return new BulkWrite(run, key);
  }

  /** Adds new elements. Items and fields get their places in this key, in the given order. */
  public void addAll(List<KeyElement> elements) {
    for (var element : elements) {
      switch (type) {
        case LIST -> push(ListCommand.Side.RIGHT, element.value());
        case HASH -> putField(element.name(), element.value(), element.expiresAtMillis());
        case STREAM -> putOfStream(element);
        default -> put(element);
      }
    }
  }

  private void putOfStream(KeyElement element) {
    if (element.name().compareTo(StreamEntry.NAMES_END) < 0) {
      keyspace.append(key, element);
    } else {
      put(element);
    }
  }

  /** A field that exists keeps its place among the others. Returns whether the field is new. */
  public boolean putField(Bytes name, Bytes value, long expiresAtMillis) {
    createIfAbsent();
    var old = find(name);
    var order = old.map(KeyElement::order).orElseGet(() -> BigEndian.of(keyspace.nextNumber(key)));
    put(new KeyElement(name, order, value, expiresAtMillis));
    return old.isEmpty();
  }

  private void createIfAbsent() {
    if (!exists) {
      run.replace(key, Root.collection(type));
      exists = true;
    }
  }

  public void emit(String event) {
    run.emit(type, event, key);
  }

  /**
   * Removes all elements but some, if that costs less than their removal one by one. Returns whether it has.
   *
   * @param removed how many elements go
   */
  public boolean purge(int removed, Supplier<Stream<KeyElement>> kept) {
    var earlier = keyspace.purgeable(key);
    long all = (long) removed + earlier.orElse(0);
    if (earlier.isEmpty() || all < run.limits().minPurged() || all < (long) PURGED_FOR_KEPT * (count() - removed)) {
      return false;
    }
    long maxBytes = run.limits().parts() == CommandLimits.Parts.SMALL ? MAX_KEPT_BYTES_OF_A_PART : MAX_KEPT_BYTES;
    long room = Math.min(maxBytes, run.limits().maxReadBytes() / 2) - keyspace.writtenBytes();
    return keyspace.purge(key, kept.get(), removed > 0 ? room : Math.min(KEPT_BYTES_FOR_TOMBSTONE * all, room));
  }

  /** The elements of a list, a set or a sorted set. They are read while the stream is used, and do not count. */
  public Stream<KeyElement> uncounted() {
    return type != ValueType.SET
        ? fromEnd(false, 0)
        : Stream.iterate(elements(0, PAGE), Objects::nonNull,
            page -> page.next() == 0 ? null : elements(page.next(), PAGE))
            .flatMap(page -> page.items().stream());
  }

  /** Sends the event, and deletes the key if it has no elements. If most of them are removed, it purges the key. */
  public void onChanged(String event) {
    emit(event);
    if (count() == 0) {
      keyspace.remove(key);
      exists = false;
      run.emit("del", key);
    } else {
      purge(0, this::uncounted);
    }
  }

  // ---- listings

  /** All elements, in the order in which Redis returns them wherever programs can rely on it. */
  public List<KeyElement> all() {
    if (type == ValueType.LIST || type == ValueType.SORTED_SET || type == ValueType.STREAM) {
      return range(0, count());
    }
    beforeListing(Long.MAX_VALUE);
    var all = new ArrayList<KeyElement>();
    long cursor = 0;
    do {
      var page = page(cursor, PAGE);
      all.addAll(page.items());
      cursor = page.next();
    } while (cursor != 0);
    return sorted(all);
  }

  /** The command will read so many elements, or all if there are fewer. A long one then moves aside at once. */
  public void beforeListing(long listed) {
    if (exists && !keyspace.mayLackElements(key)) {
      keyspace.beforeListing(Math.min(listed, keyspace.count(key)));
    }
  }

  private List<KeyElement> sorted(List<KeyElement> all) {
    if (type == ValueType.SET) {
      return inSetOrder(all);
    }
    all.sort((one, other) -> {
      int order = one.order().compareTo(other.order());
      return order != 0 ? order : ordering(one).compareTo(ordering(other));
    });
    return all;
  }

  public List<Bytes> names() {
    return all().stream().map(KeyElement::name).toList();
  }

  /** Sorts a small set of integers. */
  public static List<KeyElement> inSetOrder(List<KeyElement> members) {
    return members.size() > SMALL || members.stream().anyMatch(it -> Decimal.parse(it.name()).isEmpty())
        ? members
        : members.stream().sorted(Comparator.comparingLong(it -> Decimal.parse(it.name()).getAsLong())).toList();
  }

  /** A page of HSCAN and its relatives. As in Redis, a small collection of short strings is on the first one. */
  public Keyspace.Page<KeyElement> scan(long cursor, long count) {
    var first = pageThatFits(cursor, (int) Math.min(count, PAGE));
    if (cursor != 0 || (exists && keyspace.count(key) > SMALL)) {
      return first;
    }
    var all = new ArrayList<>(first.items());
    long next = first.next();
    while (next != 0 && all.stream().allMatch(OpenCollection::isShort)) {
      var more = elements(next, FEW + 2 * all.size());
      if (!more.items().stream().allMatch(OpenCollection::isShort)) {
        return first;
      }
      more.items().forEach(element -> all.add(kept(element)));
      next = more.next();
    }
    return next == 0 ? new Keyspace.Page<>(sorted(all), 0) : first;
  }

  /** A page of large values has fewer elements, so that each collection can be scanned. */
  private Keyspace.Page<KeyElement> pageThatFits(long cursor, int count) {
    if (!exists || !keepsValues) {
      return page(cursor, count);
    }
    var page = elements(cursor, count);
    long bytes = page.items().stream().mapToLong(it -> it.payload().size()).sum();
    long maxBytes = Math.min(PAGE_BYTES, run.limits().maxReadBytes() / 2);
    return count > 1 && bytes > maxBytes
        ? pageThatFits(cursor, Math.clamp(page.items().size() * maxBytes / bytes * 3 / 4, 1, count - 1))
        : kept(page);
  }

  private static boolean isShort(KeyElement element) {
    return element.name().size() <= SHORT_BYTES && element.payload().size() <= SHORT_BYTES;
  }

  private Keyspace.Page<KeyElement> page(long cursor, int count) {
    if (!exists) {
      return new Keyspace.Page<>(List.of(), 0);
    }
    return kept(elements(cursor, count));
  }

  private Keyspace.Page<KeyElement> kept(Keyspace.Page<KeyElement> page) {
    return new Keyspace.Page<>(page.items().stream().map(this::kept).toList(), page.next());
  }

  /** A page that the caller does not keep. Only the number of its elements counts, which limits the work. */
  public Keyspace.Page<KeyElement> pass(long cursor, long count) {
    var page = exists
        ? elements(cursor, (int) Math.min(count, PAGE))
        : new Keyspace.Page<KeyElement>(List.of(), 0);
    run.count(page.items().size(), 0);
    return page;
  }

  /** Random elements. It reads the whole collection only if that is small, or if the reply has a large part of it. */
  public List<KeyElement> draw(Draw draw) {
    long wanted = Math.abs(draw.count());
    int count = count();
    if (count > FEW && wanted < count / 3) {
      var drawn = drawRanks((int) wanted, keyspace.count(key), draw.count() < 0);
      if (drawn.size() == wanted || keyspace.hasGuessed()) {
        return drawn;
      }
    }
    var drawn = draw.from(all(), run.input().random());
    if (draw.count() < 0) {
      drawn.forEach(run::counted);
    }
    return drawn;
  }

  /** Each round asks for all lacking elements, so that they are fetched together. A rank may have no element. */
  private List<KeyElement> drawRanks(int wanted, int count, boolean mayRepeat) {
    var random = run.input().random();
    var drawn = new ArrayList<KeyElement>();
    var names = new TreeSet<Bytes>();
    for (int round = 0; round < MAX_DRAW_ROUNDS && drawn.size() < wanted; round++) {
      if (round > 0 && keyspace.hasGuessed()) {
        break;
      }
      var ranks = new TreeSet<Integer>();
      for (int lacking = wanted - drawn.size(); lacking > 0;) {
        int rank = random.nextInt(count);
        if (mayRepeat || ranks.add(rank)) {
          lacking--;
          keyspace.at(key, rank).filter(this::isLive).filter(element -> mayRepeat || names.add(element.name()))
              .ifPresent(element -> drawn.add(kept(element)));
        }
      }
    }
    return drawn;
  }

  // ---- sorted sets and lists

  /** As {@link Keyspace#inOrder}. The caller counts the elements that it keeps. */
  public Stream<KeyElement> inOrder(SortPosition from, boolean isDescending, long skipped) {
    return exists ? keyspace.inOrder(key, from, isDescending, skipped) : Stream.empty();
  }

  /** As {@link Keyspace#between}. The caller counts the elements that it keeps. */
  public Stream<KeyElement> between(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    return exists ? keyspace.between(key, from, to, isDescending, skipped) : Stream.empty();
  }

  /** The elements from one end on. */
  public Stream<KeyElement> fromEnd(boolean isDescending, long skipped) {
    return inOrder(isDescending ? SortPosition.END : SortPosition.FIRST, isDescending, skipped);
  }

  /** The first elements at one end. */
  public List<KeyElement> atEnd(boolean isDescending, long count) {
    return count() == 0
        ? List.of()
        : fromEnd(isDescending, 0).limit(Math.min(count, count())).map(run::counted).toList();
  }

  /** The elements with ranks from the first number to before the second one. It skips from the nearer end. */
  public List<KeyElement> range(int from, int to) {
    keyspace.beforeListing((long) to - from);
    var found = fromNearerEnd(from, to).map(this::kept).toList();
    return count() - to < from ? found.reversed() : found;
  }

  /** The same elements in either direction. The caller counts those that it keeps. */
  public Stream<KeyElement> fromNearerEnd(int from, int to) {
    return from >= to ? Stream.empty() : fromEnd(count() - to < from, Math.min(from, count() - to)).limit(to - from);
  }

  /** The number of elements from one position to before the other. */
  public int countBetween(SortPosition from, SortPosition to) {
    return exists && from.compareTo(to) < 0 ? keyspace.countBetween(key, from, to) : 0;
  }

  /** The matches in a list, with only the sizes of their values. */
  public List<KeyElement> search(PositionSearch search) {
    int count = count();
    long skipped = Math.abs(search.rank()) - 1;
    if (skipped < 0 || skipped >= count) {
      return List.of();
    }
    boolean isFromRight = search.rank() < 0;
    var all = new Keyspace.Search(SortPosition.FIRST, SortPosition.END, isFromRight, search.element(),
        search.count() == 0 ? count : skipped + Math.min(search.count(), count));
    var limited = search.longest() == 0 || search.longest() >= count
        ? all
        : fromEnd(isFromRight, search.longest() - 1).findFirst().map(all::upTo).orElse(all);
    var found = new ArrayList<KeyElement>();
    var left = new long[] {skipped};
    keyspace.search(key, limited, item -> {
      if (left[0]-- <= 0) {
        found.add(run.counted(item.withoutValue()));
      }
    });
    return found;
  }

  public void push(ListCommand.Side side, Bytes value) {
    createIfAbsent();
    put(KeyElement.item(keyspace.nameAtEnd(key, side == ListCommand.Side.RIGHT), value));
  }

  /** Adds an item to a list that exists, behind all that are before this position. */
  public void insert(SortPosition position, Bytes value) {
    var left = inOrder(position, true, 0).findFirst().map(KeyElement::name);
    var right = inOrder(position, false, 0).findFirst().map(KeyElement::name);
    var name = left.isPresent() && right.isPresent()
        ? keyspace.nameBetween(key, left.get(), right.get())
        : keyspace.nameAtEnd(key, right.isEmpty());
    put(KeyElement.item(name, value));
  }
}
