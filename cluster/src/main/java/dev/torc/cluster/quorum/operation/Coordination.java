package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.command.option.Level;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * One open operation. It gets events and returns its effects through the {@link EventContext}. The {@code Coordinator}
 * holds it, passes answers to it and calls it at its deadlines. After its end it gets no more events, so no method has
 * to check for that.
 */
public abstract class Coordination {
  /** Why a request to a replica has no answer. */
  public enum Failure {
    /** The request never left this node. */
    UNDELIVERED,
    /** The connection broke. The replica may have performed the request. */
    LOST
  }

  /** How long a level without a majority waits for a lock, beyond the round trip. */
  protected static final long WEAK_PATIENCE_MILLIS = 50;

  private final ReplyTarget target;
  /** 0: the configured timeout. */
  private final long timeoutMillis;
  /** Added to the timeout for the bytes of the operation's values. */
  private long extraMillis;
  /** The part of it that {@link #restMillis} has added. It delays no hint. */
  private long advanceMillis;
  /** The ids of requests without an answer; the first {@code openCalls} are valid. */
  private long[] calls = new long[4];
  private int openCalls;
  private long id;
  private long endsAtMillis;
  /** The epoch by which the receivers of the next requests are chosen. */
  private long epoch;
  private boolean hasReplied;
  private Spent spent = Spent.NOTHING;

  public Coordination(ReplyTarget target) {
    this(target, 0);
  }

  /** @param timeoutMillis 0: the configured timeout */
  public Coordination(ReplyTarget target, long timeoutMillis) {
    this.target = target;
    this.timeoutMillis = timeoutMillis;
  }

  public abstract void start(EventContext context);

  public abstract void onAnswer(NodeId replica, StoreAnswer answer, EventContext context);

  public abstract void onFailure(NodeId replica, Failure failure, EventContext context);

  /**
   * A replica has a later topology, in which the slot has other owners. This node follows it by now. The operation
   * continues with the new owners. By default it counts the replica as lost.
   */
  public void onMoved(NodeId replica, EventContext context) {
    onFailure(replica, Failure.LOST, context);
  }

  /** After how long {@link #onLate} is called; 0: never. */
  public long lateAfterMillis(EventContext context) {
    return 0;
  }

  /**
   * How long an answer waits for the locks that its step has found. After that time it counts all the same. By default
   * it never counts without their end.
   */
  public long lockPatienceMillis(EventContext context) {
    return Long.MAX_VALUE;
  }

  /** The same for a level. One that needs no majority must not depend on the decision of a batch, which needs one. */
  protected final long lockPatienceMillis(Level level, PreferenceList replicas, EventContext context) {
    int majority = Level.QUORUM.required(replicas.owners());
    if (!ReplicaOrder.needsMajority(level, replicas, context)) {
      return WEAK_PATIENCE_MILLIS;
    }
    if (!level.countsHints() || Slowness.canDecideEachBatch(context)) {
      return Long.MAX_VALUE;
    }
    return ReplicaOrder.live(replicas, context) < majority
        ? WEAK_PATIENCE_MILLIS
        : Math.max(WEAK_PATIENCE_MILLIS + 1, leftMillis(context) / 2);
  }

  /**
   * The same for the steps of a write. A lock lasts for a round trip to the other data centres, which a local level is
   * there to avoid. The client's own ordered writes at that level are merged before their replies.
   */
  protected final long lockPatienceOfWriteMillis(Level level, PreferenceList replicas, EventContext context) {
    boolean passes = level.isLocal() && !ReplicaOrder.needsMajority(level, replicas, context)
        && 1_000 * context.estimates().farthestMillis(replicas.nodes()) > Remoteness.FIRST_STEP_MICROS;
    return passes ? 0 : lockPatienceMillis(level, replicas, context);
  }

  /** The replica has answered, and waits for the end of a lock. So it is not silent. */
  public void onLocked(NodeId replica) {}

  /** Comes before the answer to a merge, if the replica has lost synced writes of the slot. */
  public void onLostSynced(NodeId replica) {}

  /** The last event, whatever has ended the operation. */
  public void onClosed() {}

  /** An answer is later than expected. */
  public void onLate(EventContext context) {}

  /** Whether {@link #onSilence} is called. */
  public boolean keepsHints() {
    return false;
  }

  /** Called again and again once the operation is older than {@code hint.after}, so that it finds silent replicas. */
  public void onSilence(EventContext context) {}

  /** The operation that keeps the values in the answers to this one ({@link HeldValues}). It must be open. */
  public Coordination holder(EventContext context) {
    return this;
  }

  /** The memory that {@link HeldValues#reserve} has refused is reserved now. */
  public void onRoom(EventContext context) {}

  /** The time of {@link EventContext#wakeAfter} has come. */
  public void onWake(EventContext context) {}

  /** The timeout has passed: the operation must answer now. */
  public abstract void onTimeout(EventContext context);

  /** The peer that got the operation has answered. */
  public void onForwarded(Outcome outcome, EventContext context) {}

  /**
   * A part of this operation has ended.
   *
   * @param number of the part, from its {@link ReplyTarget.Part}
   */
  public void onPart(int number, Outcome outcome, EventContext context) {
    onPart(outcome, context);
  }

  /** The same for operations that need no numbers. */
  public void onPart(Outcome outcome, EventContext context) {}

  /** Sends the outcome to the target, and ends the operation. */
  protected void finish(Outcome outcome, EventContext context) {
    context.reply(this, outcome);
    context.end(this);
  }

  public final long timeoutMillis(CoordinatorConfig config) {
    return extraMillis + (timeoutMillis == 0 ? config.timeoutMillis() : timeoutMillis);
  }

  /** Extends the timeout by the time that values of this size take. */
  public final void allowFor(long bytes, CoordinatorConfig config) {
    long before = extraMillis;
    extraMillis = Math.max(before, config.extraMillis(timeoutMillis(config) - before, bytes));
    endsAtMillis += extraMillis - before;
  }

  /** The same, unless the client has set its own timeout. */
  public final void allowFor(long bytes, Terms asked, CoordinatorConfig config) {
    if (asked.timeoutMillis() == 0) {
      allowFor(bytes, config);
    }
  }

  /** Raises the timeout to this time, also beyond the longest one for values. */
  protected final void allowUpTo(long millis, CoordinatorConfig config) {
    long more = Math.max(0, millis - timeoutMillis(config));
    extraMillis += more;
    endsAtMillis += more;
  }

  /**
   * At its timeout, a request without a time of its own gets a further one if the nodes only lack CPU time. Returns
   * whether it has.
   */
  protected final boolean allowForStarvation(List<NodeId> replicas, EventContext context) {
    var config = context.config();
    if (timeoutMillis == 0 && isAwaited() && openCalls > 0) {
      allowUpTo(config.timeoutMillis() + Math.min(timeoutMillis(config), Slowness.extraMillis(replicas, context)),
          config);
    }
    return endsAtMillis > context.now().steadyMillis();
  }

  /** The operation waits for the commit of a batch in pieces, and so does the one whose part it is. */
  public final void allowForPieces(CoordinatorConfig config) {
    if (timeoutMillis == 0) {
      allowUpTo(config.maxTimeoutMillis(), config);
    }
    if (target instanceof ReplyTarget.Part part) {
      part.whole().allowForPieces(config);
    }
  }

  /** The timeout as the end of an error text. */
  public final String within(EventContext context) {
    return " in " + timeoutMillis(context.config()) + " ms";
  }

  public final long silenceMillis(CoordinatorConfig config) {
    return Math.min(config.hintAfterMillis() + extraMillis - advanceMillis, timeoutMillis(config) / 2);
  }

  /** Whether a request of this time has had no answer for {@code hint.after}, beyond the time of the network. */
  public final boolean isOverdue(NodeId node, long askedAtMillis, EventContext context) {
    // The values for a disk that hangs pile up, although none of them is on its way.
    long transferMillis = Slowness.takesNoWrites(node, context)
        ? 0
        : context.estimates().transferMillis(node, askedAtMillis);
    return context.now().steadyMillis() - askedAtMillis >= silenceMillis(context.config())
        + context.estimates().roundTripMillis(node) + transferMillis;
  }

  /**
   * Whether the level is reached without this replica's answer. A replica that is only late may hold the last write.
   */
  public final boolean givesUp(NodeId replica, long askedAtMillis, EventContext context) {
    return !context.isLive(replica) || context.silentMillis(replica) >= silenceMillis(context.config())
        || (Slowness.takesNoWrites(replica, context) && isOverdue(replica, askedAtMillis, context));
  }

  /** After this time, a request that costs much is sent to a further node. It moves values of this size. */
  public final long hedgeMillis(NodeId node, long bytes, EventContext context) {
    return context.estimates().roundTripMillis(node) + context.config().speculateAfterMillis()
        + Math.min(ByteTime.millis(bytes), timeoutMillis(context.config()) / 4);
  }

  /** The same for the farthest of these nodes. */
  public final long hedgeMillis(Collection<NodeId> nodes, long bytes, EventContext context) {
    return nodes.stream().mapToLong(node -> hedgeMillis(node, bytes, context)).max()
        .orElse(context.config().speculateAfterMillis());
  }

  /** In steady milliseconds. */
  public final long endsAtMillis() {
    return endsAtMillis;
  }

  public final ReplyTarget target() {
    return target;
  }

  /** Whether a client, a peer or another operation waits for the outcome. An operation can stay open after that. */
  public boolean isAwaited() {
    return !hasReplied && !(target instanceof ReplyTarget.None);
  }

  public final void onReplied() {
    hasReplied = true;
  }

  /** Where its time has gone. No decision depends on it. */
  public final Spent spent() {
    return spent;
  }

  public final void spend(Spent more) {
    spent = spent.plus(more);
  }

  /** All the time so far belongs to attempts that have failed. */
  public final void onRetry(long sinceStartMillis) {
    spent = Spent.retrying(sinceStartMillis, spent.retries() + 1);
  }

  public final long id() {
    return id;
  }

  public final long epoch() {
    return epoch;
  }

  /** The receivers of the next requests are chosen by the present ring. */
  public final void choosesAgain(EventContext context) {
    epoch = context.ring().epoch();
  }

  /** The receivers of the next requests were chosen in this epoch, by another node. */
  protected final void chose(long inEpoch) {
    epoch = inEpoch;
  }

  /** The time for a further step with a fixed end. So the operation takes the time for starvation in advance. */
  public final long restMillis(Key key, EventContext context) {
    if (timeoutMillis == 0) {
      long before = extraMillis;
      allowUpTo(context.config().timeoutMillis() + Slowness.extraMillis(key, context), context.config());
      advanceMillis += extraMillis - before;
    }
    return leftMillis(context);
  }

  /** The time that is left; at least 1. */
  public final long leftMillis(EventContext context) {
    return Math.max(1, endsAtMillis - context.now().steadyMillis());
  }

  public final void opened(long id, long endsAtMillis) {
    this.id = id;
    this.endsAtMillis = endsAtMillis;
  }

  public final void addCall(long call) {
    if (openCalls == calls.length) {
      calls = Arrays.copyOf(calls, openCalls * 2);
    }
    calls[openCalls++] = call;
  }

  public final void removeCall(long call) {
    for (int i = 0; i < openCalls; i++) {
      if (calls[i] == call) {
        calls[i] = calls[--openCalls];
        return;
      }
    }
  }

  public final int openCalls() {
    return openCalls;
  }

  public final long callAt(int index) {
    return calls[index];
  }
}
