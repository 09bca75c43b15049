package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.Loans;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.StoreStep.Count;
import dev.torc.cluster.data.storage.StoreStep.OnKey;
import dev.torc.cluster.data.storage.StoreStep.Scan;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.TreeStep.Compare;
import dev.torc.cluster.data.storage.TreeStep.Digests;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ElementScan;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.Leftovers;
import dev.torc.engine.scan.Listings;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.Summarizing;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.rocksdb.RocksDBException;

/**
 * Implements the port {@link ReplicaStore} on RocksDB, for the slots of one shard and on one thread at a time. Steps on
 * keys are performed in runs ({@link StepRun}), each committed as one batch. A scan or a count ends a run, because it
 * reads committed data. Scans and counts cover the slots of all shards.
 *
 * <p>
 * If a commit fails, the run is performed again. Its reads then see the disk, and its writes fail with
 * {@link Cause#COMMIT}, because a restart may bring them back.
 */
public final class RocksReplicaStore implements ReplicaStore, StepContext {
  private static final StoreAnswer STALLED = new Failed(Cause.BUSY, "the disk is too slow for the writes");

  private final Database database;
  private final StoreMeters meters;
  private final HybridClock clock;
  private final Actors actors;
  private final HotRecords hot;
  private final OwedSync sync = new OwedSync();
  private final StepRun run;
  private final AnswerBytes answered;
  private final ExpiryIndex expiry;
  private final SlotRebuild slots;
  private final ShardCommit commit;
  private final SlotRun slotRun;
  private final SalvageRun salvaging;
  private final Listings listings;
  private final CachedReads cached;
  private final Loans loans = new Loans();
  private final AtomicLong undelivered = new AtomicLong();
  private final CollectionCounts collections;
  private final Summarizing summarizing;
  private final ExpiryRun sweeps;
  private Moment now = new Moment(0, 0);
  private int opening;
  /** Those that the present steps use. */
  private Tables current;

  public RocksReplicaStore(Database database, int shard, RandomGenerator actorIds, StoreMeters meters) {
    var config = database.config();
    this.database = database;
    this.meters = meters;
    this.clock = new HybridClock(database.incarnation().clockFloor(), config.maxClockSkewMillis());
    this.actors = new Actors(actorIds, () -> database.book().isInDoubt());
    this.hot = new HotRecords(config.hotRecordsBytes() / config.shards(), config.shards());
    this.expiry = new ExpiryIndex(shard, config.shards());
    this.collections = new CollectionCounts(database, hot, expiry, shard);
    this.summarizing = new Summarizing(database, collections, hot, shard);
    this.commit = new ShardCommit(database, shard, actors, new ClockLease(shard, clock), expiry,
        hot, collections, this, meters);
    this.slots = new SlotRebuild(database.slots(), new ChangedSlots(database, hot, actors, collections, summarizing),
        hot.filter(), shard, config.shards());
    this.run = new StepRun(database, this, hot, slots, commit, meters, sync, collections);
    this.answered = run.answered();
    this.slotRun = new SlotRun(database, actors);
    this.salvaging = new SalvageRun(database, this, run, shard, config.shards());
    this.listings = new Listings(database, hot, collections, meters, answered.limitBytes());
    this.cached = new CachedReads(hot, this, listings, meters,
        () -> database.refusal() == null && !commit.exceedsLease());
    this.sweeps = new ExpiryRun(expiry, collections, run, meters);
  }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps, Moment at) {
    return withStalled(steps, performUntilStalled(steps, at));
  }

  /**
   * As {@link #perform}, also in slots that have moved. The ledger compares the epoch of a batch when it votes, and
   * must merge the writes of a committed batch in any case.
   */
  public List<StoreAnswer> performInAnyEpoch(List<StoreStep> steps, Moment at) {
    return withStalled(steps, performUntilStalled(steps, false, at));
  }

  /**
   * As {@link #performInAnyEpoch}, for the writes of batches whose votes are synced here. They need no further sync.
   */
  public List<StoreAnswer> mergeVoted(List<StoreStep> commits, Moment at) {
    sync.onlyMergesVoted(true);
    var answers = performInAnyEpoch(commits, at);
    sync.onlyMergesVoted(false);
    return answers;
  }

  private static List<StoreAnswer> withStalled(List<StoreStep> steps, List<StoreAnswer> answers) {
    while (answers.size() < steps.size()) {
      answers.add(STALLED);
    }
    return answers;
  }

  /**
   * As {@link #perform}, but with fewer answers if RocksDB stalls writes. The steps without an answer are not
   * performed, and the caller may try them again.
   */
  public List<StoreAnswer> performUntilStalled(List<StoreStep> steps, Moment at) {
    return performUntilStalled(steps, true, at);
  }

  /** The bytes of earlier answers that wait for their event loops. Any thread may change the number. */
  public AtomicLong undeliveredBytes() {
    return undelivered;
  }

  /** @param isOfLoops false for the ledger and the executors, which take their answers at once, in any epoch */
  private List<StoreAnswer> performUntilStalled(List<StoreStep> steps, boolean isOfLoops, Moment at) {
    now = at;
    answered.begin(isOfLoops ? undelivered.get() : 0);
    meters.batches.increment();
    meters.steps.add(steps.size());
    var answers = new ArrayList<StoreAnswer>(steps.size());
    var tables = database.enter();
    try {
      follow(tables);
      performAll(isOfLoops ? EpochStep.admitted(steps, database.ring()) : steps, tables, answers);
      collections.narrow(tables);
    } catch (RocksDBException cause) {
      database.damage().note("the state of the slots", cause);
      failRest(steps, answers, cause);
    } finally {
      run.clear();
      database.leave();
    }
    return answers;
  }

  /**
   * Performs the first steps, as long as they only read what the cache holds. This never waits, so an event loop may
   * call it.
   */
  public List<StoreAnswer> performCached(List<StoreStep> steps, Moment at) {
    // An open migration may have to read the disk to answer.
    if (!database.formerStates().isFinished() || database.tryEnter() == null) {
      return List.of();
    }
    try {
      now = at;
      var answers = opening == database.opening() ? cached.answers(steps, database.ring()) : List.<StoreAnswer>of();
      meters.steps.add(answers.size());
      meters.batches.add(answers.size() / steps.size());
      return answers;
    } finally {
      database.leave();
    }
  }

  /**
   * As {@link #perform}, for background work. Its writes may not be synced yet when this returns ({@link #awaitsSync}),
   * and it adds no records to the cache.
   */
  public List<StoreAnswer> performBackground(List<StoreStep> steps, Moment at) {
    return performBackground(steps, true, at);
  }

  /** As {@link #performBackground(List, Moment)}, also in slots that have moved. A salvaged record has no epoch. */
  List<StoreAnswer> mergeSalvaged(List<StoreStep> merges, Moment at) {
    run.copies(true);
    var answers = performBackground(merges, false, at);
    run.copies(false);
    return answers;
  }

  private List<StoreAnswer> performBackground(List<StoreStep> steps, boolean isOfLoops, Moment at) {
    sync.defer(true);
    run.records().onlyPasses(true);
    var answers = withStalled(steps, performUntilStalled(steps, isOfLoops, at));
    run.records().onlyPasses(false);
    sync.defer(false);
    return answers;
  }

  /** Whether a read of the record would probably find it in the cache. */
  public boolean isCached(Key key) {
    return hot.has(key);
  }

  /**
   * Reads a record for {@link #offer}. Any thread may call it, also while another one performs steps.
   *
   * @return null if there is no record that the cache could hold. The step then reads it, and reports any damage
   */
  public LoadedRecord load(Key key) {
    int changes = hot.changes(key);
    var tables = database.enter();
    try {
      var onDisk = tables == null ? null : meters.reads.recordUpTo(tables, key, HotLog.LARGEST_BYTES);
      if (onDisk == null) {
        return null;
      }
      var type = RecordCodec.decode(onDisk).collectionType();
      if (type.isPresent() && tables.has(Table.SUMMARIES)) {
        // Only for the block cache.
        tables.summary(OrderKey.ofCollection(key, type.get()));
      }
      return new LoadedRecord(key, onDisk, changes);
    } catch (RocksDBException | MalformedException unread) {
      return null;
    } finally {
      database.leave();
    }
  }

  /** Adds the record to the cache, unless it has changed since it was read. */
  public void offer(LoadedRecord loaded) {
    if (hot.offer(loaded)) {
      meters.hotMisses.increment();
    }
  }

  /** The opening of the database that the last steps have used. */
  public int opening() {
    return opening;
  }

  /** Whether the caller must sync before it sends the answers of the last {@link #performBackground}. */
  public boolean awaitsSync() {
    return sync.isOwed();
  }

  @Override
  public int sweepExpired(int limit, Moment at, ExpiryListener listener) {
    expiry.allowDelay(!listener.isAwaited());
    expiry.onSweep(at.wallMillis());
    if (!at.isConfirmed() || !expiry.isDue(at.wallMillis()) || database.refusalOfAll() != null) {
      return 0;
    }
    now = at;
    var tables = database.enter();
    try {
      follow(tables);
      run.records().onlyPasses(true);
      return sweeps.sweep(tables, limit, at, listener);
    } catch (RocksDBException | MalformedException notNow) {
      database.damage().note("the index of expiring values", notNow);
      expiry.forget();
      return 0;
    } finally {
      run.records().onlyPasses(false);
      run.clear();
      database.leave();
    }
  }

  /** Reads a limited number of records to complete the counts and trees of slots. False if nothing is left to read. */
  public boolean readOn(int looks) {
    var tables = database.enter();
    try {
      follow(tables);
      if (salvaging.onTurn(tables, looks)) {
        return true;
      }
      slots.onIdle(tables, looks);
      return summarize(tables, looks) || !slots.isDone();
    } catch (RocksDBException | MalformedException notNow) {
      database.damage().note("a record", notNow);
      return false;
    } finally {
      database.leave();
    }
  }

  /** Starts to read all records again, to find changes on the disk. */
  public void beginCheck() {
    slots.beginCheck();
  }

  /** Starts to read the slots whose {@link RecordFilter} is missing or stale. */
  public void renewFilters() {
    slots.renewFilters();
  }

  /** As {@link ExpiryIndex#firstMillis}. */
  public long firstSweptMillis() {
    return expiry.firstMillis();
  }

  @Override
  public long actor(int slot) {
    return actors.of(slot);
  }

  @Override
  public Loans loans() {
    return loans;
  }

  @Override
  public void retireActor(int slot, VersionVector dropped) {
    actors.retire(slot, dropped);
  }

  @Override
  public long freshActor() {
    return actors.fresh();
  }

  @Override
  public long era() {
    // A hint names the era in which its actor was created. While the database is in doubt, each call returns another
    // era, so no actor of a hint is used again.
    return database.book().isInDoubt()
        ? Long.MIN_VALUE | ThreadLocalRandom.current().nextLong()
        : database.incarnation().era();
  }

  @Override
  public Wholeness wholeness(int slot) {
    return database.book().believed(slot, database.incarnation().era());
  }

  @Override
  public boolean hasLostSynced(int slot) {
    return database.book().wholeness(slot).lacksPromises();
  }

  @Override
  public boolean hasElements(Key key) {
    if (key.isElement()) {
      return false;
    }
    try {
      if (run.changesElementsOf(key) || (!hot.hasNoElements(key) && ElementScan.any(key, current, collections))) {
        return true;
      }
      // The reaper asks twice.
      hot.onNoElements(key);
      return false;
    } catch (RocksDBException unread) {
      database.damage().note("the elements of a key", unread);
      return true;
    }
  }

  @Override
  public boolean isKeeper(Key key) {
    return !current.has(Table.SUMMARIES)
        || database.ring().isKeeper(database.self(), key.slot(), database.slots().forest().counts().of(key));
  }

  @Override
  public boolean hasHeldSince(Key key, StoredRecord deleted, long watermark) {
    try {
      return !run.changes(key) && Leftovers.isBefore(current, key, deleted, watermark);
    } catch (RocksDBException unread) {
      database.damage().note("the index of tombstones", unread);
      return false;
    }
  }

  @Override
  public boolean keepsAll() {
    return database.keepsAll();
  }

  @Override
  public boolean isUnsettled(Key key) {
    return database.formerStates().isOpen(key, current);
  }

  @Override
  public boolean hasFormerStates() {
    return !database.formerStates().isEmpty();
  }

  @Override
  public HybridClock clock() {
    return clock;
  }

  @Override
  public Moment now() {
    return now;
  }

  /** Frees native memory. No step may follow. */
  public void close() {
    commit.close();
  }

  /** Drops all cached data if the database was opened again. */
  private void follow(Tables tables) throws RocksDBException {
    if (tables == null) {
      throw new RocksDBException(database.refusal());
    }
    current = tables;
    slots.partitionBy(database.slots().forest().counts());
    if (opening != database.opening()) {
      hot.clear();
      expiry.forget();
      slots.begin(tables.hasNoRecord());
      commit.begin(tables);
      actors.load(tables, database.incarnation().era());
      database.formerStates().load(tables);
      collections.load(tables);
      summarizing.begin();
      opening = database.opening();
    }
    if (!collections.isStored() && (database.mayUpgrade() || tables.has(Table.SUMMARIES))) {
      upgrade(tables);
    }
  }

  /** A database without collections is summarized at once. */
  private void upgrade(Tables tables) throws RocksDBException {
    try {
      tables.create(Table.SUMMARIES);
    } catch (RocksDBException failed) {
      database.fail(failed);
    }
    collections.load(tables);
    summarize(tables, 1);
  }

  /** False if nothing is left to read, or if that is not possible now. */
  private boolean summarize(Tables tables, int looks) {
    try {
      return summarizing.onTurn(tables, looks);
    } catch (RocksDBException | MalformedException notNow) {
      database.damage().note("a collection", notNow);
      return false;
    }
  }

  private void performAll(List<StoreStep> steps, Tables tables, List<StoreAnswer> answers) throws RocksDBException {
    while (answers.size() < steps.size() && !run.isStalled()) {
      int from = answers.size();
      switch (steps.get(from)) {
        case OnKey first -> run.perform(steps, from, StepRun.end(steps, from), tables, answers, Cause.DISK);
        case ReapStep first -> run.perform(steps, from, StepRun.end(steps, from), tables, answers, Cause.DISK);
        case HintStep.OnKey first -> run.perform(steps, from, StepRun.end(steps, from), tables, answers, Cause.DISK);
        case SlotStep.Fill fill -> run.fill(fill, tables, answers);
        case SlotStep.OnSlot first -> slotRun.perform(steps, tables, answers);
        default -> answers.add(answered.admit(performAlone(steps.get(from), tables)));
      }
    }
  }

  /** A step that is part of no run. */
  private StoreAnswer performAlone(StoreStep step, Tables tables) throws RocksDBException {
    return switch (step) {
      case StoreStep.Look look -> listings.look(look, tables, this);
      case StoreStep.FetchPage page -> listings.elements(page, tables, this);
      case StoreStep.FetchRange range -> listings.range(range, tables, this);
      case StoreStep.SumElements sum -> listings.sums(sum, tables);
      case HintStep list -> listings.hints(list, tables);
      case Scan scan -> listings.keys(scan, now, tables);
      case StoreStep.Leftovers left -> listings.leftovers(left, tables);
      case MigrationStep migration -> database.formerStates().perform(migration, tables);
      case Count count -> listings.counted(count);
      case CountWithHashes count -> listings.counted(count, this);
      case Compare compare -> listings.compared(compare);
      case Digests digests -> listings.digests(digests, tables);
      case TreeStep.Divide divide -> divide.apply(listings.digests(divide.part(), tables));
      case SlotStep.Records listing -> listings.slots(listing, tables);
      case SlotStep.ReportLoss report -> new SlotAnswer.Lost(database.book().needingProof().ranges());
      case SlotStep.AcceptLoss accept -> {
        accept.slots().forEach(database.book()::acceptLoss);
        yield new StoreAnswer.Confirmed(true);
      }
      case EpochStep outdated -> new StoreAnswer.Moved(database.ring().epoch());
      case DiskStep other -> throw new IllegalArgumentException("a step for the book of disks");
      case BatchStep other -> throw new IllegalArgumentException("a step for the ledger: " + step.getClass());
      case OnKey other -> throw ofRun();
      case ReapStep other -> throw ofRun();
      case SlotStep.OnSlot other -> throw ofRun();
    };
  }

  private static IllegalArgumentException ofRun() {
    return new IllegalArgumentException("a step for a run");
  }

  private void failRest(List<StoreStep> steps, List<StoreAnswer> answers, RocksDBException cause) {
    while (answers.size() < steps.size()) {
      answers.add(new Failed(Cause.DISK, EngineException.line(cause)));
    }
  }
}
