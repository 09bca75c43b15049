package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Counts the keys of a database, with each write that was acknowledged before the count began. Each majority has a
 * replica that holds such a write once its locks have ended. So a count is right if a majority holds the same records.
 *
 * <ol>
 * <li><b>Compare.</b> In a <em>round</em>, all live replicas send a count and hashes for each slot range. A range is
 * done when a majority has equal hashes. On a quiet cluster one round is enough, also beside a replica that lags.
 * <li><b>Narrow.</b> The other ranges are split and compared again, down to single slots. A difference that a write in
 * flight has caused is usually gone in the next round.
 * <li><b>Scan.</b> The keys of the slots that still differ are listed. Slots that keep changing at a majority are not
 * listed if they have many keys. The result is then an estimate.
 * </ol>
 */
public final class StrongCountCoordination extends Coordination {
  /** The greatest size of a range in each round. */
  private static final List<Integer> ROUND_SLOTS = List.of(256, 16, 1, 1, 1);
  private static final int PAGE = 1_000;

  private final Request.CountAll count;
  /** Each N in use. */
  private List<Integer> replicas;
  private long keys;
  private int round;
  /** The ranges that are not in {@link #keys}, ascending. */
  private List<RangeCounts> open;

  /** The ranges of each replica whose answer to this round is due. */
  private final Map<NodeId, List<RangeCounts>> awaited = new TreeMap<>();
  private ScanQuorums answers;
  private int unagreed;
  /** Null unless a replica of this round is still building its counts or trees. */
  private StoreAnswer.Failed counting;
  private long wakeAtMillis = Long.MAX_VALUE;

  /** Null until the last round has ended. */
  private Request.Scan scan;

  public StrongCountCoordination(Request.CountAll count, ReplyTarget target) {
    super(target);
    this.count = count;
  }

  @Override
  public void start(EventContext context) {
    replicas = context.requirements().replicaCounts(Optional.empty());
    open = placed(count.ranges(), context);
    beginRound(context);
  }

  /** Ranges whose slots have the same owners. */
  private List<RangeCounts> placed(List<SlotRange> ranges, EventContext context) {
    choosesAgain(context);
    var ring = context.ring();
    var sorted = new LinkedHashMap<List<PreferenceList>, List<PreferenceList>>();
    var placed = new ArrayList<RangeCounts>();
    for (var range : ranges) {
      for (int slot = range.from(), end; slot <= range.to(); slot = end) {
        end = Math.min(ring.endOfRun(slot), range.to() + 1);
        int first = slot;
        var owners = sorted.computeIfAbsent(replicas.stream().map(n -> ring.preferenceList(first, n).owned()).toList(),
            lists -> lists.stream().map(it -> new PreferenceList(it.nodes().stream().sorted().toList())).toList());
        boolean joins = slot > range.from() && placed.getLast().owners().equals(owners);
        placed.add(new RangeCounts(new SlotRange(joins ? placed.removeLast().range().from() : slot, end - 1), owners));
      }
    }
    return placed;
  }

  // Steps 1 and 2: compare and narrow.

  private void beginRound(EventContext context) {
    context.dropCalls(this);
    wakeAtMillis = Long.MAX_VALUE;
    counting = null;
    open.forEach(it -> keys += it.agreed().orElse(0));
    open = open.stream().filter(it -> it.agreed().isEmpty()).toList();
    if (open.isEmpty() || round == ROUND_SLOTS.size()) {
      scanRest(context);
      return;
    }
    open = open.stream().flatMap(it -> it.split(ROUND_SLOTS.get(round))).toList();
    unagreed = open.size();
    var lists = new LinkedHashSet<PreferenceList>();
    open.forEach(it -> lists.addAll(it.owners()));
    answers = new ScanQuorums(lists, Level.QUORUM, context);
    answers.unreachable().ifPresentOrElse(refusal -> finish(refusal, context), () -> askAll(context));
  }

  private void askAll(EventContext context) {
    awaited.clear();
    for (var range : open) {
      range.owners().stream().flatMap(it -> it.nodes().stream()).distinct().filter(context::isLive)
          .forEach(node -> awaited.computeIfAbsent(node, any -> new ArrayList<>()).add(range));
    }
    awaited.forEach((node, ranges) -> context.ask(this, node,
        new CountWithHashes(count.database(), replicas, ranges.stream().map(RangeCounts::range).toList())));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (!(answer instanceof StoreAnswer.Counts(var parts)) || parts.size() != awaited.get(replica).size()) {
      counting = answer instanceof StoreAnswer.Failed it && it.cause() == StoreAnswer.Cause.COUNTING ? it : counting;
      onFailure(replica, Failure.LOST, context);
      return;
    }
    var ranges = awaited.remove(replica);
    for (int i = 0; i < ranges.size(); i++) {
      boolean wasOpen = ranges.get(i).agreed().isEmpty();
      ranges.get(i).onAnswer(replica, parts.get(i));
      unagreed -= wasOpen && ranges.get(i).agreed().isPresent() ? 1 : 0;
    }
    answers.onAnswer(replica);
    goOn(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    awaited.remove(replica);
    answers.onFailure(replica);
    goOn(context);
  }

  /** If a majority differs, a further replica may agree with one of them. That saves a round, or the scan. */
  private void goOn(EventContext context) {
    if (unagreed == 0 || (awaited.isEmpty() && answers.isReached())) {
      nextRound(context);
    } else if (answers.isReached()) {
      wakeOnce(round == ROUND_SLOTS.size() - 1
          ? hedgeMillis(awaited.keySet(), 0, context)
          : context.config().speculateAfterMillis(), context);
    } else if (!answers.isPossible() && counting == null) {
      finish(answers.tooFewAnswers(""), context);
    } else if (!answers.isPossible()) {
      wakeOnce(context.config().speculateAfterMillis(), context);
    }
  }

  private void wakeOnce(long millis, EventContext context) {
    if (wakeAtMillis == Long.MAX_VALUE) {
      wakeAtMillis = context.now().steadyMillis() + millis;
      context.wakeAfter(this, millis);
    }
  }

  /** The call may belong to an earlier round. */
  @Override
  public void onWake(EventContext context) {
    if (context.now().steadyMillis() < wakeAtMillis) {
      return;
    }
    if (answers.isReached()) {
      nextRound(context);
    } else if (leftMillis(context) > context.config().timeoutMillis() / 2) {
      beginRound(context);
    } else {
      finish(Refusals.of(counting), context);
    }
  }

  /** Each round has a timeout of its own. */
  private void nextRound(EventContext context) {
    round++;
    var config = context.config();
    allowUpTo(timeoutMillis(config) + config.timeoutMillis() - leftMillis(context), config);
    beginRound(context);
  }

  /** The round begins again among the new owners. */
  @Override
  public void onMoved(NodeId replica, EventContext context) {
    open = placed(slots(open), context);
    beginRound(context);
  }

  /** The pages of the scan have timeouts of their own. */
  @Override
  public void onTimeout(EventContext context) {
    if (scan != null) {
      return;
    }
    if (answers.isReached()) {
      nextRound(context);
    } else if (!allowForStarvation(List.copyOf(answers.replicas()), context)) {
      finish(answers.tooFewAnswers(within(context)), context);
    }
  }

  // Step 3: scan.

  private void scanRest(EventContext context) {
    long changing = open.stream().mapToLong(it -> it.estimate().orElse(0)).sum();
    if (changing > PAGE) {
      keys += changing;
      open = open.stream().filter(it -> it.estimate().isEmpty()).toList();
    }
    scan = new Request.Scan(count.database(), slots(open), open.isEmpty() ? ScanPoint.END : ScanPoint.START, PAGE,
        Optional.empty(), Level.STRONG);
    nextPage(context);
  }

  private void nextPage(EventContext context) {
    if (scan.from().isEnd()) {
      finish(new Outcome.Counted(keys), context);
    } else {
      context.open(scan, new ReplyTarget.Part(this));
    }
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Listed page) {
      keys += page.keys().size();
      scan = scan.from(page.next());
      nextPage(context);
    } else {
      finish(outcome, context);
    }
  }

  private static List<SlotRange> slots(List<RangeCounts> ranges) {
    var slots = new ArrayList<SlotRange>();
    ranges.forEach(it -> it.range().appendTo(slots));
    return slots;
  }
}
