package dev.torc.engine.database;

import dev.torc.cluster.data.key.Slot;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases that were set aside and may still be read. Their votes are copied at the first opening of the new
 * database. Then each shard copies the records of its own slots ({@code SalvageRun}), within the gate, as for the
 * current tables.
 *
 * <p>
 * The salvage lasts until no slot lacks synced writes. If the operator accepts a loss, the uncertain records are the
 * best that is left.
 */
public final class Salvage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

  private final List<AsideDatabase> databases;
  private final LongAdder records = new LongAdder();
  private final LongAdder torn = new LongAdder();
  private final LongAdder tornHints = new LongAdder();
  private volatile long oldestHintMillis;
  private boolean isIncomplete;
  private boolean isAnnounced;

  Salvage(List<SetAside> asides, EngineConfig config) {
    this.databases = asides.stream().map(aside -> new AsideDatabase(aside, config)).toList();
  }

  /** The latest comes first. */
  public List<AsideDatabase> databases() {
    return databases;
  }

  /** Returns whether no synced vote is lost. A database that has served holds the votes of those before it. */
  boolean copyVotes(Tables into) throws RocksDBException {
    boolean areAll = true;
    for (var database : databases) {
      boolean isWhole = SalvagedVotes.copy(database, into);
      areAll &= isWhole;
      if (isWhole && database.hasServed()) {
        return areAll;
      }
    }
    return false;
  }

  /** Opens the databases, so that no shard waits for that. */
  void begin() {
    oldestHintMillis = databases.stream().mapToLong(AsideDatabase::oldestHintMillis).min().orElseThrow();
    databases.forEach(AsideDatabase::owners);
    LOG.info("copying the readable records from {}", places());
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

  /** Called before a slot ends whose lost data no other replica replaces. */
  public synchronized void onLostForGood() throws IOException {
    if (!isIncomplete) {
      for (var database : databases) {
        database.markIncomplete();
      }
      isIncomplete = true;
    }
  }

  /** Keys that no other replica has could not be read. So the node never deletes these databases. */
  public synchronized void onOnlyCopyUnread() throws IOException {
    onLostForGood();
    for (var database : databases) {
      OutdatedDatabase.keep(database.place());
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
   * Called once a second.
   *
   * @param present the state of the slots in the current tables
   * @return whether nothing more will be read
   */
  boolean isOver(SlotBook present) {
    if (present.awaiting() > 0) {
      return false;
    }
    long lacking = IntStream.range(0, Slot.COUNT).filter(slot -> present.wholeness(slot).lacksPromises()).count();
    if (lacking > 0 && !isAnnounced) {
      isAnnounced = true;
      LOG.warn("{} slots may lack synced writes, and wait for the other replicas. Keep {}: if the other replicas lack"
          + " these writes too, it holds what is left of them", lacking, places());
    }
    return lacking == 0;
  }

  /** Called when the directories are not read again. */
  void onEnded() throws IOException {
    for (var database : databases) {
      LOG.warn("taken over {} records of {}; {} slots could not be read completely. {}", records.sum(),
          database.place(), torn.sum(), database.isIncomplete()
              ? "Some of its data was neither read nor fetched. The node does not use the directory any more; keep"
                  + " it if the lost data matters"
              : "All its data was read or fetched, and the directory may be removed");
    }
    if (tornHints() > 0) {
      LOG.warn("{} slots have hints that could not be read; the owners of these hints are informed, and compare their"
          + " records with the other replicas", tornHints());
    }
  }

  @Override
  public void close() {
    databases.forEach(AsideDatabase::close);
  }

  private String places() {
    return String.join(" and ", databases.stream().map(it -> it.place().toString()).toList());
  }
}
