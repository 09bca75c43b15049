package dev.torc.cluster.coordination.strong;

import dev.torc.cluster.change.OperationId;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.protocol.command.Level;

/**
 * A strong operation of a client of this node. It gets an id and goes to a replica that carries it out: the first live
 * one that is not slow. Nearly always all nodes choose the same one, so operations on one key seldom collide.
 *
 * <p>
 * The next replica gets the operation under the same id if the first one is lost, late or cut off. A replica is late
 * after one third of the timeout if it is slow. It may be cut off if it does not even answer a {@link ProbeCoordination
 * probe}. The id prevents a second application: if the operation is done already, the next replica returns its result.
 *
 * <p>
 * The first replica may only be slow, and may apply the operation after the client has its answer. So each later
 * replica stores the result, even if the operation changes nothing, and the slow one finds it. From then on the first
 * replica's own answer does not count. An operation that changed nothing there has left no trace, and another replica
 * may still apply it.
 *
 * <p>
 * A script or a transaction may be the reason why the first replica is lost. So the next replica learns that it repeats
 * the program ({@link Coordination#repeatedPrograms}), and gives it too little memory to end a node.
 */
abstract class AttemptsCoordination extends Coordination {
  private static final int PATIENCE_PARTS = 3;
  /** After this part of the timeout, a replica without an answer is asked whether it is there, and then looked at. */
  private static final int PARTS_BEFORE_LOOK = 12;
  /** The number of the part that asks the replica. Attempts have their place in the order. */
  private static final int PROBE = -2;

  private final Key key;
  private final Terms terms;
  private final Proposer proposer;
  private OperationId id;
  private ReplicaOrder order;
  private long startedAt;
  private int tried;
  /** Open attempts, of those that count. */
  private int underWay;
  /** Answers to earlier attempts are ignored. */
  private int firstThatCounts;
  private int wakes;
  /** Earlier calls belong to a timeout that has been extended. */
  private long wakesAt;
  /** When the replica of the latest attempt is looked at. */
  private long looksAt = Long.MAX_VALUE;
  /** Asks that replica whether it is there; null before that. */
  private ProbeCoordination probe;
  /** Whether this node carries out the latest attempt. */
  private boolean isHere;
  private boolean maySucceed;

  AttemptsCoordination(Key key, Terms terms, Proposer proposer, ReplyTarget target) {
    super(target, terms.timeoutMillis());
    this.key = key;
    this.terms = terms;
    this.proposer = proposer;
  }

  /** @param isAgain whether another replica has got the operation and may still apply it */
  abstract Request.ToReplica attempt(OperationId operation, long lowestOpen, boolean isAgain, Terms remaining);

  /** This node carries out the attempt. */
  abstract void openHere(Request.ToReplica attempt, ReplyTarget target, EventContext context);

  /** Whether the attempt at this node has begun. Before that it waits for others at this node. */
  abstract boolean hasBegunHere();

  /** Whether the operation cannot change anything. */
  abstract boolean onlyReads();

  /** Whether a replica that is not slow is late after two thirds of the timeout. */
  abstract boolean isLateAfterAll();

  @Override
  public void start(EventContext context) {
    id = proposer.open();
    order = ReplicaOrder.byPreference(context.ring().preferenceList(key.slot(), terms.replicas()), context);
    startedAt = context.now().steadyMillis();
    wakeAfterPart(context);
    tryNext(null, context);
  }

  private void wakeAfterPart(EventContext context) {
    long part = timeoutMillis(context.config()) / PATIENCE_PARTS;
    wakesAt = context.now().steadyMillis() + part;
    context.wakeAfter(this, part);
  }

  /** The timeout has been extended. */
  final void waitAnew(EventContext context) {
    wakes = 0;
    wakeAfterPart(context);
  }

  @Override
  public void onForwarded(Outcome outcome, EventContext context) {
    onTried(outcome, context);
  }

  @Override
  public void onPart(int number, Outcome outcome, EventContext context) {
    if (number == PROBE) {
      looksAt = Long.MAX_VALUE;
    } else if (number >= firstThatCounts) {
      onTried(outcome, context);
    }
  }

  /** A peer refused the request as late, or sent an answer of the wrong kind. */
  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    onFailure(replica, Failure.LOST, context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    underWay--;
    maySucceed |= failure == Failure.LOST;
    tryNext(null, context);
  }

  @Override
  public void onWake(EventContext context) {
    if (context.now().steadyMillis() >= looksAt) {
      look(context);
    }
    if (context.now().steadyMillis() < wakesAt) {
      return;
    }
    if (++wakes < PATIENCE_PARTS - 1) {
      wakeAfterPart(context);
    }
    onPartPassed(context);
  }

  private void lookLater(EventContext context) {
    long millis = timeoutMillis(context.config()) / PARTS_BEFORE_LOOK;
    looksAt = context.now().steadyMillis() + millis;
    context.wakeAfter(this, millis);
  }

  private void look(EventContext context) {
    lookLater(context);
    if (probe == null) {
      probe = new ProbeCoordination(key, order.at(tried - 1), new ReplyTarget.Part(this, PROBE));
      context.open(probe);
    } else {
      handOnIfLate(context);
    }
  }

  /** One third of the timeout has passed without an answer, or two. */
  void onPartPassed(EventContext context) {
    handOnIfLate(context);
  }

  final void handOnIfLate(EventContext context) {
    boolean isLate = isLateAfterAll() && wakes == PATIENCE_PARTS - 1 || context.isSlow(order.at(tried - 1));
    if (isLate && (!isHere || hasBegunHere()) && tried < order.live() && remainingMillis(context) > 0) {
      handOn(context);
    }
  }

  private void handOn(EventContext context) {
    context.announce(Event.STRONG_HANDED_ON);
    if (!maySucceed) {
      context.dropCalls(this);
      underWay = 0;
      firstThatCounts = tried;
    }
    maySucceed = true;
    tryNext(null, context);
  }

  @Override
  public void onTimeout(EventContext context) {
    conclude(doubtful("no answer" + within(context) + " from the coordinating replica"), context);
  }

  /** Ten percent less than the client's timeout, so that the outcome arrives before it. */
  private Terms remaining(EventContext context) {
    return terms.within(Math.max(1, remainingMillis(context)));
  }

  private long remainingMillis(EventContext context) {
    long timeout = timeoutMillis(context.config());
    return timeout - timeout / 10 - (context.now().steadyMillis() - startedAt);
  }

  /** A refusal that concerns one replica leads to the next one, for example if that replica reaches too few others. */
  private void onTried(Outcome outcome, EventContext context) {
    underWay--;
    if (remainingMillis(context) > 0 && outcome instanceof Outcome.Refused refused
        && refused.reason().isOfOneNode()) {
      tryNext(outcome, context);
    } else {
      conclude(maySucceed && outcome instanceof Outcome.Refused refused
          ? doubtful("no answer from the first replica, and the next one refused: " + refused.detail())
          : outcome, context);
    }
  }

  /** @param refused the last refusal; null if the replica could not be reached */
  private void tryNext(Outcome refused, EventContext context) {
    if (tried == order.live()) {
      if (underWay == 0) {
        onNoReplicaLeft(refused, context);
      }
      return;
    }
    var replica = order.at(tried);
    var attempt = attempt(id, proposer.lowestOpen(), maySucceed && !onlyReads(), remaining(context));
    var target = new ReplyTarget.Part(this, tried);
    tried++;
    underWay++;
    isHere = replica.equals(context.self());
    endProbe(context);
    if (isHere) {
      openHere(attempt, target, context);
    } else {
      context.forward(this, replica, attempt);
      lookLater(context);
    }
  }

  final boolean isHere() { return isHere; }

  private void onNoReplicaLeft(Outcome refused, EventContext context) {
    int required = Level.STRONG.required(order.size());
    conclude(maySucceed
        ? doubtful("no answer from the coordinating replica")
        : refused != null ? refused : Refusals.writeLevel(Level.STRONG, required, order.live(), order.size()), context);
  }

  /** A lost read is refused, because it cannot have changed anything. */
  private Outcome doubtful(String why) {
    return onlyReads()
        ? new Outcome.Refused(Reason.READ_LEVEL, "strong read: " + why)
        : new Outcome.Uncertain(why + "; the change may be applied");
  }

  private void endProbe(EventContext context) {
    looksAt = Long.MAX_VALUE;
    if (probe != null) {
      context.end(probe);
      probe = null;
    }
  }

  private void conclude(Outcome outcome, EventContext context) {
    proposer.close(id);
    endProbe(context);
    if (outcome instanceof Outcome.Refused refused && refused.reason() == Reason.CONTENTION) {
      context.announce(Event.STRONG_CONTENTION);
    }
    context.reply(this, outcome);
    context.end(this);
  }
}
