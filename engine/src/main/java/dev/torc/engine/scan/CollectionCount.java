package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * What a store knows of the elements of one type under one key: their {@link Summary}, the sum of a {@link Survey}, and
 * where the live ones are. A small collection has the orders of all its live elements here, and needs no entries in the
 * {@link OrderIndex}. A large sorted set or list has the bounds of its orders.
 *
 * <p>
 * The count names the deletions under which it was made. So a write of the root does not touch it, and the next use
 * adjusts it ({@link #follow}).
 *
 * <p>
 * Elements are counted in the order of their places. Meanwhile, a change of an element that is not counted yet is left
 * to the counting.
 */
final class CollectionCount {
  /** So many orders are stored with the count. Each write of an element writes all of them. */
  static final int MOST_STORED = Summary.FEW;
  private static final int MOST_STORED_BYTES = 1 << 10;
  /** So many orders are kept in memory. */
  private static final int MOST_LISTED = 256;
  private static final int MOST_LISTED_BYTES = 16 << 10;
  /** A longer bound is rounded outwards. */
  private static final int BOUND_BYTES = 128;
  /** The bounds are read again after so many elements have left. */
  private static final int MOST_LEFT = 512;
  private static final int OBJECT_BYTES = 500;
  private static final int ORDER_OBJECT_BYTES = 40;
  private static final int INDEXED = 1;
  private static final int HAS_BOUNDS = 2;
  private static final int HAS_ORDERS = 4;
  private static final int HAS_NAMES = 8;

  private final Key collection;
  private final ValueType type;
  /** What deletions of the whole key have removed. */
  private VersionVector deleted;
  /** Covers all elements that were counted since the last such deletion. */
  private VersionVector seen = VersionVector.EMPTY;
  private int countedTo;
  /** Of all elements, tombstones included. */
  private long records;
  /** The siblings that are no tombstones, also those that readers do not see. */
  private long values;
  private long count;
  private long checksum;
  private long nextExpiryMillis = Summary.NO_EXPIRY;
  private long sum;
  /** Whether changes of elements are written to the index. Otherwise it has no entry of them. */
  private boolean isIndexed;
  /** No live element is before this order; null if there is none. */
  private Bytes first;
  /** No live element is at this order or behind it. */
  private Bytes end;
  /** How many orders were removed since the bounds were read. */
  private long left;
  private boolean isExpiryLoose;
  /** Of the live elements, ascending; null if they are not known. */
  private List<Bytes> orders = new ArrayList<>();
  private long orderBytes;
  /** The row has them only for a list or a stream. */
  private NameBounds names = NameBounds.NONE;
  /** No record has a greater place. A publication writes its elements in that order. */
  private int lastPlace = -1;
  /** Whether each value is known to have its entry in the index. Otherwise a count of the elements writes them. */
  private boolean hasWholeIndex;

  /** Null until a read skips or counts many elements. */
  private Positions positions;

  /** Null until a read searches a long list. */
  private ValueFilters filters;

  /** Null until a read passes many deleted entries. */
  private Holes holes;
  /** Null until a read passes fields that expire. */
  private ExpiryMarks marks;
  /** Whether it has followed only a part of a trimming. */
  private boolean isBehind;

  /** The memory for which the cache has accounted. */
  long cachedBytes;

  /** @param isEmpty whether the store is known to have no such element; otherwise they must be counted */
  CollectionCount(Key collection, ValueType type, boolean isEmpty) {
    this.collection = collection;
    this.type = type;
    this.deleted = VersionVector.EMPTY;
    this.countedTo = isEmpty ? Key.LAST_PLACE : -1;
    this.isIndexed = !isEmpty;
  }

  byte[] encode() {
    boolean hasNames = type == ValueType.LIST || type == ValueType.STREAM;
    boolean hasOrders = orders != null && (!isIndexed || isSmall(count, orderBytes));
    boolean hasBounds = first != null && !hasOrders;
    var out = new ByteWriter(160 + (hasOrders ? (int) (orderBytes + count) : 0))
        .u8((isIndexed ? INDEXED : 0) | (hasBounds ? HAS_BOUNDS : 0) | (hasOrders ? HAS_ORDERS : 0)
            | (hasNames ? HAS_NAMES : 0));
    RecordCodec.writeVersion(deleted, out);
    RecordCodec.writeVersion(seen, out);
    out.varint(Key.LAST_PLACE - countedTo).varint(records).varint(values).varint(count).i64(checksum).i64(sum)
        .varint(nextExpiryMillis == Summary.NO_EXPIRY ? 0 : nextExpiryMillis).varint(orderBytes).varint(left);
    if (hasBounds) {
      out.bytes(first).bytes(end);
    }
    if (hasOrders) {
      orders.forEach(out::bytes);
    }
    if (hasNames) {
      names.write(out);
    }
    return out.toArray();
  }

  static CollectionCount decode(Key collection, ValueType type, byte[] encoded) {
    var in = new ByteReader(encoded);
    var read = new CollectionCount(collection, type, true);
    int flags = in.u8();
    read.isIndexed = (flags & INDEXED) != 0;
    read.deleted = RecordCodec.readVersion(in);
    read.seen = RecordCodec.readVersion(in);
    read.countedTo = Key.LAST_PLACE - in.intVarint();
    read.records = in.varint();
    read.values = in.varint();
    read.count = in.varint();
    read.checksum = in.i64();
    read.sum = in.i64();
    long expiry = in.varint();
    read.nextExpiryMillis = expiry == 0 ? Summary.NO_EXPIRY : expiry;
    read.orderBytes = in.varint();
    read.left = in.varint();
    if ((flags & HAS_BOUNDS) != 0) {
      read.first = in.bytes();
      read.end = in.bytes();
    }
    read.orders = (flags & HAS_ORDERS) != 0 ? read.orders : null;
    while (read.orders != null && read.orders.size() < read.count) {
      read.orders.add(in.bytes());
      read.reach(read.orders.getLast());
    }
    read.lastPlace = Key.LAST_PLACE;
    read.names = (flags & HAS_NAMES) != 0 ? NameBounds.read(in) : NameBounds.UNKNOWN;
    in.end();
    return read;
  }

  Key collection() {
    return collection;
  }

  ValueType type() {
    return type;
  }

  VersionVector deleted() {
    return deleted;
  }

  Summary summary() {
    return count == 0 ? Summary.NONE : new Summary(count, checksum, nextExpiryMillis);
  }

  long count() {
    return count;
  }

  long sum() {
    return sum;
  }

  int nextPlace() {
    return countedTo + 1;
  }

  boolean isComplete() { return countedTo == Key.LAST_PLACE && !isBehind; }

  /** Whether the store has no record of such an element. */
  boolean isEmpty() { return isComplete() && records == 0; }

  /** Whether the store is known to have no record of this element. */
  boolean lacks(Bytes id) {
    if (!isComplete() || records == 0) {
      return isComplete();
    }
    if ((isInNames(id) && names.excludes(id)) || (lastPlace < Key.LAST_PLACE && Key.place(id) > lastPlace)) {
      return true;
    }
    return records == count && orders != null && (type == ValueType.HASH || type == ValueType.SET)
        && Collections.binarySearch(orders, Selected.Range.orderByPlace(id)) < 0;
  }

  private boolean isInNames(Bytes id) {
    return type != ValueType.STREAM || Element.name(id).compareTo(StreamEntry.NAMES_END) < 0;
  }

  /** Whether every record is a tombstone. */
  boolean hasNoValue() {
    return isComplete() && values == 0;
  }

  /** Whether each value is the only one of a live element. Then each entry of the index stands for such an element. */
  boolean isAllLive() {
    return isComplete() && values == count;
  }

  /** How many values readers do not see. */
  long unseenValues() {
    return values - count;
  }

  /** Of all elements, tombstones included. */
  long records() {
    return records;
  }

  /** Whether most records are those of live elements. */
  boolean isDense() { return records < 2 * count; }

  boolean isIndexed() { return isIndexed; }

  boolean hasWholeIndex() {
    return hasWholeIndex;
  }

  /** The orders of all live elements, ascending; null if they are not known. */
  List<Bytes> orders() {
    return isComplete() ? orders : null;
  }

  /** Whether the orders are not known, and so few that they are worth reading. */
  boolean wantsOrders() {
    return orders == null && isAllLive() && 2 * count <= MOST_LISTED && 2 * orderBytes <= MOST_LISTED_BYTES;
  }

  /** Null if there are none. */
  Positions positions() {
    return positions;
  }

  Positions makePositions() {
    positions = positions == null || positions.count() != count ? new Positions(count) : positions;
    return positions;
  }

  void dropPositions() {
    positions = null;
  }

  ValueFilters makeFilters() {
    filters = filters == null || filters.isScattered(count) ? new ValueFilters() : filters;
    return filters;
  }

  /** False if there were none. */
  boolean dropFilters() {
    boolean hadFilters = filters != null;
    filters = null;
    return hadFilters;
  }

  /** The memory of the positions and the filters. */
  long positionBytes() {
    return (positions == null ? 0 : positions.memoryBytes()) + (filters == null ? 0 : filters.memoryBytes());
  }

  boolean hasOvergrownSegments() {
    return positions != null && isComplete() && positions.hasOvergrown();
  }

  /** Null if there are none. */
  Holes holes() {
    return holes;
  }

  void onHole(Holes.Span span, long deletedEntries) {
    holes = holes == null ? new Holes() : holes;
    holes.onPassed(span, deletedEntries);
  }

  ExpiryMarks makeMarks() {
    marks = marks == null ? new ExpiryMarks() : marks;
    return marks;
  }

  /** No live field is before this place in the order of expiry. */
  Bytes firstExpiring() {
    var time = BigEndian.of(nextExpiryMillis);
    return marks != null && marks.first().compareTo(time) > 0 ? marks.first() : time;
  }

  Bytes first() {
    return first;
  }

  Bytes end() {
    return end;
  }

  /** Whether a read from an end may have to pass many deleted entries of the index. */
  boolean hasLooseBounds() {
    return isComplete() && left >= MOST_LEFT;
  }

  /** Whether the field with the next expiry has changed. */
  boolean hasLooseExpiry() {
    return isComplete() && isExpiryLoose;
  }

  /** Without {@link #positionBytes}. */
  long memoryBytes() {
    return OBJECT_BYTES + collection.bytes().size() + (orders == null ? 0 : orderBytes + ORDER_OBJECT_BYTES * count)
        + (holes == null ? 0 : holes.memoryBytes()) + (marks == null ? 0 : marks.memoryBytes());
  }

  /**
   * Whether the count stays right under these deletions without a look at the elements. That is so if they remove no
   * further element, or all of them.
   */
  boolean canFollow(VersionVector now) {
    return now.equals(deleted) || records == 0 || Purge.hasDeleted(now, seen) && now.covers(deleted);
  }

  /** Whether {@link TrimmedEntries} can bring the count to these deletions. */
  boolean canTrim(VersionVector now) {
    return type == ValueType.STREAM && countedTo == Key.LAST_PLACE && CollectionState.isTrimming(deleted, now);
  }

  /** @param term of the entry in the checksum, and so in the sum */
  void onTrimmed(Bytes order, long term) {
    checksum ^= term;
    sum ^= term;
    remove(order);
  }

  /** All entries that these deletions cover are taken out. */
  void onFollowed(VersionVector now, boolean hasMore) {
    deleted = now;
    isBehind = hasMore;
  }

  /** Goes on under these deletions. If it cannot follow them, all elements are counted again. */
  void follow(VersionVector now) {
    isBehind = false;
    if (now.equals(deleted)) {
      return;
    }
    if (!canFollow(now)) {
      countedTo = -1;
      records = 0;
      values = 0;
    }
    deleted = now;
    seen = VersionVector.EMPTY;
    sum = 0;
    onNoneLive();
  }

  /** All elements up to this place were counted. */
  void onCounted(int place) {
    countedTo = place;
  }

  /** Whether an element can get this record while the collection has no index. */
  boolean fitsWithoutIndex(Bytes id, StoredRecord before, StoredRecord now) {
    int added = values(now);
    if (added == 0) {
      return true;
    }
    var live = new Element(id, now).live(deleted, 0);
    return added == 1 && live.isPresent() && live.get().content().expiresAtMillis() == Content.NEVER
        && (Summary.term(id, before, deleted) != 0 || isSmall(count + 1, orderBytes + id.size()));
  }

  void onIndexed() {
    hasWholeIndex = isAllLive();
    isIndexed = true;
  }

  /** The elements of a commit are written. An index without entries is not kept up. */
  void onWritten() {
    isIndexed &= !hasNoValue();
  }

  /** A read has found all orders. */
  void onOrders(List<Bytes> all) {
    orders = all.size() == count ? all : null;
  }

  /** A read has found that no live element is before this order. */
  void onFirst(Bytes order) {
    first = floor(order);
  }

  /** A read has found that no live element is at this order or behind it. */
  void onEnd(Bytes order) {
    end = ceiling(order);
  }

  void onBoundsRead() {
    left = 0;
  }

  /** A read has found that no field expires earlier. */
  void onNextExpiry(long atMillis) {
    nextExpiryMillis = atMillis;
    isExpiryLoose = false;
  }

  /** The record of an element has changed, or is counted for the first time. */
  void change(Key element, Bytes id, StoredRecord before, StoredRecord now) {
    records += (now.isEmpty() ? 0 : 1) - (before.isEmpty() ? 0 : 1);
    if (records == 0 && isComplete()) {
      names = NameBounds.NONE;
      lastPlace = -1;
    } else if (!now.isEmpty()) {
      names = isInNames(id) ? names.with(id) : names;
      lastPlace = Math.max(lastPlace, element.place());
    }
    values += values(now) - values(before);
    sum ^= Survey.hash(element, id, before, deleted) ^ Survey.hash(element, id, now, deleted);
    seen = seen.merge(now.version());
    checksum ^= Summary.term(id, before, deleted) ^ Summary.term(id, now, deleted);
    long expiryBefore = Summary.expiry(before, deleted);
    long expiry = Summary.expiry(now, deleted);
    isExpiryLoose |= expiryBefore == nextExpiryMillis && expiry > expiryBefore;
    nextExpiryMillis = Math.min(nextExpiryMillis, expiry);
    mark(id, expiryBefore, -1);
    mark(id, expiry, 1);
    var orderBefore = order(id, before);
    var order = order(id, now);
    if (filters != null && order != null) {
      filters.onWritten(order, orderBefore == null ? 1 : 0,
          new Element(id, now).live(deleted, 0).orElseThrow().content().payload());
    } else if (filters != null && orderBefore != null) {
      filters.onWritten(orderBefore, -1, null);
    }
    if (order != null && !order.equals(orderBefore)) {
      add(order);
    }
    if (orderBefore != null && !orderBefore.equals(order)) {
      remove(orderBefore);
    }
  }

  private void mark(Bytes id, long expiryMillis, int fields) {
    if (marks != null && expiryMillis != Summary.NO_EXPIRY) {
      marks.add(Selected.Range.orderOfField(expiryMillis, Element.name(id)), fields);
    }
  }

  private void add(Bytes order) {
    count++;
    orderBytes += order.size();
    reach(order);
    if (positions != null) {
      positions.add(order, 1);
    }
    if (holes != null) {
      holes.onAdded(order);
    }
    if (count > MOST_LISTED || orderBytes > MOST_LISTED_BYTES) {
      orders = null;
    } else if (orders != null) {
      orders.add(-Collections.binarySearch(orders, order) - 1, order);
    }
  }

  private void remove(Bytes order) {
    count--;
    orderBytes -= order.size();
    left += isIndexed ? 1 : 0;
    if (positions != null) {
      positions.add(order, -1);
    }
    int at = orders == null ? -1 : Collections.binarySearch(orders, order);
    if (count == 0) {
      onNoneLive();
    } else if (at >= 0) {
      orders.remove(at);
    }
  }

  private void onNoneLive() {
    count = 0;
    checksum = 0;
    onNextExpiry(Summary.NO_EXPIRY);
    first = null;
    end = null;
    left = 0;
    positions = null;
    filters = null;
    holes = null;
    marks = null;
    orders = new ArrayList<>();
    orderBytes = 0;
  }

  private void reach(Bytes order) {
    first = first == null || order.compareTo(first) < 0 ? floor(order) : first;
    end = end == null || order.compareTo(end) >= 0 ? ceiling(Survey.behind(order)) : end;
  }

  /** Null if the element is not live. */
  private Bytes order(Bytes id, StoredRecord record) {
    var live = new Element(id, record).live(deleted, 0);
    return live.isEmpty() ? null : OrderIndex.order(type, id, live.get().content());
  }

  private static int values(StoredRecord record) {
    int values = 0;
    for (int i = 0; i < record.siblings().size(); i++) {
      values += record.siblings().get(i).content().isTombstone() ? 0 : 1;
    }
    return values;
  }

  private static boolean isSmall(long elements, long bytes) {
    return elements <= MOST_STORED && bytes <= MOST_STORED_BYTES;
  }

  static Bytes floor(Bytes order) {
    return order.size() <= BOUND_BYTES ? order : order.slice(0, BOUND_BYTES);
  }

  private static Bytes ceiling(Bytes order) {
    int size = BOUND_BYTES;
    while (order.size() > BOUND_BYTES && size > 0 && order.at(size - 1) == (byte) 0xff) {
      size--;
    }
    if (order.size() <= BOUND_BYTES || size == 0) {
      return order;
    }
    var above = Arrays.copyOf(order.array(), size);
    above[size - 1]++;
    return Bytes.of(above);
  }
}
