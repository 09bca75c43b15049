package dev.torc.engine;

import dev.torc.cluster.commit.batch.LedgerState;
import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.commit.ledger.LedgerFigures;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.database.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a node's {@link Ledger}. It takes all waiting steps, borrows the shards for their records, writes the
 * rows once, and syncs once. It holds no lock during the sync, so plain requests and the executors go on meanwhile.
 *
 * <p>
 * An executor performs the waiting steps itself before a round. So it reads the writes of its last batch without
 * waiting for the sync of other batches. A second thread does the same for the check of a read that arrives during a
 * sync.
 */
public final class LedgerWorker implements LedgerState {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerWorker.class);
  private static final long MOST_RUN_BYTES = 16 << 20;

  /** Steps that wait for locks end at their time, also if no other step comes. */
  private static final long WAITING_NANOS = 100_000_000;
  /** After a longer sync the ledger stays silent, so that its peers pass it over. */
  private static final long HEALTHY_SYNC_MILLIS = 50;
  private static final StoreAnswer FULL = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "too many batches are waiting");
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
  private final RocksLedgerStore store;
  private final Thread worker = new Thread(this::run, "torc-ledger");
  private final Thread checker = new Thread(this::checkBesideSyncs, "torc-checks");
  private final ConcurrentLinkedQueue<Ledger.Asked<Asker>> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean parked = new AtomicBoolean();

  /** Held by the thread that uses the ledger. A thread takes it before the lock of a shard, and never after. */
  private final ReentrantLock inUse = new ReentrantLock(true);
  private Ledger<Asker> ledger;
  private List<Ledger.Answered<Asker>> unsynced = new ArrayList<>();
  private volatile long overdueAtMillis = Long.MAX_VALUE;
  private volatile LedgerFigures figures = LedgerFigures.NONE;
  private volatile boolean hasChecks;
  private volatile boolean isSyncing;
  private volatile long syncBegunMillis;
  private volatile boolean stopping;

  LedgerWorker(Database database, List<StorageShard> shards, KeyLocks locks, EngineHost host) {
    this.database = database;
    this.host = host;
    this.locks = locks;
    this.store = new RocksLedgerStore(database, shards);
  }

  /** The locks of the last process are there when this returns. If they cannot be read, all keys count as locked. */
  void start() {
    load();
    worker.start();
    checker.start();
  }

  @Override
  public long overdueAtMillis() {
    return overdueAtMillis;
  }

  @Override
  public boolean hasEntries() {
    return figures.entries() > 0;
  }

  public LedgerFigures figures() {
    return figures;
  }

  /**
   * Adds a step. Called by any thread. The step may wait until {@link #wake} or {@link #performWaiting}. An outcome
   * without writes is always taken, because it frees memory.
   */
  public void add(BatchStep step, long ticket, Receiver receiver) {
    long bytes = step.valueBytes();
    if (stopping || bytes > 0 && queuedBytes.get() > database.config().maxQueuedBytes()) {
      deliver(List.of(new Ledger.Answered<>(new Asker(receiver, ticket, 0), FULL, false)), Optional.empty());
      return;
    }
    queuedBytes.addAndGet(bytes);
    queue.add(new Ledger.Asked<>(new Asker(receiver, ticket, bytes), step));
    if (step instanceof BatchStep.Check) {
      hasChecks = true;
      wakeChecker();
    }
  }

  private void wakeChecker() {
    if (hasChecks && isSyncing && host.time().get().steadyMillis() - syncBegunMillis < HEALTHY_SYNC_MILLIS) {
      LockSupport.unpark(checker);
    }
  }

  private void checkBesideSyncs() {
    while (!stopping) {
      if (hasChecks && isSyncing) {
        performWaiting();
      } else {
        LockSupport.park(this);
      }
    }
  }

  public void wake() {
    if (parked.get() && parked.compareAndSet(true, false)) {
      LockSupport.unpark(worker);
    }
  }

  /** Returns when all steps that were added before are performed. Their syncs are left to the ledger's thread. */
  public void performWaiting() {
    inUse.lock();
    try {
      hasChecks = false;
      for (boolean hasMore = !queue.isEmpty(); hasMore && !stopping;) {
        hasMore = performRun();
      }
      if (!unsynced.isEmpty() || ledger != null && ledger.isAwaited()) {
        wake();
      }
    } catch (RuntimeException | Error cause) {
      onBroken(cause);
    } finally {
      inUse.unlock();
    }
  }

  void stop() throws InterruptedException {
    stopping = true;
    LockSupport.unpark(worker);
    LockSupport.unpark(checker);
    worker.join();
    checker.join();
    inUse.lock();
    store.close();
    inUse.unlock();
  }

  private void run() {
    try {
      while (!stopping || !queue.isEmpty()) {
        turn();
      }
    } catch (RuntimeException | Error cause) {
      onBroken(cause);
    }
  }

  private void turn() {
    List<Ledger.Answered<Asker>> owed;
    int opening;
    boolean isAwaited;
    inUse.lock();
    try {
      hasChecks = false;
      performRun();
      owed = unsynced;
      unsynced = owed.isEmpty() ? owed : new ArrayList<>();
      owed = owed.isEmpty() ? List.of() : owed;
      opening = store.opening();
      isAwaited = ledger != null && ledger.isAwaited();
      parked.set(owed.isEmpty() && (ledger == null || !ledger.isMerging()));
    } finally {
      inUse.unlock();
    }
    if (!owed.isEmpty()) {
      deliver(owed, sync() && database.opening() == opening ? Optional.empty() : Optional.of(UNSYNCED));
    } else if (queue.isEmpty() && !stopping && parked.get()) {
      LockSupport.parkNanos(this, isAwaited ? WAITING_NANOS : 10 * WAITING_NANOS);
    }
  }

  private boolean sync() {
    syncBegunMillis = host.time().get().steadyMillis();
    isSyncing = true;
    wakeChecker();
    boolean isSynced = database.sync();
    isSyncing = false;
    return isSynced;
  }

  /** Returns whether it may have left steps that were waiting. */
  private boolean performRun() {
    var steps = new ArrayList<Ledger.Asked<Asker>>();
    long bytes = 0;
    for (var asked = queue.poll(); asked != null; asked = bytes < MOST_RUN_BYTES ? queue.poll() : null) {
      steps.add(asked);
      bytes += asked.by().bytes;
    }
    queuedBytes.addAndGet(-bytes);
    if (!store.isLoaded() && !load()) {
      deliver(steps.stream().map(asked -> new Ledger.Answered<>(asked.by(), UNREAD, false)).toList(), Optional.empty());
      return bytes >= MOST_RUN_BYTES;
    }
    var atOnce = new ArrayList<Ledger.Answered<Asker>>();
    for (var answered : ledger.perform(steps, host.time().get())) {
      (answered.needsSync() ? unsynced : atOnce).add(answered);
    }
    publish();
    deliver(atOnce, Optional.empty());
    return bytes >= MOST_RUN_BYTES;
  }

  /** After the database was opened again, it may lack what was not synced. */
  private boolean load() {
    if (ledger != null) {
      deliver(ledger.close(), Optional.empty());
      deliver(unsynced, Optional.of(UNSYNCED));
      unsynced = new ArrayList<>();
    }
    locks.onLoaded(false);
    var next = new Ledger<Asker>(store, locks, database.config().maxClockSkewMillis());
    var now = host.time().get();
    boolean isLoaded = store.load((name, value) -> next.load(name, value, now));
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
  }

  /** Each receiver gets its answers at once. */
  private static void deliver(List<Ledger.Answered<Asker>> all, Optional<StoreAnswer> instead) {
    var left = new ArrayList<>(all);
    left.removeIf(it -> it.to().ticket == Effect.Store.UNANSWERED);
    while (!left.isEmpty()) {
      var receiver = left.getFirst().to().receiver;
      var tickets = new long[left.size()];
      var answers = new ArrayList<StoreAnswer>(left.size());
      for (var it : left) {
        if (it.to().receiver.equals(receiver)) {
          tickets[answers.size()] = it.to().ticket;
          answers.add(instead.orElse(it.answer()));
        }
      }
      left.removeIf(it -> it.to().receiver.equals(receiver));
      receiver.accept(Arrays.copyOf(tickets, answers.size()), answers);
    }
  }

  private void onBroken(Throwable cause) {
    LOG.error("the ledger failed, and the node stops", cause);
    stopping = true;
    host.onBroken().accept(cause);
  }
}
