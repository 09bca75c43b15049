package dev.torc.cluster.recovery;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.storage.AcceptorAnswer;
import dev.torc.cluster.storage.ScanPoint;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.Trees;
import dev.torc.cluster.storage.Wholeness;
import dev.torc.cluster.upkeep.Pace;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Neighbouring slots with the same replicas, which are made whole together. First they get their records or their
 * acceptor state back, and then this node's store marks them as whole. Each request waits for the answer to the one
 * before, then for a pause of the same length, and then for the shared {@link Pace}.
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
  private final Ballots ballots;
  private final Trees trees;
  private final Pace pace;
  private final PageSize pageSize;
  /** The epoch by which the sources were chosen. */
  private final long epoch;
  private final Ended ended;
  private Consumer<TaskContext> next;
  private long askedMillis;
  private long restUntilMillis;
  private int waiting;
  private boolean isCounted;
  private boolean isLost;
  private boolean isSynced;
  private long records;

  Stretch(CatchUpConfig config, SlotRange range, Wholeness wholeness, Sources sources, Ballots ballots, Trees trees,
      Pace pace, PageSize pageSize, long epoch, Ended ended) {
    this.config = config;
    this.range = range;
    this.wholeness = wholeness;
    this.sources = sources;
    this.ballots = ballots;
    this.trees = trees;
    this.pace = pace;
    this.pageSize = pageSize;
    this.epoch = epoch;
    this.ended = ended;
  }

  void begin(TaskContext context) {
    if (wholeness.isCatchingUp()) {
      bringRecords(context);
    } else {
      new Restoring(this, ballots).begin(context);
    }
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

  boolean isCatchingUp() { return wholeness.isCatchingUp(); }

  Sources sources() {
    return sources;
  }

  /** How the keys are compared. Empty if they have different N, because then each N has its own tree. */
  Optional<TreeStep.Scope> scope(TaskContext context) {
    var counts = trees.inUse();
    return counts.size() == 1
        ? Optional.of(
            new TreeStep.Scope(context.self(), context.ring().digest(), trees.partition(), counts.getFirst()))
        : Optional.empty();
  }

  CatchUpConfig config() {
    return config;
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
      pace.onAsked();
    }
    context.ask(node, step, config.timeoutMillis(), (answer, later) -> {
      isLost |= answer instanceof StoreAnswer.Failed failed && failed.cause() != StoreAnswer.Cause.DISK;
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
  void syncs() {
    isSynced = sources.needed() == Sources.Needed.HALF_OF_OWNERS;
  }

  private void onAllAnswered(long now) {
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

  /** The slots have everything, so the store marks them as whole. */
  void complete(TaskContext context) {
    var refused = new boolean[1];
    syncs();
    for (int slot = range.from(); slot <= range.to(); slot++) {
      ask(context.self(), new SlotStep.Complete(slot, wholeness.since(), !wholeness.isCatchingUp()), context,
          answer -> refused[0] |= !(answer instanceof AcceptorAnswer.Accepted));
    }
    then(later -> ended.on(this, !refused[0], later));
  }
}
