package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One page of a scan. A single replica may lack a write that the others acknowledged, so its keys are not enough. A
 * quorum of each key's replicas lists them ({@link ScanQuorums}). The page is their union, up to the point that all of
 * them have reached. So it may have a key whose deletion one of them lacks. At {@code STRONG} it has none: a key that
 * only some of them list goes to a {@link DisputedKeysCoordination}.
 *
 * <p>
 * Slots with the same replicas form a group and are listed together, in slot order. If the page is still short, the
 * next group follows. The number of groups is limited, so a scan of an empty cluster takes few calls and each call ends
 * soon. A late replica is replaced by another. At the timeout, the page contains the groups that are complete.
 *
 * <p>
 * A page ends at a place that has a cursor ({@link ScanPoint#atCursor}). The next page returns the keys after it. Keys
 * that share one cursor all come in one page, because the next page would begin with the same keys.
 */
public final class ScanCoordination extends Coordination {
  private static final int MOST_GROUPS = 16;
  /** No budget counts the pattern of a step. So a longer one is not sent. */
  private static final int MAX_PATTERN_BYTES = 1 << 10;

  private final Request.Scan scan;
  private final boolean withHidden;
  private final TreeSet<Key> found = new TreeSet<>();
  private final List<Key> disputed = new ArrayList<>();
  private ScanPoint from;
  private ScanPoint groupEnd = ScanPoint.END;
  private ScanPoint reached;
  private List<Integer> counts;
  /** The ring that has chosen the replicas of the group. A move may end while their answers are on the way. */
  private Ring chosenBy;
  private ScanQuorums answers;
  private List<SlotRange> group = List.of();
  /** The keys of the group, each with the number of replicas that have listed it. */
  private final TreeMap<Key, Integer> page = new TreeMap<>();

  private int groups;
  private long lateAtMillis;

  public ScanCoordination(Request.Scan scan, ReplyTarget target) {
    this(scan, false, target);
  }

  /** @param withHidden as in {@link StoreStep.Scan} */
  ScanCoordination(Request.Scan scan, boolean withHidden, ReplyTarget target) {
    super(target);
    this.withHidden = withHidden;
    this.scan = scan;
    this.from = scan.from();
  }

  @Override
  public void start(EventContext context) {
    counts = counts == null ? context.requirements().replicaCounts(scan.pattern()) : counts;
    choosesAgain(context);
    chosenBy = context.ring();
    group = nextGroup(chosenBy);
    if (group.isEmpty()) {
      from = ScanPoint.END;
      conclude(context);
      return;
    }
    groups++;
    answers = new ScanQuorums(replicaSets(chosenBy), scan.level(), context);
    page.clear();
    reached = groupEnd;
    var refusal = answers.unreachable();
    if (refusal.isPresent()) {
      finish(refusal.get(), context);
      return;
    }
    askNext(false, context);
    awaitAnswers(context);
  }

  private void awaitAnswers(EventContext context) {
    long lateAfter = hedgeMillis(answers.asked(), 0, context);
    lateAtMillis = context.now().steadyMillis() + lateAfter;
    context.wakeAfter(this, lateAfter);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (!(answer instanceof StoreAnswer.Page listed)) {
      onFailure(replica, Failure.LOST, context);
      return;
    }
    answers.onAnswer(replica);
    var next = listed.next().isEnd() ? groupEnd : listed.next();
    reached = next.compareTo(reached) < 0 ? next : reached;
    listed.keys().stream().filter(key -> holds(replica, key, context)).forEach(key -> page.merge(key, 1, Integer::sum));
    if (answers.isReached()) {
      onPage(context);
    }
  }

  /** A replica for a greater N may have a copy that a move has left behind. */
  private boolean holds(NodeId replica, Key key, EventContext context) {
    return counts.size() == 1
        || chosenBy.preferenceList(key.slot(), context.requirements().replicas(key)).contains(replica);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    answers.onFailure(replica);
    if (answers.isPossible()) {
      askNext(false, context);
    } else if (isPage()) {
      conclude(context);
    } else {
      finish(answers.tooFewAnswers(""), context);
    }
  }

  /** The group begins again among the new owners. */
  @Override
  public void onMoved(NodeId replica, EventContext context) {
    context.dropCalls(this);
    start(context);
  }

  /** The call may belong to a group that is complete. */
  @Override
  public void onWake(EventContext context) {
    if (context.now().steadyMillis() >= lateAtMillis) {
      lateAtMillis = Long.MAX_VALUE;
      askNext(true, context);
      if (answers.hasUnasked()) {
        awaitAnswers(context);
      }
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    if (isPage()) {
      conclude(context);
      return;
    }
    if (!allowForStarvation(List.copyOf(answers.replicas()), context)) {
      finish(answers.tooFewAnswers(within(context)), context);
    }
  }

  private void onPage(EventContext context) {
    for (var key : page.sequencedKeySet().stream().takeWhile(reached::isBehind).toList()) {
      found.add(key);
      if (isStrong() && page.get(key) < answers.answered().stream().filter(it -> holds(it, key, context)).count()) {
        disputed.add(key);
      }
    }
    from = reached;
    context.dropCalls(this);
    if (!from.isEnd() && (!isPage() || found.size() < scan.limit() && groups < MOST_GROUPS)) {
      start(context);
    } else {
      conclude(context);
    }
  }

  /** A read cannot tell whether a key has hidden values or siblings. */
  private boolean isStrong() {
    return Level.STRONG.equals(scan.level()) && !withHidden && scan.database() != StoreStep.SIBLINGS;
  }

  /** Whether the next page would begin after the start of this one. */
  private boolean isPage() {
    return from.atCursor().compareTo(scan.from()) > 0;
  }

  private Collection<PreferenceList> replicaSets(Ring ring) {
    if (counts.size() == 1) {
      return List.of(ring.preferenceList(group.getFirst().from(), counts.getFirst()).owned());
    }
    var sets = new LinkedHashMap<Set<NodeId>, PreferenceList>();
    for (var range : group) {
      for (int slot = range.from(); slot <= range.to(); slot = ring.endOfRun(slot)) {
        for (int count : counts) {
          var owners = ring.preferenceList(slot, count).owned();
          sets.putIfAbsent(new TreeSet<>(owners.nodes()), owners);
        }
      }
    }
    return sets.values();
  }

  /** The next ranges whose slots have the same replicas for the greatest N, in slot order. */
  private List<SlotRange> nextGroup(Ring ring) {
    var ranges = new ArrayList<SlotRange>();
    int leader = -1;
    for (var range : scan.ranges()) {
      int first = Math.max(range.from(), from.slot());
      for (int slot = first; slot <= range.to(); slot = ring.endOfRun(slot)) {
        leader = leader < 0 ? slot : leader;
        if (!haveSameReplicas(leader, slot, ring)) {
          extend(ranges, first, slot - 1);
          groupEnd = new ScanPoint(slot, 0);
          return ranges;
        }
      }
      extend(ranges, first, range.to());
    }
    groupEnd = ScanPoint.END;
    return ranges;
  }

  private boolean haveSameReplicas(int slot, int other, Ring ring) {
    int count = counts.getFirst() == 0 && counts.getLast() < ring.replicas() ? 0 : counts.getLast();
    var some = ring.preferenceList(slot, count).owned().nodes();
    var others = ring.preferenceList(other, count).owned().nodes();
    return some.size() == others.size() && some.containsAll(others);
  }

  private static void extend(List<SlotRange> ranges, int first, int last) {
    if (first <= last) {
      new SlotRange(first, last).appendTo(ranges);
    }
  }

  private void askNext(boolean isLate, EventContext context) {
    var pattern = scan.pattern()
        .filter(it -> !it.matchesAll() && it.pattern().size() <= MAX_PATTERN_BYTES);
    var step = new StoreStep.Scan(scan.database(), group, from, scan.limit(), withHidden, pattern);
    answers.next(isLate).forEach(node -> context.ask(this, node, step));
  }

  private void conclude(EventContext context) {
    var next = from.atCursor();
    var listed = new Outcome.Listed(found.stream().takeWhile(next::isBehind).toList(), next);
    var toRead = disputed.stream().takeWhile(next::isBehind).toList();
    if (toRead.isEmpty()) {
      finish(listed, context);
    } else {
      context.end(this);
      context.open(new DisputedKeysCoordination(listed, toRead, target()));
    }
  }
}
