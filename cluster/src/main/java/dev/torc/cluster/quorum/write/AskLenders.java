package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.protocol.command.option.Level;
import java.util.List;

/**
 * The first step of a write. W replicas say what they hold, and lend the means to stamp the write. They store nothing
 * of it, so others are asked if one fails or is late.
 *
 * <p>
 * If W replicas that have all their data cannot answer, those that are catching up count too. At {@code SLOPPY} and
 * {@code ANY} the write continues with whatever has answered, when each other replica has failed or is silent.
 */
abstract sealed class AskLenders extends Coordination permits BorrowDot, BorrowActor {
  final Request.Write write;
  final WriteCoordination whole;
  final PreferenceList replicas;
  private final Level level;
  private final ReplicaOrder order;
  private final Quorum quorum;
  private final long startedMillis;

  /** So many of the first replicas in the order are asked. */
  private int asked;

  /** The places in the order, one bit each. {@code lost} is a part of {@code catchingUp}. */
  private long complete;
  private long catchingUp;
  private long lost;
  private long failed;
  private long locked;
  private long givenUp;

  /** The last refusal of a store; null if there was none. */
  private StoreAnswer.Failed refusal;

  AskLenders(Request.Write write, WriteCoordination whole, EventContext context) {
    super(whole.forAll(), write.terms().timeoutMillis());
    this.write = write;
    this.whole = whole;
    this.startedMillis = context.now().steadyMillis();
    this.replicas = context.replicas(write.key(), write.terms());
    this.level = write.keepsExpiry() && !ReplicaOrder.needsMajority(write.level(), replicas, context)
        ? readLevel(write)
        : write.level();
    var counting = ReplicaOrder.counted(replicas, level, context);
    var nearest = ReplicaOrder.of(counting, context);
    this.order = whole.holder() == null ? nearest : nearest.from(whole.holder());
    this.quorum = Quorum.of(level, order.nodes(), counting, context.ring());
    allowFor(write.valueBytes(), write.terms(), context.config());
  }

  /** The level at which a write finds an expiry, or the write that its context names. */
  static Level readLevel(Request.Write write) {
    return write.level().countsHints() ? Level.SLOPPY : Level.QUORUM;
  }

  abstract StoreStep step(EventContext context);

  /** Takes an answer. Returns whether it says what the replica holds. */
  abstract boolean take(NodeId replica, StoreAnswer answer, EventContext context);

  /** Whether the replica was asked again in another way. */
  boolean asksAgain(NodeId replica, StoreAnswer.Failed refused, EventContext context) {
    return false;
  }

  /** Whether the write must be refused if all that have answered have lost synced writes. */
  abstract boolean lacksProof(EventContext context);

  /**
   * Passes the write on to its stamp. This operation has ended.
   *
   * @param informed as for {@link ReplicateCoordination#ofStamped}
   */
  abstract void stamp(int informed, EventContext context);

  /** This operation has ended, and the write uses nothing that was lent. */
  void giveBack(EventContext context) {}

  final List<NodeId> asked() {
    return order.nodes().subList(0, asked);
  }

  @Override
  public final void start(EventContext context) {
    var impossible = Refusals.badLevel(write.terms(), false, context);
    if (impossible.isEmpty() && (order.size() == 0 || !quorum.isWithin(order.live()) || whole.holder() != null)) {
      impossible = ReplicateCoordination.refusal(write, whole.holder(), context);
    }
    if (impossible.isPresent()) {
      refuse(impossible.get(), context);
    } else {
      ask(quorum.first(), context);
      goOn(context);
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
    return write.content().isIncrement()
        ? lockPatienceMillis(level, replicas, context)
        : lockPatienceOfWriteMillis(level, replicas, context);
  }

  @Override
  public final void onLocked(NodeId replica) {
    locked |= 1L << order.indexOf(replica);
  }

  /** A next owner counts while it catches up, as in a read. It would have refused an outdated epoch. */
  @Override
  public final void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    int place = order.indexOf(replica);
    if (!take(replica, answer, context)) {
      onRefusal(replica, answer, context);
      return;
    }
    if (answer instanceof StoreAnswer.CatchingUp && !quorum.isOnlyNext(place)) {
      catchingUp |= 1L << place;
      if (answer.hasLostSynced() && write.terms().replicas() != 1) {
        lost |= 1L << place;
        quorum.onLostSynced(place);
      }
      ask(1, context);
    } else {
      complete |= 1L << place;
    }
    goOn(context);
  }

  private void onRefusal(NodeId replica, StoreAnswer answer, EventContext context) {
    var refused = answer instanceof StoreAnswer.Failed it ? it : null;
    if (context.isOpen(this) && (refused == null || !asksAgain(replica, refused, context))) {
      refusal = refused == null ? refusal : refused;
      onFailure(replica, Failure.LOST, context);
    }
  }

  @Override
  public final void onFailure(NodeId replica, Failure failure, EventContext context) {
    failed |= 1L << order.indexOf(replica);
    ask(1, context);
    goOn(context);
  }

  @Override
  public final boolean keepsHints() {
    return true;
  }

  /** At {@code SLOPPY}, no hint counts for a replica that is only late. So the write waits for that one. */
  @Override
  public final void onSilence(EventContext context) {
    ask(order.live(), context);
    for (int i = 0; i < asked; i++) {
      boolean isSilent = givesUp(order.at(i), startedMillis, context)
          || (level != Level.SLOPPY && isOverdue(order.at(i), startedMillis, context));
      givenUp = isSilent ? givenUp | 1L << i : givenUp & ~(1L << i);
    }
    givenUp &= ~locked;
    goOn(context);
  }

  private void goOn(EventContext context) {
    long live = (1L << order.live()) - 1;
    long awaited = live & ~(complete | catchingUp | failed | givenUp);
    if (context.now().steadyMillis() >= endsAtMillis()) {
      // After a pause of this node, the answers may be older than a deletion that was reaped.
      onTimeout(context);
    } else if (quorum.isReachedBy(complete)) {
      context.end(this);
      stamp(ReplicateCoordination.WHOLE_QUORUM, context);
    } else if (awaited == 0 && (quorum.isReachedBy(complete | catchingUp) || countsHints())) {
      goOnWithFewer(context);
    } else if (!countsHints() && !quorum.isReachedBy(live & ~failed)) {
      refuse(tooFew(""), context);
    }
  }

  private boolean countsHints() {
    return level.countsHints() && !replicas.isMoving();
  }

  private void goOnWithFewer(EventContext context) {
    if (complete == 0 && catchingUp == 0 && refusal != null && refusal.isOfDisk()) {
      refuse(Refusals.of(refusal), context);
      return;
    }
    context.end(this);
    boolean isUnproven = lost != 0 && catchingUp == lost && lacksProof(context)
        && (!countsHints() || 2 * Long.bitCount(lost) > replicas.owners());
    if (complete == 0 && whole.onNoWholeLender(catchingUp != 0 && !isUnproven, context)) {
      giveBack(context);
    } else if (complete == 0 && isUnproven) {
      refuse(Refusals.NOT_PROVEN_YET, context);
    } else {
      stamp(quorum.among(complete), context);
    }
  }

  @Override
  public final void onMoved(NodeId replica, EventContext context) {
    context.end(this);
    giveBack(context);
    whole.onSlotMoved(context);
  }

  @Override
  public final void onTimeout(EventContext context) {
    if (!allowForStarvation(replicas.nodes(), context)) {
      refuse(tooFew(within(context)), context);
    }
  }

  private Outcome tooFew(String within) {
    if (refusal != null && within.isEmpty()) {
      return Refusals.of(refusal);
    }
    return new Outcome.Refused(Outcome.Reason.WRITE_LEVEL, "write level " + level + " needs " + quorum.required()
        + " replicas, " + quorum.among(complete) + " answered" + within
        + (lost == 0 ? "" : "; a replica that has lost its data is part of no majority"));
  }

  private void refuse(Outcome why, EventContext context) {
    context.end(this);
    giveBack(context);
    context.reply(this, why);
  }
}
