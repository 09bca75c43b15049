package dev.torc.cluster.recovery;

import dev.torc.cluster.paxos.AcceptorState;
import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.paxos.Epoch;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.AcceptorAnswer;
import dev.torc.cluster.storage.AcceptorStep;
import dev.torc.cluster.storage.ScanPoint;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.SlotStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Restores the acceptor state of a replica that has lost its promises. A proposer may still count on a promise or an
 * acceptance of this replica.
 *
 * <p>
 * First a majority of the other replicas, and this replica, agree to take part in no round up to a new ballot
 * ({@link SlotStep.Raise}). After that no majority can accept anything below it. Then the others send what they have
 * accepted so far. For each key, the latest of it may have been chosen with the help of this replica. So this replica
 * accepts it as in a round of its own ({@link AcceptorStep.Restore}).
 *
 * <p>
 * If any of them has promised a higher ballot already, all start again with a ballot above that.
 */
final class Restoring {
  private static final int MOST_ATTEMPTS = 5;
  /** The work to raise the floor of a slot and sync it, expressed in bytes of a listing. */
  private static final int RAISED_BYTES = 512;

  private final Stretch stretch;
  private final Ballots ballots;
  private final TreeSet<NodeId> raised = new TreeSet<>();
  private final TreeSet<NodeId> catchingUp = new TreeSet<>();
  private Ballot ballot = Ballot.NONE;
  private Ballot obstacle = Ballot.NONE;
  private ScanPoint from;
  private int attempts;
  private boolean isStored = true;

  Restoring(Stretch stretch, Ballots ballots) {
    this.stretch = stretch;
    this.ballots = ballots;
    this.from = new ScanPoint(stretch.range().from(), 0);
  }

  void begin(TaskContext context) {
    attempts++;
    raised.clear();
    raised.add(context.self());
    stretch.sources().all().stream().filter(context::isLive).forEach(raised::add);
    nextOwners(context).stream().filter(context::isLive).forEach(raised::add);
    ballot = ballots.next(obstacle, context.now(), context.random());
    stretch.syncs();
    stretch.onBytes((long) RAISED_BYTES * stretch.range().size());
    for (var node : List.copyOf(raised)) {
      for (int slot = stretch.range().from(); slot <= stretch.range().to(); slot++) {
        stretch.ask(node, new SlotStep.Raise(slot, context.ring().cluster(), ballot), context,
            answer -> onRaised(node, answer));
      }
    }
    stretch.then(later -> onAllRaised(later));
  }

  /** Empty if the slots are not moving. */
  private List<NodeId> nextOwners(TaskContext context) {
    var list = context.ring().preferenceList(stretch.range().from());
    return list.filtered(list::isNext).nodes();
  }

  /**
   * A round that only the next owners see must be stopped, too. So a majority of them raises its floor, with this node.
   */
  private boolean hasMajorityOfNext(TaskContext context) {
    var next = nextOwners(context);
    return next.isEmpty() || 2 * next.stream().filter(raised::contains).count() > next.size();
  }

  private void onRaised(NodeId node, StoreAnswer answer) {
    if (answer instanceof StoreAnswer.CatchingUp) {
      catchingUp.add(node);
    }
    if (answer.content() instanceof AcceptorAnswer.Nacked nacked) {
      obstacle = Ballot.max(obstacle, nacked.floor());
    }
    if (!(answer.content() instanceof AcceptorAnswer.Accepted)) {
      raised.remove(node);
    }
  }

  private void onAllRaised(TaskContext context) {
    boolean hasNext = hasMajorityOfNext(context);
    if (raised.remove(context.self()) && hasNext
        && stretch.sources().areEnough(raised::contains, catchingUp::contains)) {
      raised.retainAll(stretch.sources().all());
      list(context);
    } else if (!obstacle.isBelow(ballot) && attempts < MOST_ATTEMPTS) {
      begin(context);
    } else {
      stretch.fail(context);
    }
  }

  private void list(TaskContext context) {
    var latest = new TreeMap<Key, AcceptorState>();
    var reached = new TreeSet<ScanPoint>(List.of(ScanPoint.END));
    for (var node : List.copyOf(raised)) {
      stretch.ask(node, new SlotStep.Acceptors(stretch.range(), from, stretch.config().pageBytes()), context,
          answer -> onPage(node, answer, latest, reached));
    }
    stretch.then(later -> restore(latest, reached.first(), later));
  }

  /** A replica that lost its state after its floor was raised cannot say what it had accepted. */
  private void onPage(NodeId node, StoreAnswer answer, TreeMap<Key, AcceptorState> latest, TreeSet<ScanPoint> reached) {
    if (answer instanceof StoreAnswer.CatchingUp) {
      catchingUp.add(node);
    }
    if (answer.content() instanceof SlotAnswer.Acceptors page) {
      reached.add(page.next());
      page.states().forEach(it -> latest.merge(it.key(), it.state(), Restoring::later));
    } else {
      raised.remove(node);
    }
  }

  private static AcceptorState later(AcceptorState one, AcceptorState other) {
    return one.accepted().isBelow(other.accepted()) ? other : one;
  }

  /** Keys after the shortest page are not known from all replicas yet. They follow with the next page. */
  private void restore(TreeMap<Key, AcceptorState> latest, ScanPoint reached, TaskContext context) {
    var epoch = new Epoch(context.ring().cluster(), 0);
    latest.forEach((key, state) -> {
      if (reached.isBehind(key)) {
        stretch.ask(context.self(), new AcceptorStep.Restore(key, epoch, ballot, state), context,
            answer -> isStored &= answer instanceof AcceptorAnswer.Accepted);
      }
    });
    stretch.then(later -> onRestored(reached, later));
  }

  private void onRestored(ScanPoint reached, TaskContext context) {
    if (!isStored || !stretch.sources().areEnough(raised::contains, catchingUp::contains)) {
      stretch.fail(context);
    } else if (reached.isEnd()) {
      stretch.complete(context);
    } else {
      from = reached;
      list(context);
    }
  }
}
