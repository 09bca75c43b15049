package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.RecentElements;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Summarized;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The {@link CollectionCount}s of a shard. Each has a row in {@link Table#SUMMARIES}, which is written in the same
 * commit as the elements. Those that were used last are in memory.
 *
 * <p>
 * The table is created when the node knows its cluster, and its disk takes writes. Until then the counts are only in
 * memory, and only sorted sets and lists have an index. A collection may lack its row, also after damage. It is then
 * counted at its first use, a limited number of elements at a time, and by {@link Summarizing}.
 */
public final class CollectionCounts {
  /** How many elements are counted before a write. A {@link Visit} counts the rest. */
  static final int LOOKS_BESIDE_WRITE = 200;
  private static final int MOST_DROPPED_IN_COMMIT = 1_000;
  private static final int PART_OF_HOT_RECORDS = 4;
  private static final long LEAST_BYTES = 1 << 20;
  /**
   * Counts are many small objects, and the pause of a full garbage collection grows with their number. A node with more
   * shards has more cores for the collector.
   */
  private static final long MAX_COUNTS_BYTES = 32 << 20;
  private static final ValueType[] TYPES = ValueType.values();

  private record Id(Key collection, ValueType type) {
    // The compiler's own methods are slow until Java has optimised their callers.
    @Override
    public boolean equals(Object other) {
      return other instanceof Id that && type == that.type && collection.equals(that.collection);
    }

    @Override
    public int hashCode() {
      return collection.hashCode() + type.ordinal();
    }
  }

  private final Database database;
  private final RecordCache cache;
  private final ExpiryIndex expiry;
  private final int shard;
  private final long mostBytes;
  private final RecentElements recent = new RecentElements();
  /** The one that was used last comes last. */
  private final Map<Id, CollectionCount> counts = new LinkedHashMap<>(16, 0.75f, true);
  private final PositionCache<Id> positioned;
  /** What the present commit changes. */
  private Map<Id, CollectionCount> changed = new HashMap<>();
  /** Those whose bounds or segments are read again after the present batch. */
  private final List<Id> loose = new ArrayList<>();
  private long bytes;
  private boolean isStored;
  /** Null before the first step. */
  private Summarized summarized;

  public CollectionCounts(Database database, RecordCache cache, ExpiryIndex expiry, int shard) {
    this.database = database;
    this.cache = cache;
    this.expiry = expiry;
    this.shard = shard;
    var config = database.config();
    long shareBytes = Math.max(LEAST_BYTES, config.hotRecordsBytes() / config.shards() / PART_OF_HOT_RECORDS);
    this.mostBytes = Math.min(shareBytes, MAX_COUNTS_BYTES);
    this.positioned = new PositionCache<>(shareBytes);
  }

  /** Whether the table exists. */
  public boolean isStored() { return isStored; }

  /** Called when the database was opened again, and when it has got the table. */
  public void load(Tables tables) throws RocksDBException {
    counts.clear();
    positioned.clear();
    changed.clear();
    loose.clear();
    bytes = 0;
    summarized = tables.summarized();
    summarized.load();
    isStored = tables.has(Table.SUMMARIES);
  }

  /** The records of a slot on disk are not those that were written. Writes the batch, without what was derived. */
  public void removeSlot(int slot, Tables tables, WriteBatch batch) throws RocksDBException {
    counts.clear();
    positioned.clear();
    bytes = 0;
    if (isStored) {
      tables.deleteSlot(batch, Table.SUMMARIES, slot);
    }
    if (isStored && tables.has(Table.ORDER)) {
      tables.deleteSlot(batch, Table.ORDER, slot);
    }
    tables.summarized().forget(shard, batch);
  }

  /** Whether the index has the elements of a large collection of this type. */
  boolean hasIndex(ValueType type) {
    return isStored || Selected.Range.isOrdered(type);
  }

  /** The type of an element; {@link ValueType#STRING} if the id names none. */
  static ValueType typeOf(Bytes id) {
    return id.size() == 0 || id.at(0) < 0 || id.at(0) >= TYPES.length ? ValueType.STRING : TYPES[id.at(0)];
  }

  /** Tells for each of these sorted ids whether the store is known to have no record of it. */
  public Predicate<Bytes> lacking(Key collection, List<Bytes> ids, Tables tables) {
    try {
      return lacking(collection, ids, new RecordReader(cache, tables));
    } catch (RocksDBException unreadable) {
      return id -> false;
    }
  }

  Predicate<Bytes> lacking(Key collection, List<Bytes> ids, RecordReader reader) throws RocksDBException {
    var type = typeOf(ids.getFirst());
    if (!isStored || type == ValueType.STRING || type != typeOf(ids.getLast())) {
      return id -> false;
    }
    var count = find(new Id(collection, type), reader);
    return id -> typeOf(id) == type && count.lacks(id);
  }

  /**
   * The count of a collection. It may not be complete yet. Then each call counts more elements.
   *
   * @param deleted by the record of the key
   * @param looks how many elements are read at most, apart from those at the same place
   */
  CollectionCount of(Key collection, ValueType type, VersionVector deleted, int looks, RecordReader reader)
      throws RocksDBException {
    var count = find(new Id(collection, type), reader);
    if (count.canTrim(deleted)
        && TrimmedEntries.follow(count, deleted, TrimmedEntries.PASSED_FOR_LOOK * looks, reader).isPresent()) {
      account(count);
      return count;
    }
    if (count.isComplete() && count.canFollow(deleted)) {
      count.follow(deleted);
      return count;
    }
    var tables = reader.tables();
    try (var batch = new WriteBatch()) {
      countOn(count, deleted, looks, tables, batch);
      if (batch.count() > 0) {
        database.write(tables, batch, false);
      }
    } catch (RocksDBException | MalformedException failed) {
      evict(new Id(collection, type));
      throw failed;
    }
    account(count);
    return count;
  }

  /** Adds to the batch the row, and the entries of the index that the counted elements may lack. */
  private void countOn(CollectionCount count, VersionVector deleted, int looks, Tables tables, WriteBatch batch)
      throws RocksDBException {
    boolean hadRecords = count.isComplete() || count.nextPlace() > 0;
    if (isStored && !count.isIndexed()) {
      OrderIndex.begin(tables, batch, count);
    }
    count.follow(deleted);
    boolean begins = count.nextPlace() == 0;
    count.onCounted(ElementScan.walk(count.collection(), count.type(), count.nextPlace(), ElementScan.budget(looks),
        tables,
        (key, element) -> {
          count.change(key, element.id(), StoredRecord.EMPTY, element.record());
          if (isStored && !count.hasWholeIndex()) {
            OrderIndex.write(tables, batch, count.collection(), count.type(),
                new Element(element.id(), StoredRecord.EMPTY), element.record(), database.format());
          }
        }));
    if (isStored && begins && !count.isAllLive()) {
      expiry.visits().planNow(Visit.ofAll(count.collection(), count.type()), database.now());
      expiry.writePlanned(tables, batch);
    }
    if (isStored) {
      count.onWritten();
    }
    if (isStored && (hadRecords || !count.isEmpty())) {
      write(count, tables, batch);
    }
  }

  /** Performs one slice of a visit. Returns what is left of it. */
  public Optional<Visit> visit(Visit visit, StoredRecord root, int looks, Budget budget, Visit.Dropper dropper,
      Tables tables) throws RocksDBException {
    var reader = new RecordReader(cache, tables);
    var count = of(visit.collection(), visit.type(), root.deleted(0), looks, reader);
    budget.endIf(!count.isComplete());
    return count.isComplete() ? new VisitSlice(count, budget, dropper, reader).perform(visit) : Optional.of(visit);
  }

  /** A step has read from the index of this collection. */
  void onRead(CollectionCount count) {
    if (count.orders() == null) {
      account(count);
    }
  }

  /** False only if the counts of all types show that the key has no record of an element. */
  boolean mayHaveRecords(Key collection, Tables tables) throws RocksDBException {
    for (var type : TYPES) {
      if (!type.isWhole() && !find(new Id(collection, type), new RecordReader(cache, tables)).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Reads the orders of a collection that has become small, so that further reads need no iterator. */
  void list(CollectionCount count, RecordReader reader) throws RocksDBException {
    if (count.wantsOrders() && hasIndex(count.type())) {
      count.onOrders(OrderCursor.all(count, reader));
      account(count);
    }
  }

  /**
   * The elements whose values a new root may remove.
   *
   * @param ids few enough to drop them in the commit of that root
   * @param areAll whether no other element has such a value
   * @param visit finds all of them
   */
  public record Removed(List<Bytes> ids, boolean areAll, Visit visit) {}

  /** Asked before a commit writes a root with other deletions. */
  public Removed removed(Key collection, ValueType type, VersionVector before, VersionVector deleted, Tables tables)
      throws RocksDBException {
    var id = new Id(collection, type);
    var reader = new RecordReader(cache, tables);
    var count = find(id, reader);
    var visit = Visit.ofAll(collection, type)
        .inIndex(count.isAllLive() && count.count() > 0 ? count.first() : Bytes.EMPTY);
    if (type == ValueType.STREAM && CollectionState.isTrimming(before, deleted)) {
      var trimmed = trim(id, count, deleted, reader);
      return new Removed(trimmed.orElse(List.of()), trimmed.isPresent(), visit);
    }
    if (count.orders() == null || count.count() > CollectionCount.MOST_STORED) {
      return new Removed(List.of(), false, visit);
    }
    var ids = new ArrayList<Bytes>(count.orders().size());
    count.orders().forEach(order -> ids.add(OrderIndex.id(type, order)));
    return new Removed(ids, count.isAllLive(), visit);
  }

  /** Returns the ids of the entries that go, if they are few. */
  private Optional<List<Bytes>> trim(Id id, CollectionCount count, VersionVector deleted, RecordReader reader)
      throws RocksDBException {
    var trimmed = count.canTrim(deleted)
        ? TrimmedEntries.follow(count, deleted, MOST_DROPPED_IN_COMMIT, reader)
        : Optional.<List<Bytes>>empty();
    if (trimmed.isPresent()) {
      changed.put(id, count);
    }
    return trimmed.filter(ids -> count.isComplete());
  }

  /**
   * Adds the change of an element to its count, and the entries of the index to the batch.
   *
   * @param deleted by the record that the key has after the commit
   */
  public void onElement(Key collection, VersionVector deleted, Key element, StoredRecord before, StoredRecord now,
      Tables tables, WriteBatch batch) throws RocksDBException {
    var id = element.elementId();
    var type = typeOf(id);
    if (type == ValueType.STRING) {
      return;
    }
    var count = changing(new Id(collection, type), deleted, tables);
    if (isStored && !count.isIndexed() && !count.fitsWithoutIndex(id, before, now)) {
      OrderIndex.begin(tables, batch, count);
    }
    if (isStored ? count.isIndexed() : hasIndex(type)) {
      OrderIndex.write(tables, batch, collection, type, new Element(id, before), now, database.format());
    }
    if (count != null && element.place() < count.nextPlace()) {
      count.change(element, id, before, now);
    }
  }

  /**
   * The count for the present commit; null if none is kept. It counts on only before the first change, because the disk
   * does not have the changes yet.
   */
  private CollectionCount changing(Id id, VersionVector deleted, Tables tables) throws RocksDBException {
    var count = changed.get(id);
    if (count == null && (isStored || counts.containsKey(id) || positioned.find(id) != null)) {
      count = of(id.collection, id.type, deleted, LOOKS_BESIDE_WRITE, new RecordReader(cache, tables));
      changed.put(id, count);
    }
    return count;
  }

  /** An element has changed. */
  public void onRecent(Key element, long steadyMillis) {
    recent.onChanged(element, steadyMillis);
  }

  List<Bytes> changed(Key collection, ValueType type, List<Bytes> apart, long steadyMillis) {
    return recent.of(collection, type, apart, steadyMillis);
  }

  /** Adds the changed counts to the batch. */
  public void write(Tables tables, WriteBatch batch) throws RocksDBException {
    if (isStored && !changed.isEmpty()) {
      for (var count : changed.values()) {
        count.onWritten();
        write(count, tables, batch);
      }
    }
  }

  private void write(CollectionCount count, Tables tables, WriteBatch batch) throws RocksDBException {
    var row = OrderKey.ofCollection(count.collection(), count.type());
    if (count.isEmpty()) {
      tables.delete(batch, Table.SUMMARIES, row);
    } else {
      tables.put(batch, Table.SUMMARIES, row, count.encode());
    }
  }

  public void onWritten() {
    if (!changed.isEmpty()) {
      changed.forEach((id, count) -> {
        keep(id, count);
        if (hasIndex(id.type) && (count.hasLooseBounds() || count.hasLooseExpiry() || count.hasOvergrownSegments())) {
          loose.add(id);
        }
      });
      changed = new HashMap<>();
    }
  }

  /** The changes since the last commit are not written. */
  public void discard() {
    changed.keySet().forEach(this::evict);
    changed.clear();
  }

  /**
   * Reads the ends of collections that many elements have left, and stores them. So no later read passes many deleted
   * entries of the index, also after a restart. Also cuts the segments that have grown. Called after a batch.
   */
  public void narrow(Tables tables) {
    for (int i = 0; i < loose.size(); i++) {
      var count = counts.get(loose.get(i));
      try {
        if (count != null) {
          narrow(count, new RecordReader(cache, tables));
        }
      } catch (RocksDBException | MalformedException notNow) {
        database.damage().note("the index of a collection", notNow);
      }
    }
    loose.clear();
  }

  private void narrow(CollectionCount count, RecordReader reader) throws RocksDBException {
    if (count.hasOvergrownSegments()) {
      new Ranks(count, reader).cutOvergrown();
      account(count);
    }
    if (count.hasLooseExpiry() && count.type() == ValueType.HASH) {
      count.onNextExpiry(count.summary().nextExpiryMillis());
      readEnd(count, false, reader);
    }
    if (!count.hasLooseBounds()) {
      return;
    }
    count.onBoundsRead();
    // The removals since the last time took longer than a pass over so many entries.
    reader.allowDeleted(OrderScan.LOOKS);
    if (Selected.Range.isOrdered(count.type())) {
      readEnd(count, false, reader);
      readEnd(count, true, reader);
    }
    list(count, reader);
    if (isStored) {
      try (var batch = new WriteBatch()) {
        write(count, reader.tables(), batch);
        database.write(reader.tables(), batch, false);
      }
    }
  }

  private static void readEnd(CollectionCount count, boolean isLast, RecordReader reader) throws RocksDBException {
    new OrderScan(count, new Selected.Range(count.type(), Optional.empty(), Optional.empty(), isLast, 0, 1, List.of()),
        List.of(), reader).survey(0, List.of());
  }

  /** The count as it was left. Without a row, a shard that has read all its records has no such element. */
  private CollectionCount find(Id id, RecordReader reader) throws RocksDBException {
    var count = counts.get(id);
    count = count == null ? positioned.find(id) : count;
    if (count == null) {
      var row = isStored && cache.mayHaveElements(id.collection)
          ? reader.tables().summary(OrderKey.ofCollection(id.collection, id.type))
          : null;
      count = row == null
          ? new CollectionCount(id.collection, id.type, isStored && summarized.isDone(shard))
          : decode(id, row);
      keep(id, count);
    }
    return count;
  }

  /** A count that cannot be read is made again. */
  private static CollectionCount decode(Id id, byte[] row) {
    try {
      return CollectionCount.decode(id.collection, id.type, row);
    } catch (MalformedException damaged) {
      return new CollectionCount(id.collection, id.type, false);
    }
  }

  private void account(CollectionCount count) {
    keep(new Id(count.collection(), count.type()), count);
  }

  private void keep(Id id, CollectionCount count) {
    var former = counts.put(id, count);
    bytes -= former == null ? 0 : former.cachedBytes;
    count.cachedBytes = count.memoryBytes();
    bytes += count.cachedBytes;
    while (bytes > mostBytes && counts.size() > 1) {
      bytes -= counts.remove(counts.keySet().iterator().next()).cachedBytes;
    }
    positioned.account(id, count);
  }

  private void evict(Id id) {
    positioned.remove(id);
    var former = counts.remove(id);
    bytes -= former == null ? 0 : former.cachedBytes;
  }
}
