package dev.torc.cluster.sim;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimTopology;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The end of a run: all faults end, and the cluster must recover without loss. Each wait ends early if the cluster has
 * no work left that could change what is checked next.
 */
public final class QuietEnd {
  /** The keys that only this end uses have one slot. */
  static final List<Key> KEYS = List.of(Key.of(Bytes.of("{q}a")), Key.of(Bytes.of("{q}b")));
  /** Within this time, all slots have their wanted owners, and nodes that left have joined again. */
  private static final long MOVE_MILLIS = 60_000;
  private static final long SETTLE_MILLIS = 35_000;
  /**
   * Within this time after all faults end, every request must succeed. A replica that is catching up may wait one
   * second for an answer that was lost, and another one before it tries again. It also goes from slot to slot.
   */
  private static final long RECOVERY_MILLIS = 5_000;
  private static final long BOUND_MILLIS = 1_500;

  /** Within this time after all faults end, replicas must hold the same records without any request. */
  private static final long CONVERGENCE_MILLIS = 20_000;
  private static final long COMPARISON_MILLIS = 3_000;

  private final SimCluster cluster;
  private final List<Key> keys;
  private final List<Key> others;
  private final List<SlotRange> ranges;

  /**
   * @param keys that clients use again
   * @param others that no client uses, so only anti-entropy repairs them
   * @param ranges that are scanned
   */
  public QuietEnd(SimCluster cluster, List<Key> keys, List<Key> others, List<SlotRange> ranges) {
    this.cluster = cluster;
    this.keys = keys;
    this.others = others;
    this.ranges = ranges;
    cluster.oracle().leaveOut(KEYS);
  }

  public void run() {
    boolean hasCompared = cluster.compares();
    cluster.compare();
    heal();
    long healedAt = cluster.kernel().now();
    pass(RECOVERY_MILLIS);
    if (hasCompared) {
      await(CONVERGENCE_MILLIS - RECOVERY_MILLIS, () -> isAtRest() && areEqual(keys) && areEqual(others));
      checkNothingIsOpen();
      checkConverged(keys);
      checkConverged(others);
      checkTrees();
      // The next requests overwrite the deleted keys, so these can only be reaped now.
      await(healedAt + CONVERGENCE_MILLIS + RECOVERY_MILLIS - cluster.kernel().now(),
          () -> cluster.nodes().stream().allMatch(this::isClean));
    }
    cluster.becomeWell();
    for (var key : keys) {
      cluster.nodes().forEach(node -> useAll(node, key));
    }
    cluster.nodes().forEach(this::useSeveral);
    await(SETTLE_MILLIS, () -> isAtRest() && areEqual(others) && cluster.nodes().stream().allMatch(this::isClean));
    checkNothingIsOpen();
    cluster.nodes().forEach(this::checkLedgerIsEmpty);
    checkConverged(others);
    checkTrees();
    for (var key : keys) {
      cluster.nodes().forEach(node -> readAll(node, key));
    }
    cluster.clients().oracle().atTheEnd();
    cluster.nodes().forEach(this::checkHoldsNothingForOthers);
    keys.forEach(this::checkReplicasAgree);
    for (var key : keys) {
      cluster.nodes().forEach(node -> write(node, key, Level.ALL));
    }
    await(BOUND_MILLIS, this::isAtRest);
    checkNothingIsOpen();
  }

  void heal() {
    cluster.kernel().trace(() -> "HEAL");
    cluster.network().heal();
    for (var node : cluster.nodes()) {
      node.setClock(0);
      node.disk().fail(false);
      node.resume();
      node.revive();
    }
    pass(cluster.isSettled() ? 0 : SimTopology.CHANGE_MILLIS);
    for (int i = 0; i < MOVE_MILLIS / 100 && !cluster.isSettled(); i++) {
      if (i == MOVE_MILLIS / 200) {
        recover();
      }
      pass(100);
    }
    cluster.violations().check(cluster.isSettled(), Invariant.RECOVERS, () -> "slots still move: " + cluster.ring());
  }

  /** An operator suspects that the council is lost, and asks any node to decide alone. */
  private void recover() {
    cluster.nodes().stream().filter(node -> node.isUp() && node.isMember()).findFirst()
        .ifPresent(node -> node.topology().recover());
  }

  /** Uses the key at each kind of level. */
  private void useAll(SimNode node, Key key) {
    ask(node, Asked.read(key, Level.QUORUM), -1, Outcome.Found.class);
    write(node, key, Level.ANY);
    write(node, key, Level.ALL);
    ask(node, Asked.read(key, Level.STRONG), -1, Outcome.Found.class);
    write(node, key, Level.STRONG);
    write(node, key, Level.SLOPPY);
    ask(node, Asked.read(key, Level.ONE), -1, Outcome.Found.class);
    ask(node, Asked.read(key, Level.SLOPPY), -1, Outcome.Found.class);
  }

  /** Sends ordered commands on several keys, a scan and a count. */
  private void useSeveral(SimNode node) {
    ask(node, SimPrograms.request("MSETNX {q}a q {q}b q", "RENAME {q}a {q}b", "DEL {q}b"), -1, Outcome.Executed.class);
    ask(node, new Request.Scan(0, ranges, ScanPoint.START, 100,
        Optional.empty(), Level.QUORUM), -1, Outcome.Listed.class);
    ask(node, new Request.CountAll(0, SlotRange.ALL), -1, Outcome.Counted.class);
  }

  private void readAll(SimNode node, Key key) {
    ask(node, Asked.read(key, Level.ALL), -1, Outcome.Found.class);
  }

  private void write(SimNode node, Key key, Level level) {
    long number = cluster.clients().nextWrite();
    var content = Content.of(WriteNumbers.value(number, 0));
    ask(node, Asked.write(key, content, level), number, Outcome.Written.class);
  }

  private void ask(SimNode node, Request request, long write, Class<? extends Outcome> expected) {
    cluster.clients().ask(node.index(), request, write, false, outcome -> cluster.violations()
        .check(expected.isInstance(outcome), Invariant.RECOVERS, () -> request + ": " + outcome));
    cluster.clients().awaitAnswers(BOUND_MILLIS);
  }

  private void await(long maxMillis, BooleanSupplier isDone) {
    cluster.kernel().await(maxMillis, 100, isDone);
  }

  /** Whether no message, request, hint, copy or batch is left that could change a record. */
  private boolean isAtRest() {
    return !cluster.network().hasLateMessages() && cluster.clients().areAnswered()
        && cluster.nodes().stream().allMatch(node -> node.isUp() && hasRecovered(node)
            && node.coordinators().stream().allMatch(coordinator -> coordinator.open() == 0));
  }

  static boolean hasRecovered(SimNode node) {
    var store = node.disk().store();
    return store.hints().all().isEmpty() && !store.isCatchingUp() && !node.disk().ledger().hasLocks();
  }

  private boolean areEqual(List<Key> some) {
    return some.stream().allMatch(key -> records(key).size() == 1);
  }

  /** Whether the node has forgotten its batches, and has reaped the deletions of the time with faults. */
  private boolean isClean(SimNode node) {
    return !node.disk().ledger().hasEntries() && (cluster.config().farJumps() || node.disk().store().records()
        .entrySet().stream().noneMatch(it -> !KEYS.contains(it.getKey()) && ReapStep.isLeftover(it.getValue())));
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }

  private void checkReplicasAgree(Key key) {
    var records = records(key);
    cluster.violations().check(records.size() == 1, Invariant.REPLICAS_AGREE, () -> records.toString());
  }

  private void checkLedgerIsEmpty(SimNode node) {
    var ledger = node.disk().ledger();
    cluster.violations().check(!node.isUp() || !ledger.hasEntries(), Invariant.NO_LOCK_STAYS,
        () -> "node " + node.index() + " has " + (ledger.hasLocks() ? "a lock" : "an entry"));
  }

  private void checkHoldsNothingForOthers(SimNode node) {
    var hints = node.disk().store().hints().all();
    cluster.violations().check(hints.isEmpty(), Invariant.HINTS_DRAIN, () -> "node " + node.index() + " has " + hints);
  }

  private List<StoredRecord> records(Key key) {
    return cluster.ring().preferenceList(key.slot()).owned().nodes().stream()
        .map(node -> cluster.node(cluster.indexOf(node)).disk().store().records().getOrDefault(key, StoredRecord.EMPTY))
        .map(record -> record.collapseExpired(Long.MAX_VALUE)).distinct().toList();
  }

  private static boolean isBusy(SimNode node) {
    return openCalls(node) + node.disk().queued() > 0;
  }

  /** No client has read these keys since the faults ended, so anti-entropy must have repaired them. */
  private void checkConverged(List<Key> unread) {
    for (var key : unread) {
      var records = records(key);
      cluster.violations().check(records.size() == 1, Invariant.REPLICAS_CONVERGE, () -> key.bytes() + ": " + records);
    }
  }

  private void checkTrees() {
    for (var node : cluster.nodes()) {
      var trees = node.disk().store().trees();
      var kept = trees.toString();
      trees.rebuild(node.disk().store().records());
      cluster.violations().check(kept.equals(trees.toString()), Invariant.TREES_ARE_OF_THE_RECORDS,
          () -> "node " + node.index() + " has " + kept + ", but its records give " + trees);
    }
  }

  /**
   * Anti-entropy never ends, but each single comparison does. Between distant nodes the periodic requests overlap, so
   * the network is short while this waits for a moment without any. Among many nodes, some message or disk is always
   * delayed. So the second half of the wait has no long delays either.
   */
  private void checkNothingIsOpen() {
    cluster.network().ignoreDistances(true);
    for (int i = 0; i < COMPARISON_MILLIS && cluster.nodes().stream().anyMatch(QuietEnd::isBusy); i++) {
      ignoreTail(i >= COMPARISON_MILLIS / 2);
      pass(1);
    }
    ignoreTail(false);
    cluster.network().ignoreDistances(false);
    cluster.clients().checkAllAnswered();
    for (var node : cluster.nodes()) {
      int operations = node.coordinators().stream().mapToInt(Coordinator::open).sum();
      int calls = openCalls(node);
      cluster.violations().check(operations == 0 && calls == 0 && node.disk().queued() == 0,
          Invariant.NOTHING_STAYS_OPEN,
          () -> "node " + node.index() + " has " + operations + " operations and " + calls + " calls open");
    }
  }

  private void ignoreTail(boolean ignores) {
    cluster.network().ignoreTail(ignores);
    cluster.nodes().forEach(node -> node.disk().ignoreTail(ignores));
  }

  private static int openCalls(SimNode node) {
    return node.coordinators().stream().mapToInt(Coordinator::openCalls).sum() + node.upkeep().open();
  }
}
