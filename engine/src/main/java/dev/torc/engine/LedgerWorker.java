package dev.torc.engine;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.commit.ledger.LedgerFigures;
import dev.torc.cluster.commit.ledger.QuickCheck;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.SyncTimes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a node's {@link Ledger}. It takes all waiting steps, and writes the rows once. The shards read and
 * merge the records ({@link ShardTasks}), and another thread syncs ({@link LateAnswers}). If it has little to do, it
 * does both itself, because waking a thread would cost more.
 *
 * <p>
 * The outcome of a small batch does not wake it. That is merged when the next vote has woken it, or after a short time.
 * A lone vote on other keys goes first, so that its client does not wait for the merge. A shard or a round whose step
 * would meet the lock has the outcome merged at once.
 *
 * <p>
 * An executor performs the waiting steps itself before a round. So it reads the writes of its last batch. An event loop
 * answers the check of a read itself, if the keys are free and cached.
 */
public final class LedgerWorker implements LedgerState {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerWorker.class);
  private static final long MOST_RUN_BYTES = 16 << 20;

  /** A larger check would hold up its event loop. */
  private static final int MOST_CHECKED_AT_ONCE = 64;
  /** Steps that wait for locks end at their time, also if no other step comes. */
  private static final long WAITING_NANOS = 100_000_000;
  private static final long MAX_OUTCOME_DELAY_NANOS = 20_000_000;

  private static final StoreAnswer PASSED = new BatchAnswer.Yes();
  private static final StoreAnswer FULL = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many batches are waiting (engine.queue-limit)");
  private static final StoreAnswer UNREAD = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "the ledger cannot be read");
  private static final StoreAnswer UNSYNCED = new StoreAnswer.Failed(StoreAnswer.Cause.COMMIT,
      "the write is not on the disk");

  /** Gets answers on any thread. It must not block. */
  public interface Receiver {
    void accept(long[] tickets, List<StoreAnswer> answers);
  }

  /** A step with the ticket {@link Effect.Store#UNANSWERED} gets no answer. */
  private record Asker(Receiver receiver, long ticket, long bytes) {}

  private final Database database;
  private final EngineHost host;
  private final KeyLocks locks;
  private final List<StorageShard> shards;
  private final ShardTasks tasks;
  private final LateAnswers late;
  private final RocksLedgerStore store;
  private final Thread worker = new Thread(this::run, "torc-ledger");

  /** Performs the steps that arrive while the ledger's own thread syncs. One waiting turn is enough. */
  private final ExecutorService substitute = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
      new ArrayBlockingQueue<>(1), work -> new Thread(work, "torc-ledger-2"), new ThreadPoolExecutor.DiscardPolicy());
  private final ConcurrentLinkedQueue<Ledger.Asked<Asker>> queue = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Ledger.Asked<Asker>> delayed = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean parked = new AtomicBoolean();

  /** Held by the thread that uses the ledger. A thread takes it before the lock of a shard, and never after. */
  private final ReentrantLock inUse = new ReentrantLock(true);
  private Ledger<Asker> ledger;

  /** Since when each group of answers waits for its sync, the oldest first. */
  private final ConcurrentLinkedQueue<Long> unsyncedMillis = new ConcurrentLinkedQueue<>();
  private volatile long overdueAtMillis = Long.MAX_VALUE;
  private volatile long refusedMillis;
  private volatile LedgerFigures figures = LedgerFigures.NONE;
  private volatile boolean isAwaited;
  private volatile boolean mayDelayOutcomes;

  /** Whether the thread is parked, and returns within the delay of an outcome. */
  private volatile boolean returnsSoon;

  /** Whether the last run of the ledger's own thread has left answers to a sync. */
  private boolean owesSync;
  private volatile boolean isSyncing;
  private volatile boolean isMerging;
  private volatile List<NodeId> unsettled = List.of();
  private volatile List<Long> halfMerged = List.of();
  private volatile boolean hasTasks;
  private volatile boolean isBroken;
  private volatile boolean stopping;

  LedgerWorker(Database database, List<StorageShard> shards, KeyLocks locks, LateAnswers late, EngineHost host,
      Supplier<KnownDisks> disks) {
    this.database = database;
    this.host = host;
    this.locks = locks;
    this.late = late;
    this.shards = shards;
    this.tasks = new ShardTasks(database, shards, this::onTaskDone);
    this.store = new RocksLedgerStore(database, tasks, disks);
  }

  /** The locks of the last process are there when this returns. If they cannot be read, all keys count as locked. */
  void start() {
    load();
    shards.forEach(shard -> shard.follow(this::hasDelayedOutcome, this::performWaiting));
    worker.start();
  }

  @Override
  public long overdueAtMillis() {
    return overdueAtMillis;
  }

  /** As {@link Ledger#halfMerged}. */
  public List<Long> halfMerged() {
    return halfMerged;
  }

  @Override
  public boolean isMerging() { return isMerging; }

  @Override
  public List<NodeId> unsettled() {
    return unsettled;
  }

  /** Whether batches may lock keys. Figures of the store may then lack writes that are acknowledged. */
  public boolean mayHaveLocks() {
    return locks.matter();
  }

  /** Whether an outcome may wait for the next step. */
  boolean hasDelayedOutcome() {
    return !delayed.isEmpty();
  }

  @Override
  public boolean hasEntries() {
    return figures.entries() > 0;
  }

  public LedgerFigures figures() {
    return figures;
  }

  /**
   * Adds a step. Called by any thread. An outcome without writes is always taken, because it frees memory.
   *
   * @return whether {@link #wake} must follow
   */
  public boolean add(BatchStep step, long ticket, Receiver receiver) {
    long bytes = step.valueBytes();
    boolean isRefused = stopping || (bytes > 0 && queuedBytes.get() > database.config().maxQueuedBytes());
    if (isRefused || (step instanceof BatchStep.Check check && passesAtOnce(check))) {
      deliver(List.of(new Ledger.Answered<>(new Asker(receiver, ticket, 0), isRefused ? FULL : PASSED, false)),
          Optional.empty());
      return false;
    }
    queuedBytes.addAndGet(bytes);
    boolean isOutcome = bytes == 0 && ticket == Effect.Store.UNANSWERED && step instanceof BatchStep.End;
    boolean waits = isOutcome && mayDelayOutcomes;
    (waits ? delayed : queue).add(new Ledger.Asked<>(new Asker(receiver, ticket, bytes), step));
    if (isOutcome && !waits) {
      // The next round waits for this merge. So it runs while the caller passes the replies on.
      wake();
    }
    return !waits || !returnsSoon;
  }

  /** The locks count only while they are those of the database's present opening. */
  private boolean passesAtOnce(BatchStep.Check check) {
    int opening = store.opening();
    return check.keys().size() <= MOST_CHECKED_AT_ONCE && !isSilent() && opening == database.opening()
        && QuickCheck.passes(check, locks, store, tasks::cached) && opening == database.opening();
  }

  private boolean isSilent() {
    var since = unsyncedMillis.peek();
    // During a slow sync the ledger stays silent, so that its peers pass it over.
    return since != null && host.time().get().steadyMillis() - since >= SyncTimes.SLOW_NANOS / 1_000_000;
  }

  public void wake() {
    if (isSyncing) {
      substitute.execute(() -> {
        if (!isSilent()) {
          performWaiting();
        }
      });
    }
    unpark();
  }

  private void unpark() {
    if (parked.get() && parked.compareAndSet(true, false)) {
      LockSupport.unpark(worker);
    }
  }

  private void onTaskDone() {
    if (!inUse.isHeldByCurrentThread()) {
      wake();
    }
  }

  /**
   * Returns when all steps that were added before have begun. {@link StorageShard#performNow} then finds the writes of
   * the outcomes among them.
   */
  public void performWaiting() {
    performWaiting(false);
  }

  /** As {@link Ledger#close(long)}; empty if the ledger cannot be read. */
  OptionalLong closeTime(long millis) {
    inUse.lock();
    try {
      performWaiting();
      if (isBroken || !store.isLoaded() && !load()) {
        return OptionalLong.empty();
      }
      refusedMillis = Math.max(refusedMillis, millis);
      return OptionalLong.of(ledger.close(millis));
    } finally {
      inUse.unlock();
    }
  }

  /** The ledger may refuse the batches up to this commit time. */
  long refusedMillis() {
    return refusedMillis;
  }

  /** As {@link Ledger#reopenTimes}. */
  void reopenTimes() {
    inUse.lock();
    try {
      refusedMillis = 0;
      if (ledger != null) {
        ledger.reopenTimes();
      }
    } finally {
      inUse.unlock();
    }
  }

  /** Waits for the end of the locks that batches have now. Returns whether they have ended within this time. */
  public boolean awaitLocks(long millis) {
    var answer = new CompletableFuture<StoreAnswer>();
    add(new BatchStep.Await(KeyLocks.UNKNOWN, millis), 1, (tickets, answers) -> answer.complete(answers.getFirst()));
    wake();
    return answer.completeOnTimeout(FULL, millis, TimeUnit.MILLISECONDS).join() instanceof StoreAnswer.Confirmed;
  }

  /** As {@link #performWaiting()}, but delayed outcomes may stay. {@link #beforeLook} must precede each read. */
  public void beforeRound() {
    performWaiting(true);
  }

  /** Has a delayed outcome merged if it may concern the key. */
  public void beforeLook(StoreStep.Look look) {
    if (locks.isLocked(look.key())) {
      performWaiting();
    }
  }

  private void performWaiting(boolean mayDelay) {
    inUse.lock();
    try {
      boolean hasMore = !queue.isEmpty() || tasks.hasDone() || (!mayDelay && hasDelayedOutcome());
      while (hasMore && !stopping) {
        hasMore = performRun(mayDelay);
      }
    } catch (RuntimeException | Error cause) {
      onBroken(cause);
    } finally {
      inUse.unlock();
    }
    if (tasks.hasDone()) {
      wake();
    } else if ((isAwaited && !returnsSoon) || isMerging) {
      unpark();
    }
  }

  /** The shards and the thread of the syncs must still run. */
  void stop() throws InterruptedException {
    stopping = true;
    LockSupport.unpark(worker);
    worker.join();
    substitute.close();
    var synced = new CountDownLatch(1);
    late.whenOnDisk(store.opening(), isOnDisk -> synced.countDown());
    synced.await();
    inUse.lock();
    store.close();
    inUse.unlock();
  }

  private void run() {
    try {
      while (!isOver()) {
        turnAndPark();
      }
      if (!isBroken && isAwaited) {
        // The ledger may have left rows to its next run.
        turn();
      }
    } catch (RuntimeException | Error cause) {
      onBroken(cause);
    }
  }

  private void turnAndPark() {
    if (!isSilent()) {
      turn();
    }
    parked.set(true);
    if (isSilent() || !(hasWork() || hasDelayedOutcome() || isOver())) {
      park();
    }
    parked.set(false);
  }

  private void park() {
    returnsSoon = mayDelayOutcomes;
    long idleNanos = isAwaited || stopping ? WAITING_NANOS : 10 * WAITING_NANOS;
    LockSupport.parkNanos(this, returnsSoon ? MAX_OUTCOME_DELAY_NANOS : idleNanos);
    returnsSoon = false;
  }

  /** After a fault, a task may never finish. */
  private boolean isOver() {
    return stopping && queue.isEmpty() && !hasDelayedOutcome()
        && (!hasTasks || isBroken || shards.stream().anyMatch(StorageShard::isBroken));
  }

  private boolean hasWork() {
    return !queue.isEmpty() || tasks.hasDone() || isMerging;
  }

  private void turn() {
    inUse.lock();
    try {
      performRun(true);
    } finally {
      inUse.unlock();
    }
    if (owesSync) {
      owesSync = false;
      isSyncing = true;
      late.sync(!hasWork());
      isSyncing = false;
    }
  }

  private void afterSync(List<Ledger.Answered<Asker>> owed) {
    unsyncedMillis.add(host.time().get().steadyMillis());
    late.add(store.opening(), isOnDisk -> {
      unsyncedMillis.poll();
      deliver(owed, isOnDisk ? Optional.empty() : Optional.of(UNSYNCED));
      if (hasWork() || hasDelayedOutcome()) {
        unpark();
      }
    });
    if (Thread.currentThread().equals(worker)) {
      owesSync = true;
    } else {
      late.sync(false);
    }
  }

  /** Returns whether it may have left steps in the queue. */
  private boolean performRun(boolean mayDelay) {
    var steps = new ArrayList<Ledger.Asked<Asker>>();
    long bytes = 0;
    for (var asked = queue.poll(); asked != null; asked = bytes < MOST_RUN_BYTES ? queue.poll() : null) {
      steps.add(asked);
      bytes += asked.by().bytes;
    }
    queuedBytes.addAndGet(-bytes);
    if (!(mayDelay && steps.size() == 1 && locks.mayPassOutcomes(steps.getFirst().step()))) {
      for (var outcome = delayed.poll(); outcome != null; outcome = delayed.poll()) {
        steps.add(outcome);
      }
    }
    if (!store.isLoaded() && !load()) {
      deliver(steps.stream().map(asked -> new Ledger.Answered<>(asked.by(), UNREAD, false)).toList(), Optional.empty());
      return bytes >= MOST_RUN_BYTES;
    }
    var atOnce = new ArrayList<Ledger.Answered<Asker>>();
    var unsynced = new ArrayList<Ledger.Answered<Asker>>();
    for (var answered : ledger.perform(steps, host.time().get())) {
      (answered.needsSync() ? unsynced : atOnce).add(answered);
    }
    publish();
    deliver(atOnce, Optional.empty());
    if (!unsynced.isEmpty()) {
      afterSync(unsynced);
    }
    return bytes >= MOST_RUN_BYTES;
  }

  /** After the database was opened again, it may lack what was not synced. */
  private boolean load() {
    if (ledger != null) {
      deliver(ledger.close(), Optional.empty());
    }
    while (tasks.nextDone() != null) {
      // It belongs to the former ledger.
    }
    hasTasks = false;
    isMerging = false;
    locks.onLoaded(false);
    var next = new Ledger<Asker>(store, locks, database.config().maxClockSkewMillis());
    var now = host.time().get();
    boolean isLoaded = store.load(closed -> refusedMillis = next.close(closed),
        (name, value) -> next.load(name, value, now));
    ledger = isLoaded ? next : null;
    locks.onLoaded(isLoaded);
    if (isLoaded) {
      publish();
    }
    return isLoaded;
  }

  private void publish() {
    overdueAtMillis = ledger.overdueAtMillis();
    figures = ledger.figures();
    isAwaited = ledger.isAwaited();
    mayDelayOutcomes = ledger.mayDelayOutcomes() && !shards.getFirst().readsSlowly();
    isMerging = ledger.isMerging();
    unsettled = ledger.unsettled();
    halfMerged = ledger.halfMerged();
    hasTasks = ledger.hasTasks();
  }

  /** Each receiver gets its answers at once. */
  private static void deliver(List<Ledger.Answered<Asker>> all, Optional<StoreAnswer> instead) {
    for (var left = all; !left.isEmpty();) {
      var receiver = left.getFirst().to().receiver;
      var tickets = new long[left.size()];
      var answers = new ArrayList<StoreAnswer>(left.size());
      var others = new ArrayList<Ledger.Answered<Asker>>(0);
      for (var it : left) {
        if (!it.to().receiver.equals(receiver)) {
          others.add(it);
        } else if (it.to().ticket != Effect.Store.UNANSWERED) {
          tickets[answers.size()] = it.to().ticket;
          answers.add(instead.orElse(it.answer()));
        }
      }
      if (!answers.isEmpty()) {
        receiver.accept(Arrays.copyOf(tickets, answers.size()), answers);
      }
      left = others;
    }
  }

  private void onBroken(Throwable cause) {
    LOG.error("the ledger failed, and the node stops", cause);
    isBroken = true;
    stopping = true;
    host.onBroken().accept(cause);
  }
}
