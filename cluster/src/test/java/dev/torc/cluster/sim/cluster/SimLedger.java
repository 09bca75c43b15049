package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.commit.ledger.LedgerFigures;
import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.commit.ledger.QuickCheck;
import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The real {@link Ledger} of a node, as its thread runs it. Its rows are in the same log as the records. It performs
 * all waiting steps at once, and an answer that needs a sync leaves after it.
 */
public final class SimLedger implements LedgerStore, LedgerState {
  private static final long LATEST_OUTCOME_MILLIS = 80;
  private static final long SLOWEST_STEP_MILLIS = 40;
  private static final StoreAnswer.Failed UNSYNCED = new StoreAnswer.Failed(StoreAnswer.Cause.COMMIT,
      "the disk failed");

  private final SimCluster cluster;
  private final RandomStream random;
  private final SimNode node;
  private final SimDisk disk;
  private final KeyLocks locks = new KeyLocks(new TreeMap<>(), new TreeMap<>());
  private List<Ledger.Asked<Effect.Store>> waiting = new ArrayList<>();
  // The steps of tasks that wait for their shards.
  private final List<Runnable> merges = new ArrayList<>();
  private final List<Runnable> looks = new ArrayList<>();
  private final Queue<RecordTask.Done> done = new ArrayDeque<>();

  /** Null while no process runs. */
  private Ledger<Effect.Store> ledger;
  /** Changes when the process ends. */
  private long life;
  /** What the disk has above its reserve. */
  public long roomBytes = Long.MAX_VALUE;
  private long heldUntilMillis = Long.MIN_VALUE;

  SimLedger(SimCluster cluster, SimNode node, SimDisk disk) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("ledger", node.index());
    this.node = node;
    this.disk = disk;
  }

  public LedgerFigures figures() {
    return ledger.figures();
  }

  KeyLocks locks() {
    return locks;
  }

  void open() {
    ledger = new Ledger<>(this, locks, SimConfig.SKEW_MILLIS);
    cluster.mutant().closeTime(ledger, disk.changes().closedMillis());
    disk.rows().forEach((name, value) -> ledger.load(name, value, node.moment()));
  }

  /** The disk has lost rows. A running process reads them again. */
  void reopen() {
    if (ledger != null) {
      deliver(ledger.close());
      open();
    }
  }

  long closeTime(long millis) {
    return cluster.mutant().closeTime(ledger, millis);
  }

  void close() {
    life++;
    ledger = null;
    merges.clear();
    looks.clear();
    done.clear();
    waiting = new ArrayList<>();
  }

  void add(Effect.Store asked, BatchStep step) {
    if (step instanceof BatchStep.End && cluster.isOutcomeLate(random)) {
      later(random.between(1, LATEST_OUTCOME_MILLIS), () -> queue(asked, step));
    } else {
      queue(asked, step);
    }
  }

  private void queue(Effect.Store asked, BatchStep step) {
    var changed = cluster.mutant().toLedger(node, step);
    if (step instanceof BatchStep.Check && changed instanceof BatchStep.Check check && cluster.isShardBusy(random)
        && QuickCheck.passes(check, locks, this, disk::performNow)) {
      deliver(List.of(new Ledger.Answered<>(asked, new BatchAnswer.Yes(), false)));
      return;
    }
    waiting.add(new Ledger.Asked<>(asked, changed));
    if (waiting.size() == 1) {
      later(cluster.isExact() ? 0 : random.between(0, 1), this::performWaiting);
    }
  }

  void performWaiting() {
    if (waiting.isEmpty() && done.isEmpty() && !ledger.isAwaited()) {
      return;
    }
    var steps = waiting;
    waiting = new ArrayList<>();
    var atOnce = new ArrayList<Ledger.Answered<Effect.Store>>();
    var afterSync = new ArrayList<Ledger.Answered<Effect.Store>>();
    for (var answered : cluster.mutant().perform(node, ledger, steps)) {
      (answered.needsSync() ? afterSync : atOnce).add(answered);
    }
    deliver(atOnce);
    if (!afterSync.isEmpty()) {
      long losses = disk.losses();
      later(disk.syncLatency(), () -> {
        if (losses == disk.losses() && !disk.failsToWrite()) {
          disk.sync();
        } else {
          afterSync.replaceAll(it -> new Ledger.Answered<>(it.to(), UNSYNCED, false));
        }
        deliver(afterSync);
      });
    }
  }

  private void deliver(List<Ledger.Answered<Effect.Store>> all) {
    var owed = new StoredAnswers();
    all.forEach(it -> owed.add(it.to().ticket(), it.answer()));
    if (!owed.answers().isEmpty()) {
      later(0, () -> node.onStored(owed.tickets(), owed.answers()));
    }
  }

  private void later(long millis, Runnable what) {
    long startedIn = life;
    cluster.kernel().after(millis, () -> node.whenAwake(() -> {
      if (startedIn == life) {
        what.run();
      }
    }));
  }

  @Override
  public long overdueAtMillis() {
    return ledger.overdueAtMillis();
  }

  @Override
  public boolean isMerging() { return ledger.isMerging(); }

  @Override
  public List<NodeId> unsettled() {
    return cluster.mutant().unsettled(ledger);
  }

  @Override
  public boolean hasEntries() {
    return ledger.hasEntries();
  }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps) {
    return steps.stream().map(disk::performNow).toList();
  }

  /** Each key of a task may be at another shard, so each step may come at its own time. */
  @Override
  public void begin(List<RecordTask> tasks) {
    for (var task : tasks) {
      if (cluster.isShardBusy(random)) {
        var answers = new ArrayList<>(Collections.<StoreAnswer>nCopies(task.parts().size(), null));
        IntStream.range(0, answers.size()).forEach(part -> queue(task, part, answers));
      } else {
        done.add(new RecordTask.Done(task, perform(task.steps())));
      }
    }
  }

  private void queue(RecordTask task, int part, List<StoreAnswer> answers) {
    var step = task.steps().get(part);
    var queued = step instanceof StoreStep.Commit ? merges : looks;
    Runnable perform = () -> {
      answers.set(part, disk.performNow(step));
      if (!answers.contains(null)) {
        done.add(new RecordTask.Done(task, answers));
        later(random.between(0, 1), this::performWaiting);
      }
    };
    queued.add(perform);
    later(random.between(0, random.happens(0.05) ? SLOWEST_STEP_MILLIS : 2), () -> {
      if (queued.remove(perform)) {
        perform.run();
      }
    });
  }

  /** An executor performs the merges that wait at a shard before it reads there. */
  void beforeRound() {
    performWaiting();
    while (!merges.isEmpty()) {
      merges.removeFirst().run();
    }
  }

  @Override
  public RecordTask.Done nextDone() {
    return done.poll();
  }

  @Override
  public Optional<StoreAnswer.Failed> write(List<Row> rows) {
    if (disk.failsToWrite()) {
      return Optional.of(UNSYNCED);
    }
    disk.write(rows);
    return Optional.empty();
  }

  @Override
  public Optional<Bytes> read(Bytes name) {
    return Optional.ofNullable(disk.rows().get(name)).filter(row -> !disk.failsToRead());
  }

  @Override
  public Optional<String> refusal(boolean storesValue) {
    return disk.failsToWrite() || (storesValue && disk.isNearlyFull) ? Optional.of("the disk fails") : Optional.empty();
  }

  @Override
  public boolean hasRoom(long bytes) {
    return bytes <= roomBytes;
  }

  @Override
  public Ring ring() {
    return node.ring();
  }

  @Override
  public long budgetBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public NodeId self() {
    return node.id();
  }

  @Override
  public Wholeness wholeness(int slot) {
    return disk.store().wholeness(slot);
  }

  @Override
  public Disk disk() {
    return cluster.mutant().inLedger(disk.store().withSlotsWithoutKeys(node.directory().report().own()));
  }

  @Override
  public boolean isInDoubt() { return disk.store().disks().isInDoubt(); }

  @Override
  public boolean holdsVotes() {
    return cluster.kernel().now() < heldUntilMillis;
  }

  /** As for a backup. */
  public void holdVotes(long millis) {
    heldUntilMillis = cluster.kernel().now() + millis;
  }
}
