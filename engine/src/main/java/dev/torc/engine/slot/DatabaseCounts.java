package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * How many keys each slot holds in each database, and how many of them expire. {@link SlotExpiries} counts those of all
 * databases, so the rest expires in database 0. A database without a key takes no memory. Only a slot's shard writes
 * the slot; any thread reads it.
 */
public final class DatabaseCounts {
  /** The keys of one database in a slot. */
  record Part(long keys, Expiries expiries) {
    static final Part NONE = new Part(0, Expiries.NONE);

    Part plus(Part more) {
      return new Part(keys + more.keys, expiries.plus(more.expiries));
    }
  }

  private record Counts(SlotCounts keys, SlotCounts expiring, SlotCounts seconds) {
    void set(int slot, Part part) {
      keys.set(slot, part.keys);
      expiring.set(slot, part.expiries.keys());
      seconds.set(slot, part.expiries.seconds());
    }
  }

  /** The keys of database 0. A difference of the other counts would be wrong while a shard changes them. */
  private final SlotCounts first = SlotCounts.zero();
  private final AtomicReferenceArray<Counts> databases = new AtomicReferenceArray<>(Key.LAST_DATABASE + 1);

  /**
   * Called before the shards use this opening.
   *
   * @param isClean whether the saved counts are valid; otherwise each slot is counted again
   */
  void load(Tables tables, boolean isClean) throws RocksDBException {
    for (int database = 1; database <= Key.LAST_DATABASE; database++) {
      databases.set(database, null);
    }
    var saved = isClean ? tables.meta(MetaKey.DATABASES.bytes()) : null;
    var in = new ByteReader(saved == null ? new byte[0] : saved);
    while (in.remaining() > 0) {
      databases.set(in.u8(), new Counts(parse(in), parse(in), parse(in)));
    }
  }

  void save(Tables tables, WriteBatch batch) throws RocksDBException {
    var out = new ByteWriter(4 * Slot.COUNT);
    for (int database = 1; database <= Key.LAST_DATABASE; database++) {
      var counts = databases.get(database);
      if (counts != null) {
        out.u8(database);
        for (var each : List.of(counts.keys, counts.expiring, counts.seconds)) {
          out.bytes(Bytes.of(each.bytes()));
        }
      }
    }
    if (out.size() > 0) {
      tables.put(batch, Table.META, MetaKey.DATABASES.bytes(), out.toArray());
    }
  }

  private static SlotCounts parse(ByteReader in) {
    return SlotCounts.parse(in.bytes().array());
  }

  /** Called by the slot's shard, if the slot is counted. */
  public void add(int database, int slot, long keys, Expiries change) {
    if (database == 0) {
      first.add(slot, keys);
      return;
    }
    var counts = counts(database);
    counts.keys.add(slot, keys);
    counts.expiring.add(slot, change.keys());
    counts.seconds.add(slot, change.seconds());
  }

  /** Called by the slot's shard with all keys of the slot. */
  void set(int slot, SortedMap<Integer, Part> counted) {
    counted.keySet().forEach(this::counts);
    for (int database = 1; database <= Key.LAST_DATABASE; database++) {
      var counts = databases.get(database);
      if (counts != null) {
        counts.set(slot, counted.getOrDefault(database, Part.NONE));
      }
    }
  }

  /** @param all the keys of the slot in all databases, or {@link SlotCounts#UNCOUNTED}. The others have their counts */
  void setFirst(int slot, long all) {
    long rest = all;
    for (int database = 1; database <= Key.LAST_DATABASE && rest > 0; database++) {
      rest -= databases.get(database) instanceof Counts counts ? counts.keys.of(slot) : 0;
    }
    first.set(slot, Math.max(0, rest));
  }

  /** The keys of these slots in a database. */
  long keys(int database, List<SlotRange> ranges) {
    if (database == 0) {
      return first.sum(ranges);
    }
    var counts = databases.get(database);
    return counts == null ? 0 : counts.keys.sum(ranges);
  }

  /** Those of the {@link #keys} that expire. */
  Expiries expiries(int database, List<SlotRange> ranges) {
    var counts = databases.get(database);
    return counts == null ? Expiries.NONE : new Expiries(counts.expiring.sum(ranges), counts.seconds.sum(ranges));
  }

  private Counts counts(int database) {
    if (databases.get(database) == null) {
      databases.compareAndSet(database, null, new Counts(SlotCounts.zero(), SlotCounts.zero(), SlotCounts.zero()));
    }
    return databases.get(database);
  }
}
