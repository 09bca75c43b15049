package dev.torc.cluster.recovery;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.disk.Disk;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.Trees;
import dev.torc.cluster.storage.slot.Wholeness;
import dev.torc.cluster.upkeep.Pace;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Neighbouring slots with the same replicas, which are made whole together. First the sources are fenced, if that is
 * needed. Then the slots get their records, and this node's store marks them as whole. Each request waits for the
 * answer to the one before, then for a pause of the same length, and then for the shared {@link Pace}.
 *
 * <p>
 * Each way to a whole slot leads through {@link #areEnough}, which also demands the {@link Proof}.
 */
final class Stretch {
  private static final long LONGEST_REST_MILLIS = 1_000;
  /** Approximate bytes for each node of a tree that is sent. */
  private static final int SHOWN_BYTES = 12;

  /** Called once, when the stretch has ended. */
  interface Ended {
    void on(Stretch stretch, boolean isWhole, TaskContext context);
  }

  private final CatchUpConfig config;
  private final SlotRange range;
  private final Wholeness wholeness;
  private final Sources sources;
  private final Trees trees;
  private final Pace pace;
  private final PageSize pageSize;
  /** The epoch by which the sources were chosen. */
  private final long epoch;
  private final Ended ended;
  /** Whether the operator has accepted the loss, or the cluster's format lacks the means for that. */
  private boolean isProofWaived;
  /** The sources that have said in any answer that they may have lost synced writes. */
  private final TreeSet<NodeId> lostSynced = new TreeSet<>();
  /** The disk of this node, if it has still to claim the slots. */
  private Optional<Disk> claimant = Optional.empty();
  /** Null if the slots need no fence. */
  private Fencing fencing;
  private boolean withPromises;
  private Consumer<TaskContext> next;
  private long askedMillis;
  private long restUntilMillis;
  private int waiting;
  private boolean isCounted;
  private boolean isLost;
  private boolean isSynced;
  /** Whether the open requests have no place in the window of the pace. */
  private boolean isBesidePace;
  private long records;

  Stretch(CatchUpConfig config, SlotRange range, Wholeness wholeness, Sources sources, Trees trees,
      Pace pace, PageSize pageSize, long epoch, Ended ended) {
    this.config = config;
    this.range = range;
    this.wholeness = wholeness;
    this.sources = sources;
    this.trees = trees;
    this.pace = pace;
    this.pageSize = pageSize;
    this.epoch = epoch;
    this.ended = ended;
  }

  /** A new disk claims the slots before they count as whole. Slots that this node does not hold need no claim. */
  void claimFor(Disk own) {
    boolean isClaimed = own.claimed().containsAll(List.of(range));
    claimant = isClaimed || sources.groups().isEmpty() ? Optional.empty() : Optional.of(own);
  }

  /** @param stampMillis of the fence; empty if this node has all its votes and outcomes for the slots */
  void begin(OptionalLong stampMillis, boolean isLossAccepted, TaskContext context) {
    isProofWaived = isLossAccepted || context.format() <= Format.FOURTH;
    withPromises = stampMillis.isPresent();
    // A slot that this node does not hold has no sources.
    if (stampMillis.isEmpty() || sources.groups().isEmpty()) {
      bringRecords(context);
      return;
    }
    var begun = new Fencing(stampMillis.getAsLong());
    begun.begin(this, context, later -> {
      fencing = begun;
      if (areEnough(source -> true, source -> false, later)) {
        bringRecords(later);
      } else {
        fail(later);
      }
    });
  }

  /** Compares trees first, if this node holds any record of the slots. If it holds none, all is copied. */
  private void bringRecords(TaskContext context) {
    var scope = scope(context);
    if (scope.isPresent() && areTreesTrue()) {
      var held = SlotSums.held(range, scope.get().replicas(), trees);
      if (!held.areNone()) {
        new Comparing(this, scope.get(), held).begin(context);
        return;
      }
    }
    new Copying(this, List.of(range)).begin(context);
  }

  /** A replica that was only away has lost no record, so its trees are valid even if they were saved before. */
  private boolean areTreesTrue() {
    return wholeness.wasAway() && trees.isComplete()
        || IntStream.rangeClosed(range.from(), range.to()).allMatch(trees::isRead);
  }

  void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (next != null && waiting == 0 && now >= restUntilMillis && (isCounted ? pace.isCalm(now) : pace.mayAsk(now))) {
      var doing = next;
      next = null;
      doing.accept(context);
    }
  }

  SlotRange range() {
    return range;
  }

  /** Whether one of the slots has other owners by now. */
  boolean isOutdated(Ring ring) {
    return ring.epoch() == Topology.FIRST_EPOCH
        || IntStream.rangeClosed(range.from(), range.to()).anyMatch(slot -> ring.since(slot) > epoch);
  }

  /** The replicas whose records count. */
  List<NodeId> sources() {
    return sources.all().stream().filter(source -> fencing == null || fencing.isFenced(source)).toList();
  }

  /** As {@link Sources#areEnough}, among the sources that are fenced, and only with proof. */
  boolean areEnough(Predicate<NodeId> hasAnswered, Predicate<NodeId> isCatchingUp, TaskContext context) {
    var counts = fencing == null ? hasAnswered : hasAnswered.and(fencing::isFenced);
    Predicate<NodeId> lacksRows = source -> fencing != null && fencing.mayLackRows(source);
    Predicate<NodeId> hasKept = node -> node.equals(context.self())
        ? !wholeness.lacksPromises()
        : counts.test(node) && !lacksRows.test(node) && !lostSynced.contains(node);
    return sources.areEnough(counts, isCatchingUp.or(lacksRows))
        && (isProofWaived || sources.proofs().stream().allMatch(proof -> proof.isGivenBy(hasKept)));
  }

  boolean hasLostSynced() {
    return wholeness.lacksPromises();
  }

  /** How the keys are compared. Empty if they have different N, because then each N has its own tree. */
  Optional<TreeStep.Scope> scope(TaskContext context) {
    var counts = trees.inUse();
    return counts.size() == 1
        ? Optional.of(
            new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), counts.getFirst()))
        : Optional.empty();
  }

  /** How many records were copied. */
  long records() {
    return records;
  }

  void tookIn(int some) {
    records += some;
  }

  /**
   * Asks for records. The pace counts the size of a usual page at once, and the difference when the page has come.
   * Otherwise all stretches would ask at the same moment, and requests would wait for all these pages.
   */
  void askForPage(NodeId node, SlotRange slots, ScanPoint from, TaskContext context, Heard heard) {
    long expected = pageSize.usuallyCounted();
    pace.onBytes(expected);
    int bytes = pageSize.bytes(pace.bytesPerSecond(context.now().steadyMillis()));
    ask(node, new SlotStep.Records(slots, from, bytes), context, answer -> {
      pace.onBytes((answer.content() instanceof SlotAnswer.Records page ? pageSize.onPage(page) : 0) - expected);
      if (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.LOST) {
        pageSize.onLost(bytes);
      }
      heard.on(answer);
    });
  }

  void onBytes(long bytes) {
    pace.onBytes(bytes);
  }

  /** Sends the hashes to another replica, which answers with those that differ. */
  void compare(NodeId node, TreeStep.Scope scope, SlotSums sums, TaskContext context, Heard heard) {
    var shown = sums.shown();
    onBytes((long) SHOWN_BYTES * shown.size());
    ask(node, new TreeStep.Compare(scope, SlotSet.NONE, shown), context, heard);
  }

  /** Handles one answer. */
  interface Heard {
    void on(StoreAnswer answer);
  }

  /** Sends a request. {@link #then} says what follows when all answers are here. */
  void ask(NodeId node, StoreStep step, TaskContext context, Heard heard) {
    if (waiting++ == 0) {
      askedMillis = context.now().steadyMillis();
      isLost = false;
      if (!isBesidePace) {
        pace.onAsked();
      }
    }
    context.ask(node, step, config.timeoutMillis(), (answer, later) -> {
      isLost |= answer instanceof StoreAnswer.Failed failed && failed.cause() != StoreAnswer.Cause.DISK;
      if (answer.hasLostSynced()) {
        lostSynced.add(node);
      }
      heard.on(answer);
      if (--waiting == 0) {
        onAllAnswered(later.now().steadyMillis());
      }
    });
  }

  /**
   * The next requests wait for the disk. While a slot is moving, each request of a client needs more replicas. So the
   * move does not slow down for the time of a disk.
   */
  private void syncs() {
    isSynced = sources.needed() == Sources.Needed.HALF_OF_OWNERS;
  }

  /** The time of the next requests does not tell how busy the stores are. */
  void waitsForLocks() {
    isBesidePace = true;
  }

  private void onAllAnswered(long now) {
    if (isBesidePace) {
      isBesidePace = false;
      return;
    }
    if (isSynced && !isLost) {
      isSynced = false;
      pace.onSynced(now);
      return;
    }
    isSynced = false;
    pace.onAnswered(now - askedMillis, isLost, now);
    restUntilMillis = now + Math.min(LONGEST_REST_MILLIS, now - askedMillis);
  }

  /** Runs {@code after} when all requests are answered and the pause is over. */
  void then(Consumer<TaskContext> after) {
    next = after;
    isCounted = false;
  }

  /** The same for a step whose bytes the pace has counted already. */
  void thenStore(Consumer<TaskContext> after) {
    next = after;
    isCounted = true;
  }

  void fail(TaskContext context) {
    ended.on(this, false, context);
  }

  /** The slots have their records. The ledger gets the outcomes, and then the store marks the slots as whole. */
  void complete(TaskContext context) {
    claimant.ifPresentOrElse(own -> new Claiming(this).begin(own, context, this::adopt), () -> adopt(context));
  }

  private void adopt(TaskContext context) {
    if (fencing == null) {
      mark(context);
      return;
    }
    var isAdopted = new boolean[1];
    waitsForLocks();
    ask(context.self(), fencing.adoption(range), context, answer -> isAdopted[0] = isConfirmed(answer));
    then(later -> {
      if (isAdopted[0]) {
        mark(later);
      } else {
        fail(later);
      }
    });
  }

  private void mark(TaskContext context) {
    var refused = new boolean[1];
    syncs();
    for (int slot = range.from(); slot <= range.to(); slot++) {
      ask(context.self(), new SlotStep.Complete(slot, wholeness.since(), withPromises), context,
          answer -> refused[0] |= !isConfirmed(answer));
    }
    then(later -> ended.on(this, !refused[0], later));
  }

  private static boolean isConfirmed(StoreAnswer answer) {
    return answer instanceof StoreAnswer.Confirmed confirmed && confirmed.holds();
  }
}
