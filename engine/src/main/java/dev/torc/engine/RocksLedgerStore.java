package dev.torc.engine;

import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** The rows of the ledger in {@link Table#LEDGER}, and the records of all shards. One thread at a time uses these. */
final class RocksLedgerStore implements LedgerStore, AutoCloseable {
  /** A larger batch is closed after its write, because it would keep its native memory. */
  private static final long KEPT_BYTES = 1 << 20;

  /** Enough for 20,000 requests a second, whatever the queues may hold. */
  private static final long LEAST_BUDGET_BYTES = 16 << 20;
  private static final StoreAnswer.Failed REOPENED = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "the database was opened again");

  private final Database database;
  private final ShardTasks tasks;
  private final Supplier<KnownDisks> disks;

  /** The opening of the database whose rows the ledger has. */
  private volatile int opening = -1;
  private WriteBatch batch;

  RocksLedgerStore(Database database, ShardTasks tasks, Supplier<KnownDisks> disks) {
    this.disks = disks;
    this.database = database;
    this.tasks = tasks;
  }

  boolean isLoaded() { return opening == database.opening(); }

  int opening() {
    return opening;
  }

  /** Passes the closed time on, and then all rows. False if they cannot be read. */
  boolean load(LongConsumer closedMillis, BiConsumer<Bytes, Bytes> rows) {
    var tables = database.enter();
    try {
      if (tables != null) {
        closedMillis.accept(ChangeLog.closedMillis(tables));
      }
      if (tables != null && tables.has(Table.LEDGER)) {
        try (var all = tables.iterate(Table.LEDGER)) {
          for (all.seekToFirst(); all.isValid(); all.next()) {
            rows.accept(Bytes.of(all.key()), Bytes.of(all.value()));
          }
        }
      }
      opening = tables == null ? opening : database.opening();
      return tables != null;
    } catch (RocksDBException | MalformedException cause) {
      database.damage().note("the ledger", cause);
      return false;
    } finally {
      database.leave();
    }
  }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps) {
    return tasks.performNow(steps);
  }

  @Override
  public void begin(List<RecordTask> begun) {
    tasks.begin(begun);
  }

  @Override
  public RecordTask.Done nextDone() {
    return tasks.nextDone();
  }

  @Override
  public Optional<StoreAnswer.Failed> write(List<Row> rows) {
    var tables = database.enter();
    batch = batch == null ? new WriteBatch() : batch;
    boolean isTried = false;
    try {
      if (tables == null || !isLoaded()) {
        return Optional.of(REOPENED);
      }
      if (database.refusalOfAll() instanceof String refusal) {
        return Optional.of(new StoreAnswer.Failed(StoreAnswer.Cause.DISK, refusal));
      }
      for (var row : rows) {
        if (row.value().isPresent()) {
          tables.put(batch, Table.LEDGER, row.name().array(), row.value().get().array());
        } else {
          tables.delete(batch, Table.LEDGER, row.name().array());
        }
      }
      tables.stopCounting();
      isTried = true;
      database.writeUnsynced(tables, batch);
      return Optional.empty();
    } catch (WriteStall later) {
      return Optional.of(new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "the disk is too slow for the writes"));
    } catch (RocksDBException cause) {
      return Optional.of(new StoreAnswer.Failed(
          !isTried || isIncomplete(cause) ? StoreAnswer.Cause.DISK : StoreAnswer.Cause.COMMIT,
          EngineException.line(cause)));
    } finally {
      database.leave();
      if (batch.getDataSize() > KEPT_BYTES) {
        close();
      } else {
        batch.clear();
      }
    }
  }

  /**
   * Whether the end of the entry has not fitted into the log. The next opening drops such an entry. After a failed sync
   * it may be whole, and RocksDB names the failed call only in its text.
   */
  private static boolean isIncomplete(RocksDBException cause) {
    return cause.getStatus() instanceof Status status && status.getSubCode() == Status.SubCode.NoSpace
        && String.valueOf(status.getState()).contains("appending");
  }

  @Override
  public Optional<Bytes> read(Bytes name) {
    var tables = database.enter();
    try {
      return Optional.ofNullable(tables == null ? null : tables.ledger(name.array())).map(Bytes::of);
    } catch (RocksDBException cause) {
      database.damage().note("the ledger", cause);
      return Optional.empty();
    } finally {
      database.leave();
    }
  }

  @Override
  public Optional<String> refusal(boolean storesValue) {
    return Optional.ofNullable(storesValue ? database.refusal() : database.refusalOfAll());
  }

  @Override
  public boolean hasRoom(long bytes) {
    return database.hasRoom(bytes);
  }

  @Override
  public void keepRoom(long bytes) {
    database.keepRoom(bytes);
  }

  @Override
  public Ring ring() {
    return database.ring();
  }

  @Override
  public long budgetBytes() {
    return Math.max(LEAST_BUDGET_BYTES, database.config().maxQueuedBytes() * database.config().shards());
  }

  @Override
  public NodeId self() {
    return database.self();
  }

  @Override
  public Wholeness wholeness(int slot) {
    return database.book().believed(slot, database.incarnation().era());
  }

  @Override
  public boolean awaitsSalvage(int slot) {
    return database.book().awaitsSalvage(slot);
  }

  @Override
  public Disk disk() {
    return disks.get().of(self()).latest();
  }

  @Override
  public boolean isInDoubt() { return database.book().isInDoubt(); }

  @Override
  public boolean holdsVotes() {
    return database.holdsVotes();
  }

  @Override
  public void close() {
    if (batch != null) {
      batch.close();
      batch = null;
    }
  }
}
