package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Tables;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/** The counts and trees of all slots, shared by all shards. */
public final class SlotKnowledge {
  private final SlotCounts counts = new SlotCounts();
  private final SlotExpiries expiries = new SlotExpiries();
  private final DatabaseCounts databases = new DatabaseCounts();
  private final HashForest forest = new HashForest();
  private final EngineHost host;
  private boolean isPartitioned;

  public SlotKnowledge(EngineHost host) {
    this.host = host;
  }

  public SlotCounts counts() {
    return counts;
  }

  public SlotExpiries expiries() {
    return expiries;
  }

  public DatabaseCounts databases() {
    return databases;
  }

  /** The databases of clients that have keys in these slots. */
  public List<Integer> usedDatabases(List<SlotRange> ranges) {
    return IntStream.range(0, Key.DATABASES).filter(it -> (it == 0 ? keys(0, ranges) : databases.keys(it, ranges)) > 0)
        .boxed().toList();
  }

  /** As {@link #keys}, in all databases that clients see. Elements and scripts are records of other databases. */
  public long keysOfClients(List<SlotRange> ranges) {
    return counts.sum(ranges) == SlotCounts.UNCOUNTED
        ? SlotCounts.UNCOUNTED
        : IntStream.range(0, Key.DATABASES).mapToLong(it -> databases.keys(it, ranges)).sum();
  }

  /** The keys of a database in these slots; {@link SlotCounts#UNCOUNTED} if one of them is not counted yet. */
  public long keys(int database, List<SlotRange> ranges) {
    return counts.sum(ranges) == SlotCounts.UNCOUNTED ? SlotCounts.UNCOUNTED : databases.keys(database, ranges);
  }

  /** Whether the slots have their counts and trees. */
  public boolean areKnown(List<SlotRange> ranges) {
    return ranges.stream().flatMapToInt(it -> IntStream.rangeClosed(it.from(), it.to()))
        .allMatch(slot -> counts.isCounted(slot) && forest.isBuilt(slot));
  }

  /**
   * Called before the shards use this opening, when the counts of the databases are loaded.
   *
   * @param saved null if no slot is counted
   */
  public void loadCounts(SlotCounts saved) {
    counts.replaceBy(saved);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      databases.setFirst(slot, counts.of(slot));
    }
  }

  /** How many of the {@link #keys} expire, and when. None if one of the slots is not counted yet. */
  public Expiries expiries(int database, List<SlotRange> ranges) {
    return database == 0
        ? expiries.sum(ranges).minus(IntStream.rangeClosed(1, Key.LAST_DATABASE)
            .mapToObj(it -> databases.expiries(it, ranges)).reduce(Expiries.NONE, Expiries::plus))
        : databases.expiries(database, ranges);
  }

  public HashForest forest() {
    return forest;
  }

  /**
   * Called before the shards use this opening.
   *
   * @param isBelieved whether the saved trees of a clean stop equal what the disk returns
   */
  void loadForest(Tables tables, boolean fresh, boolean isBelieved) throws RocksDBException {
    if (!isPartitioned) {
      forest.partitionBy(host.replicaCounts().apply(name -> saved(tables, name)));
      isPartitioned = true;
    }
    forest.clear();
    if (fresh || isBelieved && ForestFile.load(forest, tables)) {
      forest.onAllBuilt(fresh);
    }
  }

  private static Optional<byte[]> saved(Tables tables, String name) {
    try {
      return Optional.ofNullable(tables.meta(MetaKey.blob(name)));
    } catch (RocksDBException cause) {
      throw new EngineException("the disk cannot be read: " + EngineException.line(cause), cause);
    }
  }
}
