package dev.torc.cluster.sim.history;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.kernel.Violations;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Observes each step of each store and records the true histories: what each write had seen, and what each replica has
 * seen. After each step, the record of the replica must match its history.
 */
public final class CausalOracle {
  private final int nodes;
  private final SimKernel kernel;
  private final Violations violations;
  private final TreeMap<Key, KeyHistory> histories = new TreeMap<>();
  private final TreeMap<Long, Dot> applied = new TreeMap<>();
  private final TreeMap<Dot, Long> appliedAt = new TreeMap<>();

  /** Keys with a judge of their own. */
  private final TreeSet<Key> leftOut = new TreeSet<>();
  private final TreeSet<Dot> unusedDots = new TreeSet<>();
  private final TreeSet<Long> lentActors = new TreeSet<>();

  /** What the clients' writes supersede, by their numbers. */
  private final TreeMap<Long, Causality> causalities = new TreeMap<>();
  private boolean rests;

  public CausalOracle(int nodes, SimKernel kernel, Violations violations) {
    this.nodes = nodes;
    this.kernel = kernel;
    this.violations = violations;
  }

  /** The run has a judge of its own, so this oracle records nothing from now on. */
  public void rest() {
    rests = true;
  }

  /** These keys have a judge of their own, so this oracle records nothing of them and of their elements. */
  public void leaveOut(List<Key> keys) {
    leftOut.addAll(keys);
    keys.forEach(this::of);
  }

  public boolean follows(Key key) {
    return !rests && !key.isElement() && !leftOut.contains(key);
  }

  /** Whether it follows any key. */
  public boolean followsAny() {
    return !rests;
  }

  public KeyHistory of(Key key) {
    return histories.computeIfAbsent(key, unknown -> new KeyHistory(nodes));
  }

  public boolean isApplied(long write) {
    return applied.containsKey(write);
  }

  /** Whether a store created the dot at this time or later. */
  public boolean isAppliedSince(Dot dot, long millis) {
    return appliedAt.getOrDefault(dot, -1L) >= millis;
  }

  /** The dot of the write, or null if the write was not applied. */
  public Dot dotOf(long write) {
    return applied.get(write);
  }

  /**
   * A batch is committed. Its writes have seen everything that its record covers. If it keeps the dots of values, it
   * has only changed their expiry.
   */
  void onCommitted(Key key, StoredRecord writes) {
    if (!follows(key) || writes.isEmpty()) {
      return;
    }
    var history = of(key);
    var past = history.covered(writes.version());
    var written = writes.siblings().stream().filter(it -> !history.has(it.dot())).toList();
    var first = written.isEmpty()
        ? new Dot(Dot.BATCHES, writes.version().hlcOf(Dot.BATCHES))
        : written.getFirst().dot();
    past.stream().forEach(i -> violations.check(history.dot(i).hlc() < first.hlc(), Invariant.DOTS_FOLLOW_THEIR_PAST,
        () -> first + " after " + history.dot(i)));
    violations.check(history.followsAllBatches(past), Invariant.DOTS_FOLLOW_THEIR_PAST,
        () -> first + " is below an earlier batch");
    if (written.isEmpty()) {
      history.addExpiry(first, past, writes.siblings());
    }
    for (var sibling : written) {
      history.addStrong(sibling, past);
      onApplied(WriteNumbers.of(sibling.content()), sibling.dot());
    }
  }

  public void onStep(int node, StoreStep.OnKey step, StoreAnswer answer, StoredRecord now) {
    if (!follows(step.key())) {
      return;
    }
    var history = of(step.key());
    switch (step) {
      case StoreStep.Put put -> {
        if (answer instanceof StoreAnswer.Stored stored) {
          onPut(node, put, stored.dot(), history);
        }
      }
      case LendStep lend -> {
        if (answer instanceof StoreAnswer.Lent it) {
          onLent(node, it.dot(), history);
        }
      }
      case LoanStep loan -> {
        if (answer.content() instanceof StoreAnswer.LentActor it) {
          lentActors.add(it.actor());
          lentActors.add(FarWrites.actor(it.actor()));
        }
      }
      case StoreStep.Merge merge -> {
        if (answer instanceof StoreAnswer.Merged) {
          history.seen(node).or(history.covered(merge.incoming().version()));
        }
      }
      case StoreStep.Commit commit -> {
        if (answer instanceof StoreAnswer.Merged) {
          history.seen(node).or(history.covered(commit.incoming().version()));
        }
      }
      case StoreStep.Fetch fetch -> {
      }
      case StoreStep.Confirm confirm -> {
      }
    }
    history.check("node " + node + " at " + step.key().bytes(), now, history.seen(node), violations);
  }

  /** The write with this dot has seen what the replica has, and all earlier dots that it has lent. */
  private void onLent(int node, Dot dot, KeyHistory history) {
    var past = (BitSet) history.seen(node).clone();
    past.or(history.covered(VersionVector.of(dot)));
    violations.check(past.stream().allMatch(i -> history.dot(i).hlc() < dot.hlc()), Invariant.DOTS_FOLLOW_THEIR_PAST,
        () -> dot + " is lent by node " + node);
    history.addBorrowed(dot, past);
    unusedDots.add(dot);
  }

  public void onRequested(long write, Causality causality) {
    causalities.put(write, causality);
  }

  /** A write with a lent dot or actor is applied when its coordinator sends it. */
  public void onSent(StoreStep step) {
    if (step instanceof StoreStep.Merge merge) {
      onSent(merge.key(), merge.incoming());
    } else if (step instanceof HintStep.Keep keep) {
      onSent(keep.key(), keep.incoming());
    }
  }

  private void onSent(Key key, StoredRecord record) {
    for (var sibling : record.siblings()) {
      var dot = sibling.dot();
      if (unusedDots.remove(dot)) {
        onApplied(WriteNumbers.of(sibling.content()), dot);
      } else if (follows(key) && !of(key).has(dot) && (lentActors.contains(dot.actor()) || isFresh(sibling, key))) {
        onBorrowed(sibling, record, of(key));
      }
    }
  }

  /** Whether a client's write has an actor that its coordinator has drawn for one loan. */
  private boolean isFresh(Sibling written, Key key) {
    long actor = written.dot().actor();
    return actor != Dot.BATCHES && causalities.containsKey(WriteNumbers.of(written.content()))
        && of(key).covered(VersionVector.of(new Dot(actor, Long.MAX_VALUE))).isEmpty() && lentActors.add(actor);
  }

  /** A write with a context has seen only that. So a sibling that its dot covers by mistake is found to be lost. */
  private void onBorrowed(Sibling written, StoredRecord record, KeyHistory history) {
    long write = WriteNumbers.of(written.content());
    var causality = causalities.getOrDefault(write, Causality.BLIND);
    var held = history.covered(record.version());
    var past = causality.latestOnly() ? held : causality.context().map(history::covered).orElse(held);
    past.or(history.covered(causality.seen()));
    violations.check(held.stream().allMatch(i -> history.dot(i).hlc() < written.dot().hlc()),
        Invariant.DOTS_FOLLOW_THEIR_PAST, () -> written.dot() + " has a borrowed actor");
    history.addBorrowed(written.dot(), past);
    onApplied(write, written.dot());
  }

  private void onPut(int node, StoreStep.Put put, Dot dot, KeyHistory history) {
    var seen = history.seen(node);
    var past = put.causality().context().map(history::covered).orElseGet(() -> (BitSet) seen.clone());
    if (put.causality().latestOnly()) {
      past.or(seen);
    }
    past.or(history.covered(put.causality().seen()));
    seen.or(past);
    boolean follows = history.number(dot) < 0;
    for (int i = seen.nextSetBit(0); i >= 0; i = seen.nextSetBit(i + 1)) {
      follows &= history.dot(i).hlc() < dot.hlc();
    }
    violations.check(follows, Invariant.DOTS_FOLLOW_THEIR_PAST, () -> dot + " at node " + node);
    seen.set(history.add(dot, past));
    onApplied(WriteNumbers.of(put.content()), dot);
  }

  /**
   * A replica removes a deletion. This is allowed only if all replicas held the same deletion before. A replica may
   * also hold a newer record that covers the deletion and was written after the replicas were asked.
   *
   * @param held the records of all replicas now
   */
  public void onReaped(Key key, StoredRecord before, List<StoredRecord> held, long wallMillis) {
    if (!follows(key)) {
      return;
    }
    boolean same = held.stream()
        .allMatch(record -> record.isEmpty() || record.equals(before) || wasWrittenSince(record, before, wallMillis));
    boolean deleted = before.siblings().stream()
        .noneMatch(sibling -> sibling.content().isLive(wallMillis));
    violations.check(same && deleted, Invariant.REAPED_IS_DELETED_EVERYWHERE,
        () -> key.bytes() + " was " + before + ", others " + held);
    if (same && deleted) {
      of(key).onReaped(before);
    }
  }

  /**
   * Whether the record was written while the deletion was being removed. Its dots are younger than the longest time
   * that a removal takes. It also covers the deletion, unless its replica had removed that before the write.
   */
  private static boolean wasWrittenSince(StoredRecord record, StoredRecord before, long wallMillis) {
    long burialMillis = 3 * SimConfig.COORDINATOR.timeoutMillis() + 2 * SimConfig.SKEW_MILLIS;
    boolean isYoung = true;
    boolean isNew = true;
    for (int i = 0; i < record.version().size(); i++) {
      var dot = new Dot(record.version().actorAt(i), record.version().hlcAt(i));
      boolean isOld = before.version().covers(dot);
      isYoung &= isOld || Hlc.millis(dot.hlc()) >= wallMillis - burialMillis;
      isNew &= !isOld;
    }
    return isYoung
        && (isNew || record.version().covers(before.version()) && !before.version().covers(record.version()));
  }

  /**
   * A hint changed. If a fallback coordinates a write, it is no replica of the key. Its write supersedes the content of
   * all hints for the key.
   */
  public void onHint(HintStep.OnKey step, StoreAnswer answer, StoredRecord before, StoredRecord after) {
    if (!follows(step.key())) {
      return;
    }
    var history = of(step.key());

    if (step instanceof HintStep.PutKept kept && answer instanceof StoreAnswer.Stored stored) {
      var put = kept.put();
      var all = history.covered(stored.record().version());
      var past = put.causality().context().map(history::covered).orElse(all);
      past.or(put.causality().latestOnly() ? all : history.covered(put.causality().seen()));
      violations.check(history.number(stored.dot()) < 0, Invariant.DOTS_FOLLOW_THEIR_PAST,
          () -> stored.dot().toString());
      history.add(stored.dot(), past);
      onApplied(WriteNumbers.of(put.content()), stored.dot());
    }
    var seen = history.covered(after.version());
    if (!after.isEmpty()) {
      history.check("a hint of " + step.key().bytes(), after, seen, violations);
    }
  }

  /**
   * A node lost the last changes of a hint in a power cut.
   *
   * @param left the hint on its disk
   */
  public void onHintRolledBack(int node, Key key, StoredRecord held, StoredRecord left, boolean byRights) {
    if (!follows(key)) {
      return;
    }
    var history = of(key);
    if (byRights) {
      history.losses().lostHint(node, history.covered(held.version()));
    } else {
      history.vanish(KeyHistory.without(history.covered(held.version()), history.covered(left.version())));
    }
  }

  public void onHintSynced(Key key, StoredRecord held) {
    if (!follows(key)) {
      return;
    }
    of(key).onDisk(of(key).covered(held.version()));
  }

  /**
   * A node deletes a hint. If the hint was delivered, its owner must have it on disk. If it was handed over, one of the
   * replicas must.
   *
   * @param node the node that held the hint
   * @param receivers the owner, or all holders if the owner is none any more
   * @param holders the nodes that are or were replicas of the key
   */
  public void onHintDropped(int node, List<Integer> receivers, List<Integer> holders, HintStep.Drop drop,
      StoredRecord held) {
    if (!follows(drop.key())) {
      return;
    }
    var history = of(drop.key());
    var covered = history.covered(held.version());
    switch (drop.why()) {
      case DELIVERED -> checkHas(receivers, covered, history, held);
      case HANDED_OVER -> {
        checkHas(holders, covered, history, held);
        long copies = holders.stream().filter(it -> KeyHistory.isWithin(covered, history.everOnDisk(it))).count();
        history.losses().handedOver(node, copies == 1 ? covered : new BitSet());
      }
    }
  }

  private void checkHas(List<Integer> nodes, BitSet covered, KeyHistory history, StoredRecord held) {
    boolean has = nodes.stream().anyMatch(node -> KeyHistory.isWithin(covered, history.everOnDisk(node)));
    violations.check(has, Invariant.HINTS_REACH_THEIR_OWNER,
        () -> held + " was deleted, but is on no disk of " + nodes);
  }

  private void onApplied(long write, Dot dot) {
    violations.check(write < 0 || !applied.containsKey(write), Invariant.APPLIED_ONCE,
        () -> "write " + write + " as " + applied.get(write) + " and as " + dot);
    applied.put(write, dot);
    appliedAt.put(dot, kernel.now());
  }

  /**
   * A node drops a record that it does not own any more. All owners must have it on disk, because it may be the only
   * copy of a write.
   */
  public void onReleased(int node, Key key, StoredRecord record, List<Integer> owners) {
    if (!follows(key)) {
      return;
    }
    var history = of(key);
    var covered = KeyHistory.without(history.covered(record.version()), history.reaped());
    violations.check(owners.stream().allMatch(owner -> KeyHistory.isWithin(covered, history.everOnDisk(owner))),
        Invariant.HINTS_REACH_THEIR_OWNER, () -> "node " + node + " dropped " + record + ", which is not on " + owners);
    history.wiped(node).or(history.onDisk(node));
    history.seen(node).clear();
  }

  /**
   * A node leaves with this record. A batch may have ended there after the node had handed the key over. The next
   * owners have decided that batch too, so they need no copy, and no loss is allowed.
   */
  public void onLeftWith(int node, Key key, StoredRecord record) {
    if (follows(key) && record.siblings().stream().allMatch(sibling -> sibling.dot().actor() == Dot.BATCHES)) {
      of(key).wiped(node).or(of(key).onDisk(node));
      of(key).seen(node).clear();
      of(key).onDisk(node).clear();
    }
  }

  /**
   * The version vector became shorter. It may cover writes that were lost, but none that any node still holds.
   *
   * @param held the siblings that any node holds, also as a hint
   */
  public void onSettled(int node, Key key, StoredRecord after, Set<Dot> held) {
    if (!follows(key)) {
      return;
    }
    var history = of(key);
    history.vanish(KeyHistory.without(history.covered(after.version()), history.seen(node)), held);
    history.check("node " + node, after, history.seen(node), violations);
  }

  /** The disk was synced, so everything that the node held of the key is on disk. */
  public void onSynced(int node, Key key, BitSet seen) {
    if (!follows(key)) {
      return;
    }
    var disk = of(key).onDisk(node);
    disk.clear();
    disk.or(seen);

    of(key).onDisk(disk);
    of(key).losses().onDisk(node, disk, kernel.now());
  }

  public BitSet seen(int node, Key key) {
    return (BitSet) of(key).seen(node).clone();
  }

  /** The writes that a node's records contain at one time, for each key. */
  public record Copy(TreeMap<Key, BitSet> seen) {
    public static final Copy EMPTY = new Copy(new TreeMap<>());
  }

  public Copy copy(int node) {
    var seen = new TreeMap<Key, BitSet>();
    histories.forEach((key, history) -> seen.put(key, (BitSet) history.onDisk(node).clone()));
    return new Copy(seen);
  }

  /** The node has another disk with the content of {@code copy}. The loss of everything else is allowed. */
  public void onDiskLost(int node, Copy copy) {
    if (rests) {
      return;
    }
    histories.forEach((key, history) -> {
      var held = (BitSet) copy.seen.getOrDefault(key, new BitSet()).clone();
      history.losses().lost(node, KeyHistory.without(history.seen(node), held));
      history.wiped(node).or(KeyHistory.without(history.onDisk(node), held));
      history.seen(node).clear();
      history.seen(node).or(held);
      history.onDisk(node).clear();
      history.onDisk(node).or(held);
    });
  }

  /** The slots in which a key was ever written. */
  public TreeSet<Integer> slots() {
    var slots = new TreeSet<Integer>();
    histories.keySet().forEach(key -> slots.add(key.slot()));
    return slots;
  }

  /** The node's record of the key went back to the state on its disk. */
  public void onRolledBack(int node, Key key, boolean byRights) {
    if (!follows(key)) {
      return;
    }
    var history = of(key);
    var lost = KeyHistory.without(history.seen(node), history.onDisk(node));
    if (byRights) {
      history.losses().lost(node, lost);
    } else {
      history.vanish(lost);
    }
    history.seen(node).clear();
    history.seen(node).or(history.onDisk(node));
  }
}
