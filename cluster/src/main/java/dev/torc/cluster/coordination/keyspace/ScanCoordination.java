package dev.torc.cluster.coordination.keyspace;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Quorum;
import dev.torc.cluster.coordination.operation.Quorum.Verdict;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * One page of a scan. A single replica may lack a write that the others acknowledged, so its keys are not enough. A
 * quorum of replicas lists its keys. The page is their union, up to the point that all of them have reached.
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

  private final Request.Scan scan;
  private final TreeSet<Key> found = new TreeSet<>();
  private ScanPoint from;
  private ScanPoint groupEnd = ScanPoint.END;
  private ScanPoint reached;
  private ReplicaOrder order;
  private Quorum answers;
  private List<SlotRange> group = List.of();
  private List<Key> page = new ArrayList<>();
  private int asked;
  private int groups;
  private long lateAtMillis;

  public ScanCoordination(Request.Scan scan, ReplyTarget target) {
    super(target);
    this.scan = scan;
    this.from = scan.from();
  }

  @Override
  public void start(EventContext context) {
    group = nextGroup(context);
    if (group.isEmpty()) {
      from = ScanPoint.END;
      conclude(context);
      return;
    }
    groups++;
    order = ReplicaOrder.of(context.ring().preferenceList(group.getFirst().from()).owned(), context);
    answers = new Quorum(Level.QUORUM.required(order.size()), order.size());
    page = new ArrayList<>();
    reached = groupEnd;
    asked = 0;
    if (order.live() < answers.required()) {
      finish(Refusals.readLevel(Level.QUORUM, answers.required(), order.live(), order.size()), context);
      return;
    }
    while (asked < answers.required()) {
      askNext(context);
    }
    long lateAfter = context.config().speculateAfterMillis();
    lateAtMillis = context.now().steadyMillis() + lateAfter;
    context.wakeAfter(this, lateAfter);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (!(answer instanceof StoreAnswer.Page listed)) {
      onFailure(replica, Failure.LOST, context);
      return;
    }
    answers.onSuccess(order.indexOf(replica));
    var next = listed.next().isEnd() ? groupEnd : listed.next();
    reached = next.compareTo(reached) < 0 ? next : reached;
    page.addAll(listed.keys());
    if (answers.verdict() == Verdict.REACHED) {
      onPage(context);
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    answers.onFailure(order.indexOf(replica));
    if (answers.verdict() == Verdict.IMPOSSIBLE) {
      finish(Refusals.readAnswers(Level.QUORUM, answers.required(), answers.successes(), ""), context);
    } else if (answers.verdict() == Verdict.PENDING) {
      askNext(context);
    }
  }

  /** The call may belong to a group that is complete. */
  @Override
  public void onWake(EventContext context) {
    if (context.now().steadyMillis() >= lateAtMillis) {
      lateAtMillis = Long.MAX_VALUE;
      askNext(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    if (isPage()) {
      conclude(context);
      return;
    }
    finish(Refusals.readAnswers(Level.QUORUM, answers.required(), answers.successes(), within(context)), context);
  }

  private void onPage(EventContext context) {
    for (var key : page) {
      if (reached.isBehind(key)) {
        found.add(key);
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

  /** Whether the next page would begin after the start of this one. */
  private boolean isPage() {
    return from.atCursor().compareTo(scan.from()) > 0;
  }

  /** The next ranges whose slots have the same replicas, in slot order. */
  @SuppressWarnings("ReferenceEquality")
  private List<SlotRange> nextGroup(EventContext context) {
    var ranges = new ArrayList<SlotRange>();
    PreferenceList last = null;
    for (var range : scan.ranges()) {
      int first = Math.max(range.from(), from.slot());
      for (int slot = first; slot <= range.to(); slot++) {
        var list = context.ring().preferenceList(slot);
        // Neighbours with the same nodes in the same order share their list.
        if (list != last && last != null && !areSame(list.owned().nodes(), last.owned().nodes())) {
          extend(ranges, first, slot - 1);
          groupEnd = new ScanPoint(slot, 0);
          return ranges;
        }
        last = list;
      }
      extend(ranges, first, range.to());
    }
    groupEnd = ScanPoint.END;
    return ranges;
  }

  private static boolean areSame(List<NodeId> some, List<NodeId> others) {
    return some.size() == others.size() && some.containsAll(others);
  }

  private static void extend(List<SlotRange> ranges, int first, int last) {
    if (first <= last) {
      boolean joins = !ranges.isEmpty() && ranges.getLast().to() == first - 1;
      ranges.add(new SlotRange(joins ? ranges.removeLast().from() : first, last));
    }
  }

  private void askNext(EventContext context) {
    if (asked < order.live()) {
      context.ask(this, order.at(asked++), new StoreStep.Scan(scan.database(), group, from, scan.limit()));
    }
  }

  private void conclude(EventContext context) {
    var next = from.atCursor();
    finish(new Outcome.Listed(found.stream().takeWhile(next::isBehind).toList(), next), context);
  }
}
