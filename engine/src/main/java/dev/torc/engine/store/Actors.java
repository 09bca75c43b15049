package dev.torc.engine.store;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The actors under which this shard stamps versions, one for each slot. An actor is created at its first use, and is on
 * disk with the first write that contains it.
 */
final class Actors {
  private static final long NONE = 0;

  private final RandomGenerator ids;
  private final long[] actors = new long[Slot.COUNT];
  private final BitSet created = new BitSet();
  private final BooleanSupplier isInDoubt;
  /** Temporary actors, used while the database may be an older copy. They exist only in this process. */
  private final TreeMap<Integer, Long> inDoubt = new TreeMap<>();

  Actors(RandomGenerator ids, BooleanSupplier isInDoubt) {
    this.ids = ids;
    this.isInDoubt = isInDoubt;
  }

  long of(int slot) {
    if (isInDoubt.getAsBoolean()) {
      return inDoubt.computeIfAbsent(slot, unknown -> fresh());
    }
    if (actors[slot] == NONE) {
      actors[slot] = fresh();
      created.set(slot);
    }
    return actors[slot];
  }

  /** A new random actor. */
  long fresh() {
    long id = ids.nextLong();
    return id == NONE || Dot.isReserved(id) ? fresh() : id;
  }

  /** Replaces the slot's actor with the next write, if the version may contain it. */
  void retire(int slot, VersionVector version) {
    inDoubt.computeIfPresent(slot, (same, actor) -> FarWrites.hasWriteOf(actor, version) ? null : actor);
    if (actors[slot] == NONE || FarWrites.hasWriteOf(actors[slot], version)) {
      actors[slot] = fresh();
      created.set(slot);
    }
  }

  void forget() {
    Arrays.fill(actors, NONE);
    created.clear();
  }

  /** Loads the actors of the current era. */
  void load(Tables tables, long era) throws RocksDBException {
    forget();
    try (var all = tables.iterate(Table.META)) {
      all.seek(MetaKey.ACTOR.bytes());
      while (all.isValid() && MetaKey.startsWith(all.key(), MetaKey.ACTOR.bytes())) {
        var entry = ByteBuffer.wrap(all.value());
        if (entry.getLong() == era) {
          actors[DiskKey.slot(all.key(), MetaKey.ACTOR.bytes().length)] = entry.getLong();
        }
        all.next();
      }
    }
  }

  /**
   * Gives the slot a new actor and adds it to the batch. If the batch is not written, the caller must call
   * {@link #forget}.
   */
  void renew(Tables tables, WriteBatch batch, long era, int slot) throws RocksDBException {
    actors[slot] = fresh();
    write(tables, batch, era, slot);
  }

  /** Adds the actors that were created since the last successful write. */
  void write(Tables tables, WriteBatch batch, long era) throws RocksDBException {
    if (created.isEmpty()) {
      return;
    }
    for (int slot = created.nextSetBit(0); slot >= 0; slot = created.nextSetBit(slot + 1)) {
      write(tables, batch, era, slot);
    }
  }

  private void write(Tables tables, WriteBatch batch, long era, int slot) throws RocksDBException {
    var value = ByteBuffer.allocate(2 * Long.BYTES).putLong(era).putLong(actors[slot]).array();
    tables.put(batch, Table.META, MetaKey.numbered(MetaKey.ACTOR.bytes(), slot), value);
  }

  void onWritten() {
    if (!created.isEmpty()) {
      created.clear();
    }
  }
}
