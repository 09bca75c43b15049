package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.runtime.upkeep.AnswerHandler;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Neighbouring slots with the same replicas, which are made whole together. First the sources are fenced, if that is
 * needed. Then the slots get their records, and this node's store marks them as whole. Each phase begins at the first
 * tick after the last answer of the one before.
 *
 * <p>
 * Each way to a whole slot leads through {@link #areEnough}, which also demands the {@link Proof}.
 */
final class RangeCatchUp {
  /** Called once, when the range has ended. */
  interface Ended {
    void on(RangeCatchUp ended, boolean isWhole, TaskContext context);
  }

  private final CatchUpConfig config;
  private final SlotRange range;
  private final Wholeness wholeness;
  private final Sources sources;
  private final Trees trees;
  private final ByteRate rate;
  private final CopyWindow window;
  /** The epoch by which the sources were chosen. */
  private final long epoch;
  private final Ended ended;
  /** Whether the operator has accepted the loss, or the cluster's format lacks the means for that. */
  private boolean isProofWaived;
  /** The sources that have said in any answer that they may have lost synced writes. */
  private final TreeSet<NodeId> lostSynced = new TreeSet<>();
  /** The sources that have said in any answer that they may lack writes. */
  private final TreeSet<NodeId> catchingUp = new TreeSet<>();
  /** The disk of this node, if it has still to acquire the slots. */
  private Optional<Disk> acquiringDisk = Optional.empty();
  /** Null if the slots need no fence. */
  private Fencing fencing;
  private boolean withPromises;
  private Consumer<TaskContext> next;
  /** The latest one; null before the first. */
  private Download download;
  private int waiting;
  private boolean hasRecords;
  private boolean isDropped;
  private long rowBytes;
  private long records;

  RangeCatchUp(CatchUpConfig config, SlotRange range, Wholeness wholeness, Sources sources, Trees trees,
      ByteRate rate, CopyWindow window, long epoch, Ended ended) {
    this.config = config;
    this.range = range;
    this.wholeness = wholeness;
    this.sources = sources;
    this.trees = trees;
    this.rate = rate;
    this.window = window;
    this.epoch = epoch;
    this.ended = ended;
  }

  /** A new disk acquires the slots before they count as whole. It acquires none that this node does not hold. */
  void acquireFor(Disk own) {
    boolean isAcquired = own.acquired().containsAll(List.of(range));
    acquiringDisk = isAcquired || sources.groups().isEmpty() ? Optional.empty() : Optional.of(own);
  }

  /** @param stampMillis of the fence; empty if this node has all its votes and outcomes for the slots */
  void begin(OptionalLong stampMillis, boolean isLossAccepted, TaskContext context) {
    isProofWaived = isLossAccepted;
    withPromises = stampMillis.isPresent();
    // A slot that this node does not hold has no sources.
    if (stampMillis.isEmpty() || sources.groups().isEmpty()) {
      new Copying(this, trees).begin(context);
      return;
    }
    var begun = new Fencing(stampMillis.getAsLong());
    begun.begin(this, context, later -> {
      fencing = begun;
      if (areEnough(source -> true, source -> false, later)) {
        new Copying(this, trees).begin(later);
      } else {
        fail(later);
      }
    });
  }

  void onTick(TaskContext context) {
    if (download != null) {
      download.onTick(context);
    }
    if (next != null && waiting == 0 && !hasPendingPages()) {
      var doing = next;
      next = null;
      doing.accept(context);
    }
  }

  /** Whether its first request for a page is still to come, or pages wait for the window. */
  boolean isAhead() {
    return (download == null && !hasRecords) || hasPendingPages();
  }

  private boolean hasPendingPages() {
    return download != null && download.hasPending();
  }

  SlotRange range() {
    return range;
  }

  /** Ends the work if one of the slots has other owners by now. */
  void onRing(Ring ring) {
    isDropped = ring.epoch() == Topology.FIRST_EPOCH
        || IntStream.rangeClosed(range.from(), range.to()).anyMatch(slot -> ring.since(slot) > epoch);
  }

  boolean isDropped() { return isDropped; }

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

  /**
   * Whether a copied record is stored. A page has the keys of each N, so this node or the source may be no replica of
   * one. In the first epoch nothing releases such a copy, and it outlives the tombstone of its key. Later, reaping
   * waits for its release only if this node is a keeper of the key, or has got it in a move.
   */
  boolean keeps(Key key, NodeId source, TaskContext context) {
    boolean isReleasing = epoch > Topology.FIRST_EPOCH;
    if (trees.inUse().size() == 1 || (isReleasing && sources.needed() == Sources.Needed.HALF_OF_OWNERS)) {
      return true;
    }
    int count = trees.replicasOf(key);
    var replicas = context.ring().preferenceList(key.slot(), count);
    return isReleasing
        ? replicas.contains(context.self()) || context.ring().isKeeper(context.self(), key.slot(), count)
        : replicas.contains(context.self()) && replicas.contains(source);
  }

  boolean hasLostSynced() {
    return wholeness.lacksPromises();
  }

  boolean wasAway() {
    return wholeness.wasAway();
  }

  long timeoutMillis() {
    return config.timeoutMillis();
  }

  /** How many records were copied. */
  long records() {
    return records;
  }

  void onCopied(int some) {
    records += some;
  }

  /** The size of the outcomes that wait for their adoption. */
  long rowBytes() {
    return rowBytes;
  }

  void onRow(int bytes) {
    rowBytes += bytes;
    onBytes(bytes);
  }

  void onBytes(long bytes) {
    rate.onBytes(bytes);
  }

  long lostPages(NodeId source) {
    return window.lostPages(source);
  }

  Optional<CopyWindow.Permit> reserve(NodeId source, TaskContext context) {
    return window.reserve(source, rate, context);
  }

  /** {@link #then} says what follows when it has ended. */
  void run(Download begun, TaskContext context) {
    download = begun;
    begun.onTick(context);
  }

  /** Sends a request. {@link #then} says what follows when all answers are here. */
  void ask(NodeId node, StoreStep step, TaskContext context, Consumer<StoreAnswer> handler) {
    send(node, step, context, (answer, later) -> handler.accept(answer));
  }

  /** As {@link #ask}, with a handler that may send further requests. */
  void send(NodeId node, StoreStep step, TaskContext context, AnswerHandler handler) {
    waiting++;
    context.ask(node, step, config.timeoutMillis(), (answer, later) -> {
      waiting--;
      if (answer.hasLostSynced()) {
        lostSynced.add(node);
      }
      if (answer instanceof StoreAnswer.CatchingUp) {
        catchingUp.add(node);
      }
      handler.on(answer, later);
    });
  }

  /** Runs {@code after} when all requests are answered. */
  void then(Consumer<TaskContext> after) {
    next = after;
  }

  /** As {@link #then}, but the attempt fails unless the condition holds by then. */
  void thenIf(Predicate<TaskContext> condition, Consumer<TaskContext> after) {
    then(later -> {
      if (condition.test(later)) {
        after.accept(later);
      } else {
        fail(later);
      }
    });
  }

  void fail(TaskContext context) {
    ended.on(this, false, context);
  }

  /**
   * The store has all records of these sources. If they are enough, the ledger gets the outcomes, and then the store
   * marks the slots as whole.
   */
  void onCovered(Predicate<NodeId> isCovered, TaskContext context) {
    hasRecords = true;
    if (areEnough(isCovered, catchingUp::contains, context)) {
      acquiringDisk.ifPresentOrElse(own -> new SlotAcquisition(this).begin(own, context, this::adopt),
          () -> adopt(context));
    } else {
      fail(context);
    }
  }

  private void adopt(TaskContext context) {
    if (fencing == null) {
      mark(context);
      return;
    }
    var isAdopted = new boolean[1];
    ask(context.self(), fencing.adoption(range), context, answer -> isAdopted[0] = isConfirmed(answer));
    thenIf(later -> isAdopted[0], this::mark);
  }

  private void mark(TaskContext context) {
    var refused = new boolean[1];
    for (int slot = range.from(); slot <= range.to(); slot++) {
      ask(context.self(), new SlotStep.Complete(slot, wholeness.since(), withPromises), context,
          answer -> refused[0] |= !isConfirmed(answer));
    }
    then(later -> ended.on(this, !refused[0], later));
  }

  static boolean isConfirmed(StoreAnswer answer) {
    return answer instanceof StoreAnswer.Confirmed confirmed && confirmed.holds();
  }
}
