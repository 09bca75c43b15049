package dev.torc.engine.database;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintAnswer.Owed;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintOwners;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that was set aside and is still read. The disk's thread opens it for reading only. Each shard copies the
 * records of its own slots ({@code SalvageRun}), within the gate, as for the current tables.
 *
 * <p>
 * If all records of a slot can be read, the slot has lost nothing. That requires that the database held all
 * acknowledged writes when it was closed. Missing records are fetched from the other replicas, as after any loss.
 */
public final class Salvage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

  private final SetAside aside;
  private final Path directory;
  private final SlotBook book = new SlotBook();
  private final LongAdder records = new LongAdder();
  private final LongAdder torn = new LongAdder();
  private final LongAdder tornHints = new LongAdder();
  private volatile Tables tables;
  private volatile long oldestHintMillis;
  private List<NodeId> owners = List.of();
  private boolean isTrusted;

  Salvage(SetAside aside, Path directory) {
    this.aside = aside;
    this.directory = directory;
  }

  /** Null until the database is open. */
  public Tables tables() {
    return tables;
  }

  /** The state of its slots; valid if {@link #isTrusted}. */
  public SlotBook book() {
    return book;
  }

  /** The owners of its hints. */
  public List<NodeId> owners() {
    return owners;
  }

  /** Whether its records and hints are all that this replica ever acknowledged. */
  public boolean isTrusted() {
    return isTrusted;
  }

  /** The earliest possible begin of a hint that is not copied yet; {@link HintAnswer.Tally#NONE} if there is none. */
  public long oldestHintMillis() {
    return oldestHintMillis;
  }

  public void onRecords(int some) {
    records.add(some);
  }

  /**
   * Counts a slot that could not be read completely.
   *
   * @param hints whether some of its hints are lost
   */
  public void onTorn(boolean hints) {
    torn.increment();
    if (hints) {
      tornHints.increment();
    }
  }

  /** The number of slots with lost hints. */
  public long tornHints() {
    return tornHints.sum();
  }

  /** The number of records that were copied so far. */
  public long records() {
    return records.sum();
  }

  /**
   * Called once a second. Opens the database on the first call.
   *
   * @param present the state of the slots in the current tables
   * @return whether nothing more can be read
   */
  boolean isOver(EngineConfig config, SlotBook present) {
    if (tables == null) {
      return present.awaiting() == 0 || !isOpened(config);
    }
    if (present.awaiting() > 0) {
      return false;
    }
    LOG.warn("taken over {} records of {}; {} slots could not be read completely, and their records are fetched"
        + " from the other replicas. The directory is not needed any more and may be removed",
        records.sum(), aside.in(directory), torn.sum());
    if (tornHints() > 0) {
      LOG.warn("{} slots have hints that could not be read; the owners of these hints are informed, and compare their"
          + " records with the other replicas", tornHints());
    }
    return true;
  }

  @Override
  public void close() {
    if (tables != null) {
      tables.close();
      tables = null;
    }
  }

  private boolean isOpened(EngineConfig config) {
    boolean isCertain = aside.sequence() != SetAside.UNCERTAIN;
    Tables opened;
    try {
      opened = Tables.openForReading(aside.in(directory), config, !isCertain);
    } catch (RocksDBException cause) {
      LOG.error("{} cannot be read ({}); all its records are fetched from the other replicas", aside.in(directory),
          EngineException.line(cause));
      return false;
    }
    boolean isKnown = isKnown(opened);
    isTrusted = hasJournal(opened) && isKnown && isCertain && opened.sequence() >= aside.sequence()
        && !hasLedger(opened);
    owners = isKnown ? opened.hints().owners().stream().map(Owed::owner).toList() : List.copyOf(HintOwners.in(opened));
    oldestHintMillis = oldest(opened);
    tables = opened;
    LOG.info("copying the readable records from {}", aside.in(directory));
    return true;
  }

  /** If not, any record may be older than the one that was acknowledged. */
  private static boolean hasJournal(Tables opened) {
    try {
      opened.journal().load();
      return true;
    } catch (RocksDBException unreadable) {
      return false;
    }
  }

  /** The ledger is not copied. Its locks may hold acknowledged writes, and batches may count on its votes. */
  private static boolean hasLedger(Tables opened) {
    if (!opened.has(Table.LEDGER)) {
      return false;
    }
    try (var rows = opened.iterate(Table.LEDGER)) {
      rows.seekToFirst();
      rows.status();
      return rows.isValid();
    } catch (RocksDBException unreadable) {
      return true;
    }
  }

  private boolean isKnown(Tables opened) {
    try {
      book.load(opened, false);
      opened.hints().load(opened);
      return true;
    } catch (RocksDBException unreadable) {
      return false;
    }
  }

  private static long oldest(Tables opened) {
    try (var ages = opened.iterate(Table.HINT_AGES)) {
      ages.seekToFirst();
      ages.status();
      return ages.isValid() ? HintKey.age(ages.key()) : HintAnswer.Tally.NONE;
    } catch (RocksDBException unreadable) {
      return 0;
    }
  }
}
