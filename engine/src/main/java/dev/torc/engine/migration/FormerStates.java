package dev.torc.engine.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.slot.UnsettledKeys;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The acceptors' states that formats 1 and 2 have left in {@link Table#ACCEPTORS}, until the migration drops them. The
 * states of a slot are read when a key of it is first needed, or by the migration. The keys whose state may hold a
 * write that their record lacks are <em>open</em>, and are kept in memory.
 *
 * <p>
 * All shards share this object, and call it within the gate. Without an open or unread state they take no lock.
 */
public final class FormerStates implements UnsettledKeys {
  private static final Logger LOG = LoggerFactory.getLogger(FormerStates.class);
  /** How many states one step reads or deletes. */
  private static final int AT_ONCE = 1_000;
  private static final int LISTED_KEYS = 64;
  /** With so many open keys, only the slots that requests need are read. */
  private static final int MANY_OPEN = 10_000;
  /** See {@link #promised}. */
  private static final int TOO_LATE_BITS = 8;

  /** The database that holds the states. */
  public interface Host {
    int opening();

    boolean keepsAll();

    void write(Tables into, WriteBatch batch, boolean synced) throws RocksDBException;
  }

  private final Host database;
  private final Consumer<Exception> onDamage;
  private final BitSet read = new BitSet(Slot.COUNT);
  /** Where the reading of a slot continues. */
  private final Map<Integer, ScanPoint> begun = new HashMap<>();
  private final SequencedSet<Key> open = new LinkedHashSet<>();
  /** How many open keys each key of a client has: itself, and its elements. */
  private final Map<Key, Integer> openParts = new HashMap<>();
  private ScanPoint dropped = ScanPoint.START;
  private int opening;
  /** How many open keys this process has finished. */
  private long finished;
  private volatile boolean isEmpty;
  private volatile boolean isFinished;

  public FormerStates(Host database, Consumer<Exception> onDamage) {
    this.database = database;
    this.onDamage = onDamage;
  }

  @Override
  public boolean isEmpty() { return isEmpty; }

  @Override
  public boolean isFinished() { return isFinished; }

  @Override
  public synchronized void load(Tables tables) throws RocksDBException {
    if (opening == database.opening()) {
      return;
    }
    try (var states = tables.iterate(Table.ACCEPTORS)) {
      states.seekToFirst();
      isEmpty = !states.isValid();
    } catch (RocksDBException damaged) {
      onDamage.accept(damaged);
      isEmpty = false;
    }
    read.set(0, Slot.COUNT, isEmpty);
    begun.clear();
    open.clear();
    openParts.clear();
    dropped = ScanPoint.START;
    isFinished = isEmpty;
    opening = database.opening();
  }

  @Override
  public boolean isOpen(Key key, Tables tables) {
    if (isFinished) {
      return false;
    }
    synchronized (this) {
      try {
        if (!read.get(key.slot())) {
          read(key.slot(), key.slot() + 1, tables);
        }
      } catch (RocksDBException | MalformedException damaged) {
        onDamage.accept(damaged);
      }
      return !read.get(key.slot()) || openParts.containsKey(whole(key));
    }
  }

  @Override
  public synchronized StoreAnswer perform(MigrationStep step, Tables tables) {
    try {
      return switch (step) {
        case MigrationStep.ListOpen list -> list(tables);
        case MigrationStep.Advance advance -> advance(advance.key(), advance.state().array(), tables);
        case MigrationStep.Drop drop -> drop(tables);
      };
    } catch (RocksDBException | MalformedException cause) {
      onDamage.accept(cause);
      return new StoreAnswer.Failed(StoreAnswer.Cause.DISK, EngineException.line(cause));
    }
  }

  @Override
  public synchronized void add(Key key, byte[] state, Tables tables) throws RocksDBException {
    var salvaged = FormerState.decode(state);
    if (FormerState.ORDER.compare(salvaged, state(key, tables)) > 0) {
      put(key, salvaged, false, tables);
    }
  }

  @Override
  public synchronized void deleteSlot(int slot, Tables tables, WriteBatch batch) throws RocksDBException {
    if (isEmpty) {
      return;
    }
    // Each deletion of a range slows down later reads of the table.
    try (var states = tables.keys(Table.ACCEPTORS, new ScanPoint(slot + 1, 0), new Budget(1))) {
      states.seek(new ScanPoint(slot, 0));
      if (!states.point().isEnd()) {
        tables.deleteSlot(batch, Table.ACCEPTORS, slot);
      }
    }
  }

  /** The listed keys move to the end. So a key without a majority does not keep the others waiting. */
  private StoreAnswer list(Tables tables) throws RocksDBException {
    int from = read.nextClearBit(0);
    if (from < Slot.COUNT && open.size() < MANY_OPEN) {
      int next = read.nextSetBit(from);
      read(from, next < 0 ? Slot.COUNT : next, tables);
    }
    var keys = open.stream().limit(LISTED_KEYS).toList();
    keys.forEach(open::addLast);
    return new MigrationAnswer.Open(keys, hasReadAll());
  }

  /** Reads some states of the slots before {@code end}. It stops only between two positions. */
  private void read(int slot, int end, Tables tables) throws RocksDBException {
    var reached = new ScanPoint(end, 0);
    try (var states = tables.keys(Table.ACCEPTORS, reached, new Budget(AT_ONCE))) {
      states.seek(begun.getOrDefault(slot, new ScanPoint(slot, 0)));
      while (states.isValid()) {
        var key = states.key();
        note(key, decode(states.value()).isOpen(record(key, tables)));
        states.next();
      }
      reached = states.point().isEnd() ? reached : states.point();
    }
    read.set(slot, reached.slot());
    begun.remove(slot);
    if (reached.slot() < end) {
      begun.put(reached.slot(), reached);
    }
    isFinished = open.isEmpty() && hasReadAll();
  }

  private boolean hasReadAll() {
    return read.nextClearBit(0) >= Slot.COUNT;
  }

  private void note(Key key, boolean isOpen) {
    if (isOpen ? open.add(key) : open.remove(key)) {
      openParts.merge(whole(key), isOpen ? 1 : -1, (parts, more) -> parts + more == 0 ? null : parts + more);
    }
  }

  private static Key whole(Key key) {
    return key.isElement() ? key.collection() : key;
  }

  private StoreAnswer advance(Key key, byte[] onWire, Tables tables) throws RocksDBException {
    var proposed = decode(onWire);
    var held = state(key, tables);
    if (proposed.stage().compareTo(held.stage()) > 0) {
      if (database.keepsAll()) {
        return new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "a backup is being taken");
      }
      put(key, proposed, true, tables);
      held = proposed;
    }
    return new MigrationAnswer.Held(held.encode(), record(key, tables));
  }

  private void put(Key key, FormerState state, boolean synced, Tables tables) throws RocksDBException {
    boolean isOpen = state.isOpen(record(key, tables));
    try (var batch = new WriteBatch()) {
      tables.put(batch, Table.ACCEPTORS, DiskKey.of(key), state.encode().array());
      database.write(tables, batch, synced);
    }
    finished += !isOpen && open.contains(key) ? 1 : 0;
    note(key, isOpen);
    dropped = ScanPoint.START;
    isEmpty = false;
    isFinished = open.isEmpty() && hasReadAll();
  }

  private StoreAnswer drop(Tables tables) throws RocksDBException {
    if (!isFinished || database.keepsAll()) {
      return new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "a key is open, or a backup is being taken");
    }
    try (var states = tables.keys(Table.ACCEPTORS, ScanPoint.END, new Budget(AT_ONCE)); var batch = new WriteBatch()) {
      for (states.seek(dropped); states.isValid(); states.next()) {
        tables.delete(batch, Table.ACCEPTORS, DiskKey.of(states.key()));
        tables.delete(batch, Table.LEFTOVERS, promised(states.key()));
      }
      if (states.point().isEnd()) {
        deleteMeta(MetaKey.FLOOR, tables, batch);
        deleteMeta(MetaKey.UNSETTLED, tables, batch);
      }
      database.write(tables, batch, false);
      isEmpty = states.point().isEnd();
      dropped = isEmpty ? ScanPoint.START : states.point();
    }
    if (isEmpty) {
      LOG.info("the migration to format {} is complete at this node; {} keys had an open operation", Format.THIRD,
          finished);
    }
    return new StoreAnswer.Confirmed(isEmpty);
  }

  /** The entry that the former releases made in the index of deletions for a key that had a state and no record. */
  private static byte[] promised(Key key) {
    return DiskKey.of(new Key(key.bytes(), key.slot(), key.position() >>> TOO_LATE_BITS, key.database()));
  }

  private static void deleteMeta(MetaKey prefix, Tables tables, WriteBatch batch) throws RocksDBException {
    try (var all = tables.iterate(Table.META)) {
      for (all.seek(prefix.bytes()); all.isValid() && MetaKey.startsWith(all.key(), prefix.bytes()); all.next()) {
        tables.delete(batch, Table.META, all.key());
      }
    }
  }

  private static FormerState state(Key key, Tables tables) throws RocksDBException {
    var found = tables.acceptor(DiskKey.of(key));
    return found == null ? FormerState.NONE : decode(found);
  }

  /** A state that cannot be read counts as none, as after the loss of a disk. The other replicas have theirs. */
  private static FormerState decode(byte[] bytes) {
    try {
      return FormerState.decode(bytes);
    } catch (MalformedException damaged) {
      LOG.warn("the migration skips an acceptor's state that cannot be read: {}", damaged.getMessage());
      return FormerState.NONE;
    }
  }

  private static StoredRecord record(Key key, Tables tables) throws RocksDBException {
    var found = tables.record(DiskKey.of(key));
    return found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
  }
}
