package dev.torc.engine;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.runtime.upkeep.Scheduler;
import dev.torc.cluster.runtime.upkeep.StepQueues;
import dev.torc.cluster.runtime.upkeep.WorkKind;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.store.LoadedRecord;
import dev.torc.engine.store.RocksReplicaStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only thread that writes the slots of a shard and reads them from the disk. Event loops put batches into its
 * queue. The thread takes all waiting batches up to a limit, performs them as one with a single commit, and answers
 * each batch. Under load the batches grow, and the cost of each step falls.
 *
 * <p>
 * The steps of the ledger come first ({@link LedgerQueue}). While the thread is idle, an event loop reads cached
 * records itself. To wake a thread and to be woken by it costs more than such reads. While the disk is slow,
 * {@link DiskReaders} wait for it in place of this thread.
 *
 * <p>
 * Between batches the thread performs the slices of background work that the {@link Scheduler} grants: background
 * batches, the removal of expired values, and the reading of all records.
 */
public final class StorageShard {
  private static final Logger LOG = LoggerFactory.getLogger(StorageShard.class);
  private static final int MAX_STEPS = 4_096;
  private static final long MAX_BYTES = 16 << 20;

  private static final StoreAnswer NOT_TAKEN = new StoreAnswer.Failed(StoreAnswer.Cause.DISK,
      "the disk has taken no write for more than " + HeldWrites.PATIENCE_MILLIS + " ms; it is full or overloaded");

  private final RocksReplicaStore store;
  private final KeyLocks locks;
  private final LateAnswers late;
  private final DiskReaders readers;
  private final ForReaders forReaders = new ForReaders();
  private final EngineHost host;
  private final int maxQueuedSteps;
  private final long maxQueuedBytes;
  private final ExpirySweep sweep;
  private final SlotReading reading;
  private final Thread worker;
  private final ConcurrentLinkedQueue<StepBatch> queue = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<StepBatch> background = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<ReadBatch> unsorted = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<LoadedRecord> loaded = new ConcurrentLinkedQueue<>();
  private final LedgerQueue ofLedger = new LedgerQueue();
  private final AtomicInteger queuedSteps = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean parked = new AtomicBoolean();
  /**
   * Held by the thread that uses the store. The shard's own thread releases it while it is idle, and between batches
   * for a thread that waits.
   */
  private final ReentrantLock inUse = new ReentrantLock(true);
  private final AtomicLong idleMillis = new AtomicLong();
  private final ArrayDeque<StepBatch> taken = new ArrayDeque<>();
  private final Scheduler scheduler = new Scheduler();
  private final StepQueues<Sliced> scheduled = new StepQueues<>();
  /** The background batches that have left their queue, and have steps left. */
  private final Set<Sliced> unfinished = new LinkedHashSet<>();
  private final HeldWrites held = new HeldWrites();
  /** Whether the taken batches begin with writes that were held. */
  private boolean isRetry;
  /** Whether a thread has waited for a long call of {@link #performNow}. The next call then does not overtake it. */
  private volatile boolean isOverdue;
  private volatile BooleanSupplier hasDelayedOutcome = () -> false;
  private volatile Runnable mergeOutcomes = () -> {};
  private volatile boolean isIdle = true;
  private volatile boolean stopping;
  private volatile boolean broken;

  StorageShard(int number, RocksReplicaStore store, KeyLocks locks, LateAnswers late, DiskReaders readers,
      ExpiredKeys expired, EngineHost host, EngineConfig limits) {
    this.store = store;
    this.locks = locks;
    this.late = late;
    this.readers = readers;
    this.host = host;
    this.maxQueuedSteps = limits.maxQueuedSteps();
    this.maxQueuedBytes = limits.maxQueuedBytes();
    this.sweep = new ExpirySweep(store, expired);
    this.reading = new SlotReading(store, host.time().get(), limits.rebuildEveryMillis());
    this.worker = new Thread(this::run, "torc-shard-" + number);
  }

  /** @param merge has the ledger merge its delayed outcomes, on the calling thread */
  void follow(BooleanSupplier hasDelayed, Runnable merge) {
    mergeOutcomes = merge;
    hasDelayedOutcome = hasDelayed;
  }

  void start() {
    worker.start();
  }

  /**
   * Called by any thread.
   *
   * @return false if too many steps wait or the shard has stopped. Then no step is performed, and there is no callback
   */
  public boolean submit(StepBatch batch) {
    var first = performCached(batch);
    if (first.size() < batch.steps().size()) {
      return enqueue(batch.after(first));
    }
    batch.onAnswers().accept(first);
    return true;
  }

  /** Whether reads should come as a {@link ReadBatch}, because many of them wait for the disk. */
  public boolean readsSlowly() {
    return readers.areNeeded();
  }

  /** Called by any thread. Steps that cannot be accepted are answered as busy. */
  public void submit(ReadBatch batch) {
    unsorted.add(batch);
    if (stopping) {
      spreadReads(key -> true);
    } else if (parked.get() && inUse.tryLock()) {
      try {
        spreadReads(store::isCached);
      } finally {
        inUse.unlock();
      }
    } else {
      wake();
    }
  }

  private void spreadReads(Predicate<Key> isCached) {
    for (var batch = unsorted.poll(); batch != null; batch = unsorted.poll()) {
      readers.spread(batch, isCached, forReaders);
    }
  }

  private final class ForReaders implements DiskReaders.Shard {
    @Override
    public void load(Key key) {
      if (store.load(key) instanceof LoadedRecord record && !stopping) {
        loaded.add(record);
      }
    }

    @Override
    public boolean submit(StepBatch batch) {
      return StorageShard.this.submit(batch);
    }
  }

  private void cacheLoaded() {
    for (var record = loaded.poll(); record != null; record = loaded.poll()) {
      store.offer(record);
    }
  }

  void wake() {
    if (parked.get() && parked.compareAndSet(true, false)) {
      LockSupport.unpark(worker);
    }
  }

  /** The answers to the first steps that the calling thread can perform. No step passes one that waits. */
  private List<StoreAnswer> performCached(StepBatch batch) {
    if (!batch.mayBeginInCache(holdsWrites()) || !parked.get() || !inUse.tryLock()) {
      return List.of();
    }
    try {
      cacheLoaded();
      var now = host.time().get();
      var answers = queue.isEmpty() && !stopping && !meetsDelayedOutcome(batch.steps())
          ? locks.around(batch.steps(), () -> store.performCached(batch.steps(), now), now)
          : List.<StoreAnswer>of();
      scheduler.onRequests(0);
      return answers;
    } finally {
      inUse.unlock();
    }
  }

  /**
   * Performs steps on the calling thread, which waits until the store is free. For the ledger and the executors. The
   * steps have no epoch, and the answers name no locks. They follow all that the ledger has queued.
   */
  public List<StoreAnswer> performNow(List<StoreStep> steps) {
    if (isOverdue || !inUse.tryLock()) {
      inUse.lock();
    }
    long beganMillis = host.time().get().steadyMillis();
    try {
      performOfLedger();
      return steps.isEmpty() ? List.of() : performInAnyEpoch(RecordTask.Kind.MERGE, steps);
    } finally {
      isOverdue = inUse.hasQueuedThreads() && host.time().get().steadyMillis() > beganMillis;
      inUse.unlock();
    }
  }

  /** The share waits for {@link #wake}, {@link #performShares} or {@link #performNow}. */
  void add(LedgerQueue.Share share) {
    ofLedger.add(share);
    if (stopping) {
      ofLedger.refuse();
    }
  }

  /**
   * Has the shares performed, if there are any: on the calling thread if they are little work and the store is free.
   */
  void performShares(boolean isLittle) {
    if (ofLedger.isEmpty()) {
      return;
    }
    if (!isLittle || readsSlowly() || !inUse.tryLock()) {
      wake();
      return;
    }
    try {
      performOfLedger();
    } finally {
      inUse.unlock();
    }
  }

  private boolean performOfLedger() {
    boolean hasShares = !ofLedger.isEmpty();
    if (hasShares) {
      cacheLoaded();
      ofLedger.perform(this::performInAnyEpoch);
    }
    return hasShares;
  }

  private List<StoreAnswer> performInAnyEpoch(RecordTask.Kind kind, List<StoreStep> steps) {
    if (stopping) {
      return LedgerQueue.refusals(steps);
    }
    var now = host.time().get();
    scheduler.onRequests(writtenRecords(steps));
    return kind == RecordTask.Kind.MERGE_VOTED ? store.mergeVoted(steps, now) : store.performInAnyEpoch(steps, now);
  }

  /** The answer without its locks; null if it needs the disk, or if another thread has the store. */
  StoreAnswer lookCached(StoreStep.Look look, long epoch) {
    if (stopping || !inUse.tryLock()) {
      return null;
    }
    try {
      var answers = store.performCached(List.of(EpochStep.of(epoch, look)), host.time().get());
      scheduler.onRequests(0);
      return answers.isEmpty() ? null : answers.getFirst();
    } finally {
      inUse.unlock();
    }
  }

  /** Whether a read of the key would probably wait for a slow disk. */
  public boolean isCold(Key key) {
    if (!readsSlowly()) {
      return false;
    }
    inUse.lock();
    try {
      return !store.isCached(key);
    } finally {
      inUse.unlock();
    }
  }

  /** Has the readers bring these records into the cache. The last of them runs the next step. */
  void load(List<Key> keys, Runnable next) {
    readers.load(keys, forReaders, next);
  }

  private static int writtenRecords(List<StoreStep> steps) {
    int records = 0;
    for (int i = 0; i < steps.size(); i++) {
      if (EpochStep.within(steps.get(i)) instanceof StoreStep.OnKey step && !step.isReadOnly()) {
        records += 1 + step.elements().size();
      }
    }
    return records;
  }

  private boolean enqueue(StepBatch batch) {
    int steps = batch.steps().size();
    int before = queuedSteps.getAndAdd(steps);
    long bytes = queuedBytes.addAndGet(batch.bytes());
    if (stopping || before != 0 && (before + steps > maxQueuedSteps || batch.bytes() > 0 && bytes > maxQueuedBytes)) {
      queuedBytes.addAndGet(-batch.bytes());
      queuedSteps.addAndGet(-steps);
      return false;
    }
    (batch.isBackground() ? background : queue).add(batch);
    wake();
    if (broken) {
      refuseWaiting("the store has stopped");
    }
    return true;
  }

  /** Each batch is taken by one thread, so it has one answer. */
  private void refuseWaiting(String reason) {
    for (var waiting : List.of(queue, background)) {
      for (var batch = waiting.poll(); batch != null; batch = waiting.poll()) {
        batch.onAnswers().accept(failed(batch, reason));
      }
    }
  }

  /** Whether writes are stalled. Then a batch that only reads is answered sooner than one that also writes. */
  public boolean holdsWrites() {
    return held.isStalled();
  }

  /**
   * So many more bytes of answers wait for an event loop, or fewer if the number is negative. They count against the
   * limit of further reads.
   */
  public void onUndelivered(long bytes) {
    store.undeliveredBytes().addAndGet(bytes);
  }

  long firstSweptMillis() {
    return store.firstSweptMillis();
  }

  /** The number of steps that wait or are being performed. */
  public int queuedSteps() {
    return queuedSteps.get();
  }

  /** Whether the shard has had no request lately. Called by any thread. */
  public boolean isIdle() { return isIdle; }

  /** How long the thread has had nothing to do, approximately. */
  public long idleMillis() {
    return idleMillis.get();
  }

  /** Performs all waiting batches, then ends. Every accepted batch is answered. */
  void stop() throws InterruptedException {
    stopping = true;
    LockSupport.unpark(worker);
    worker.join();
    inUse.lock();
    store.close();
    inUse.unlock();
  }

  /** The last reading of the shard's clock. Called after {@link #stop}. */
  long clock() {
    return store.clock().last();
  }

  boolean isBroken() { return broken; }

  /** Called once a second, because the database may have been opened again. */
  void readAgain() {
    reading.again();
  }

  private void run() {
    inUse.lock();
    try {
      while (!stopping || queuedSteps.get() > 0) {
        turn();
      }
    } catch (RuntimeException | Error cause) {
      onBroken(cause);
    } finally {
      spreadReads(key -> true);
      ofLedger.refuse();
      inUse.unlock();
    }
  }

  /** Java compiles a method much earlier than the body of an endless loop. */
  private void turn() {
    spreadReads(store::isCached);
    boolean busy = performOfLedger();
    boolean hasTaken = takeBatches();
    cacheLoaded();
    if (hasTaken) {
      performTaken();
    }
    performBackground();
    if (!busy && !hasTaken) {
      park();
    } else if (inUse.hasQueuedThreads()) {
      inUse.unlock();
      inUse.lock();
    }
  }

  /**
   * Held writes come first when their retry is due. Until then only reads are taken, and further writes are held behind
   * them.
   */
  private boolean takeBatches() {
    isRetry = !held.isEmpty() && held.isDue(host.time().get().steadyMillis());
    int steps = 0;
    long bytes = 0;
    while (steps < MAX_STEPS && bytes < MAX_BYTES) {
      var batch = isRetry && !held.isEmpty() ? held.take() : queue.poll();
      if (batch == null) {
        break;
      }
      if (!held.isEmpty() && !isRetry && !batch.isReadOnly()) {
        held.add(batch);
        continue;
      }
      taken.add(batch);
      steps += batch.steps().size();
      bytes += batch.bytes();
    }
    return !taken.isEmpty();
  }

  private boolean requestsWait() {
    return !queue.isEmpty() || !unsorted.isEmpty() || !ofLedger.isEmpty() || inUse.hasQueuedThreads();
  }

  private void performBackground() {
    while (true) {
      for (var batch = background.poll(); batch != null; batch = background.poll()) {
        var sliced = new Sliced(batch);
        unfinished.add(sliced);
        scheduled.add(sliced, batch.steps());
      }
      var now = host.time().get();
      var next = scheduler.next(kind -> isDue(kind, now), requestsWait() || held.isDue(now.steadyMillis()),
          host.nanos().getAsLong());
      isIdle = scheduler.isIdle();
      if (next.isEmpty()) {
        return;
      }
      int units = perform(next.get(), now);
      scheduler.onPerformed(next.get(), units, host.nanos().getAsLong());
    }
  }

  private boolean isDue(WorkKind kind, Moment now) {
    return switch (kind) {
      case EXPIRY -> !stopping && sweep.isDue(now);
      case READING -> !stopping && reading.isDue(now);
      case REAPING, REPAIR, COMPARISON, COPY -> scheduled.isDue(kind);
    };
  }

  /** Returns the units that the slice had. */
  private int perform(Scheduler.Slice slice, Moment now) {
    return switch (slice.kind()) {
      case EXPIRY -> sweep.perform(slice.units(), now);
      case READING -> reading.perform(slice.units(), now);
      case REAPING, REPAIR, COMPARISON, COPY -> {
        var part = scheduled.take(slice);
        part.batch().onPerformed(store.performBackground(part.steps(), now));
        yield part.units();
      }
    };
  }

  /** A background batch with the answers of its slices so far. The shard does not wait for its sync. */
  private final class Sliced {
    private final StepBatch batch;
    private final List<StoreAnswer> answers = new ArrayList<>();
    private long answerBytes;
    /** The opening of the database in the first slice that needs a sync. */
    private OptionalInt unsynced = OptionalInt.empty();

    private Sliced(StepBatch batch) {
      this.batch = batch;
    }

    private void onPerformed(List<StoreAnswer> more) {
      answers.addAll(more);
      unsynced = unsynced.isEmpty() && store.awaitsSync() ? OptionalInt.of(store.opening()) : unsynced;
      if (answers.size() < batch.steps().size()) {
        long bytes = AnswerSizes.of(more);
        answerBytes += bytes;
        onUndelivered(bytes);
        return;
      }
      onUndelivered(-answerBytes);
      unfinished.remove(this);
      if (unsynced.isPresent()) {
        late.whenOnDisk(unsynced.getAsInt(),
            isOnDisk -> end(batch, isOnDisk ? answers : failed(batch, "the write is not on the disk")));
      } else {
        end(batch, answers);
      }
    }
  }

  private void end(StepBatch batch, List<StoreAnswer> answers) {
    batch.onAnswers().accept(answers);
    queuedBytes.addAndGet(-batch.bytes());
    queuedSteps.addAndGet(-batch.steps().size());
  }

  /** The cause is {@code COMMIT}, because the steps may have been written. */
  private static List<StoreAnswer> failed(StepBatch batch, String why) {
    return Collections.nCopies(batch.steps().size(), new StoreAnswer.Failed(StoreAnswer.Cause.COMMIT, why));
  }

  private boolean meetsDelayedOutcome(List<StoreStep> steps) {
    return hasDelayedOutcome.getAsBoolean() && locks.concernAny(steps, host.time().get());
  }

  private void performTaken() {
    boolean alone = taken.size() == 1;
    var steps = alone ? taken.getFirst().steps() : allSteps();
    if (meetsDelayedOutcome(steps)) {
      // The lock of the ledger comes before that of a shard.
      inUse.unlock();
      mergeOutcomes.run();
      inUse.lock();
      performOfLedger();
    }
    var now = host.time().get();
    var answers = locks.around(steps, () -> store.performUntilStalled(steps, now), now);
    scheduler.onRequests(writtenRecords(steps));
    if (held.isStalled() && !steps.subList(0, answers.size()).stream().allMatch(StepBatch::isReadOnly)) {
      held.onTaken();
    }
    int from = 0;
    long bytes = 0;
    while (!taken.isEmpty() && from + taken.getFirst().steps().size() <= answers.size()) {
      var batch = taken.removeFirst();
      int to = from + batch.steps().size();
      batch.onAnswers().accept(alone ? answers : answers.subList(from, to));
      from = to;
      bytes += batch.bytes();
    }
    queuedBytes.addAndGet(-bytes);
    queuedSteps.addAndGet(-answers.size());
    if (!taken.isEmpty()) {
      hold(List.copyOf(answers.subList(from, answers.size())));
    }
  }

  /**
   * Handles the batches that RocksDB did not accept: writes are held, and reads are performed at once.
   *
   * @param begun answers to the first steps of the first batch
   */
  private void hold(List<StoreAnswer> begun) {
    isRetry = false;
    long now = host.time().get().steadyMillis();
    var writes = new ArrayList<StepBatch>();
    writes.add(taken.removeFirst().after(begun));
    taken.stream().filter(batch -> !batch.isReadOnly()).forEach(writes::add);
    taken.removeIf(batch -> !batch.isReadOnly());
    held.onStalled(writes, now);
    while (held.isOver(now) && !held.isEmpty()) {
      var batch = held.take();
      end(batch, Collections.nCopies(batch.steps().size(), NOT_TAKEN));
    }
    if (!taken.isEmpty()) {
      performTaken();
    }
  }

  private List<StoreStep> allSteps() {
    var all = new ArrayList<StoreStep>();
    for (var batch : taken) {
      all.addAll(batch.steps());
    }
    return all;
  }

  private void park() {
    parked.set(true);
    long from = host.time().get().steadyMillis();
    inUse.unlock();
    if (queue.isEmpty() && unsorted.isEmpty() && ofLedger.isEmpty() && background.isEmpty() && !stopping) {
      long millis = held.isEmpty() ? ExpirySweep.EVERY_MILLIS : HeldWrites.RETRY_MILLIS;
      LockSupport.parkNanos(this, Math.min(scheduler.restNanos(), millis * 1_000_000));
    }
    inUse.lock();
    idleMillis.addAndGet(host.time().get().steadyMillis() - from);
    held.onPause();
    parked.set(false);
  }

  /**
   * After an unexpected error the shard's memory may be wrong. All waiting batches get an error, and the node stops.
   */
  private void onBroken(Throwable cause) {
    LOG.error("a storage shard failed, and the node stops", cause);
    broken = true;
    stopping = true;
    host.onBroken().accept(cause);
    for (var batch = held.take(); batch != null; batch = held.take()) {
      taken.add(batch);
    }
    unfinished.forEach(sliced -> taken.add(sliced.batch));
    for (var batch : taken) {
      batch.onAnswers().accept(failed(batch, "the store has stopped: " + cause));
    }
    refuseWaiting("the store has stopped: " + cause);
  }
}
