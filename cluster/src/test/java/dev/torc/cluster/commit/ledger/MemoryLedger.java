package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A ledger with its rows and records in memory, and a clock that the test sets. */
final class MemoryLedger implements LedgerStore {
  static final long SKEW_MILLIS = 500;
  static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final Ring RING = Ring
      .of(NODES.stream().map(id -> new RingMember(id, NODES.indexOf(id), 1, "", "")).toList(), 3);

  final MemoryReplicaStore records = new MemoryReplicaStore(new HybridClock(0, SKEW_MILLIS), new SplittableRandom(1));
  final KeyLocks locks = new KeyLocks(new TreeMap<>(), new TreeMap<>());
  long nowMillis = 1_000_000;
  boolean holdsVotes;
  long roomBytes = Long.MAX_VALUE;
  long keptBytes;
  Wholeness wholeness = Wholeness.WHOLE;
  /** A slot that is whole in any case. */
  int wholeSlot = -1;
  private final Map<Bytes, Bytes> rows = new TreeMap<>();
  private Map<Bytes, Bytes> synced = new TreeMap<>();
  long budgetBytes = Long.MAX_VALUE;
  boolean isConfirmed = true;
  boolean isStalled;
  boolean isNearlyFull;
  boolean holdsTasks;
  boolean refusesRows;
  int writes;
  private long closedMillis;
  private final List<RecordTask> begun = new ArrayList<>();
  private final Queue<RecordTask.Done> done = new ArrayDeque<>();
  private Ledger<BatchStep> ledger = new Ledger<>(this, locks, SKEW_MILLIS);

  /** All answers that one call with the steps causes, also those to steps that have waited. */
  List<StoreAnswer> answers(BatchStep... steps) {
    var answered = ledger.perform(Stream.of(steps).map(step -> new Ledger.Asked<>(step, step)).toList(), now());
    if (answered.stream().anyMatch(Ledger.Answered::needsSync)) {
      synced = new TreeMap<>(rows);
    }
    return answered.stream().map(Ledger.Answered::answer).toList();
  }

  StoreAnswer ask(BatchStep step) {
    return answers(step).getFirst();
  }

  /** Only the rows stay that an answer has synced. */
  void losePower() {
    rows.clear();
    rows.putAll(synced);
    restart();
  }

  /** All written rows stay. */
  void restart() {
    ledger = new Ledger<>(this, locks, SKEW_MILLIS);
    ledger.close(closedMillis);
    rows.forEach((name, value) -> ledger.load(name, value, now()));
  }

  long close(long millis) {
    closedMillis = ledger.close(millis);
    return closedMillis;
  }

  List<Long> halfMerged() {
    return ledger.halfMerged();
  }

  int rows() {
    return rows.size();
  }

  boolean hasEntries() {
    return ledger.hasEntries();
  }

  Moment now() {
    return new Moment(nowMillis, nowMillis, isConfirmed);
  }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps) {
    return isStalled
        ? Collections.nCopies(steps.size(), new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "stalled"))
        : records.perform(steps, now());
  }

  @Override
  public void begin(List<RecordTask> tasks) {
    begun.addAll(tasks);
    if (!holdsTasks) {
      performTasks();
    }
  }

  /** The ledger learns the answers in its next call. */
  void performTasks() {
    begun.forEach(task -> done.add(new RecordTask.Done(task, perform(task.steps()))));
    begun.clear();
  }

  /** The answers that follow when the shards finish all tasks that they hold. */
  List<StoreAnswer> finishTasks() {
    performTasks();
    return answers();
  }

  @Override
  public RecordTask.Done nextDone() {
    return done.poll();
  }

  @Override
  public Optional<StoreAnswer.Failed> write(List<Row> changed) {
    if (refusesRows) {
      return Optional.of(new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "stalled"));
    }
    writes++;
    changed.forEach(row -> rows.compute(row.name(), (name, before) -> row.value().orElse(null)));
    return Optional.empty();
  }

  @Override
  public Optional<Bytes> read(Bytes name) {
    return Optional.ofNullable(rows.get(name));
  }

  @Override
  public Optional<String> refusal(boolean storesValue) {
    return isNearlyFull && storesValue ? Optional.of("nearly full") : Optional.empty();
  }

  @Override
  public Ring ring() {
    return RING;
  }

  @Override
  public long budgetBytes() {
    return budgetBytes;
  }

  @Override
  public NodeId self() {
    return NODES.getFirst();
  }

  @Override
  public Wholeness wholeness(int slot) {
    return slot == wholeSlot ? Wholeness.WHOLE : wholeness;
  }

  @Override
  public Disk disk() {
    return Disk.FIRST;
  }

  @Override
  public boolean isInDoubt() { return false; }

  @Override
  public boolean hasRoom(long bytes) {
    return bytes <= roomBytes;
  }

  @Override
  public void keepRoom(long bytes) {
    keptBytes = bytes;
  }

  @Override
  public boolean holdsVotes() {
    return holdsVotes;
  }
}
