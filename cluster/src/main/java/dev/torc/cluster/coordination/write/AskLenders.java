package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Quorum;
import dev.torc.cluster.coordination.operation.ReplicaOrder;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.protocol.command.option.Level;
import java.util.List;

/**
 * The first phase of a write that this node's store does not stamp. A forwarded write would be uncertain if its one
 * replica failed, because a second attempt could apply it twice. This write depends on no single replica (Attiya,
 * Bar-Noy and Dolev, 1995):
 *
 * <ol>
 * <li>W replicas say what they hold, and lend the means to stamp a write. They store nothing of it, so others are asked
 * if one fails or is late.
 * <li>The write gets a dot above all that they hold, and goes to all replicas as an ordinary merge.
 * </ol>
 *
 * <p>
 * If the first phase fails, nothing is applied, and {@link BorrowedWrites} decides what follows.
 */
abstract sealed class AskLenders extends Coordination permits BorrowDot, BorrowActor {

  static final Outcome TOO_FEW = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "too few replicas have lent");
  static final Outcome ALL_LENT = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "other nodes have all actors");
  static final Outcome MOVED = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "the slot has other owners");

  final PreferenceList replicas;
  private final Level level;
  private final ReplicaOrder order;
  private final Quorum quorum;
  private int asked;
  /** The places in the order, one bit each. */
  private long failed;
  private boolean isLocked;
  private final long startedAt;
  private final boolean isIncrement;

  AskLenders(Request.Write write, Level level, ReplyTarget target, EventContext context) {
    super(target, write.terms().timeoutMillis());
    this.level = level;
    this.isIncrement = write.content().isIncrement();
    this.startedAt = context.now().steadyMillis();
    this.replicas = context.replicas(write.key(), write.terms());
    var counting = ReplicaOrder.counted(replicas, level, context);
    this.order = ReplicaOrder.of(counting, context);
    this.quorum = Quorum.of(level, order.nodes(), counting, context.ring());
    allowFor(write.valueBytes(), write.terms(), context.config());
  }

  abstract StoreStep step(EventContext context);

  /** Takes an answer. Returns whether it says what the replica holds. */
  abstract boolean take(NodeId replica, StoreAnswer content, EventContext context);

  /** Whether a write can be stamped. */
  abstract boolean hasLent();

  /** Whether the answer of one more replica is worth waiting for. */
  boolean wantsMore() {
    return false;
  }

  /** Begins the second phase. This operation has ended. */
  abstract void stamp(EventContext context);

  /** The first phase has failed. */
  void onGivenUp(EventContext context) {}

  final List<NodeId> asked() {
    return order.nodes().subList(0, asked);
  }

  @Override
  public final void start(EventContext context) {
    if (order.live() > 0 && quorum.isWithin(order.live())) {
      ask(quorum.first(), context);
    } else {
      giveUp(TOO_FEW, context);
    }
  }

  private void ask(int more, EventContext context) {
    for (int end = Math.min(order.live(), asked + more); asked < end; asked++) {
      context.ask(this, order.at(asked), step(context));
    }
  }

  @Override
  public final long lateAfterMillis(EventContext context) {
    return order.live() > quorum.first() ? order.untilLateMillis(quorum.first(), context) : 0;
  }

  @Override
  public final void onLate(EventContext context) {
    ask(order.live(), context);
  }

  @Override
  public final long lockPatienceMillis(EventContext context) {
    return isIncrement
        ? lockPatienceMillis(level, replicas, context)
        : lockPatienceOfWriteMillis(level, replicas, context);
  }

  @Override
  public final void onLocked(NodeId replica) {
    isLocked = true;
  }

  /** A next owner counts while it catches up, as in a read. It would have refused an outdated epoch. */
  @Override
  public final void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    int place = order.indexOf(replica);
    if (answer instanceof StoreAnswer.CatchingUp && !quorum.isOnlyNext(place)) {
      onFailure(replica, Failure.LOST, context);
    } else if (take(replica, answer.content(), context)) {
      quorum.onSuccess(place);
      goOn(context);
    } else if (context.isOpen(this)) {
      onFailure(replica, Failure.LOST, context);
    }
  }

  @Override
  public final void onFailure(NodeId replica, Failure failure, EventContext context) {
    failed |= 1L << order.indexOf(replica);
    quorum.onFailure(order.indexOf(replica));
    ask(1, context);
    goOn(context);
  }

  private void goOn(EventContext context) {
    boolean isReached = quorum.verdict() == Quorum.Verdict.REACHED;
    if (isReached && hasLent() && wantsMore()) {
      ask(order.live(), context);
    }
    // After a pause of this node, the answers may be older than a deletion that was reaped.
    if (context.now().steadyMillis() >= endsAtMillis() || quorum.verdict() == Quorum.Verdict.IMPOSSIBLE) {
      giveUp(TOO_FEW, context);
    } else if (isReached && !hasLent()) {
      giveUp(ALL_LENT, context);
    } else if (isReached && (!wantsMore() || openCalls() == 0)) {
      context.end(this);
      stamp(context);
    } else if (openCalls() == 0) {
      giveUp(TOO_FEW, context);
    }
  }

  @Override
  public final void onMoved(NodeId replica, EventContext context) {
    giveUp(MOVED, context);
  }

  /** If most replicas are silent, a replica that coordinates the write may still reach its level with hints. */
  @Override
  public final boolean keepsHints() {
    return level.countsHints();
  }

  /** No hint counts for a replica that is only late. A forwarded write would wait for it too, and add to its load. */
  @Override
  public final void onSilence(EventContext context) {
    long awaited = 0;
    for (int i = 0; i < order.live(); i++) {
      awaited |= quorum.hasSucceeded(i) || !givesUp(order.at(i), startedAt, context) ? 1L << i : 0;
    }
    if (!isLocked && (quorum.verdict() == Quorum.Verdict.REACHED || !quorum.isReachedBy(awaited & ~failed))) {
      giveUp(TOO_FEW, context);
    }
  }

  @Override
  public final void onTimeout(EventContext context) {
    giveUp(TOO_FEW, context);
  }

  final void giveUp(Outcome why, EventContext context) {
    context.end(this);
    onGivenUp(context);
    context.reply(this, why);
  }
}
