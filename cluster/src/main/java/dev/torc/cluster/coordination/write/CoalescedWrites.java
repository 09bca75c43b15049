package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.coordination.operation.WriteQueue;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.table.LongTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * While this node coordinates a plain write, later ones of its key wait in a {@link WriteQueue}. If the running one is
 * late, the next one starts beside it. A write that comes alone costs one entry in a table, and no memory.
 *
 * <p>
 * <b>Only plain writes</b> ({@link Request.Write#isPlain}) of equal terms are combined. Their clients learn nothing but
 * that the write was applied. Large values are written alone, because the others would have to wait for them.
 *
 * <p>
 * <b>Order.</b> A client may send several writes of a key without waiting. A write that is not combined therefore first
 * starts the one for which others wait ({@link #flush}).
 *
 * <p>
 * <b>Several coordinators</b> may write a hot key at the same time. Then a write is often hidden by one of another
 * coordinator with a later time, and would have to be repeated. Instead, the next write starts, and replaces it.
 *
 * <p>
 * If the shared write is refused, nothing was applied. Then each write is performed alone and has its own outcome,
 * unless it might then replace a later write of its client.
 */
public final class CoalescedWrites {
  private static final Outcome STILL_HIDDEN = new Outcome.Uncertain(
      "an older value with a later time hides the write, and the write was not repeated");

  /** The first receiver of each key's latest write, by the position of the key. */
  private final LongTable<ReplyTarget> latest = new LongTable<>();
  private final Map<Key, WriteQueue> next = new LinkedHashMap<>();
  private int waiting;

  /** How many writes wait. */
  public int waiting() {
    return waiting;
  }

  /** Whether the write waits for one that replaces it. Otherwise the caller performs it now. */
  public boolean isReplaced(Request.Write write, ReplyTarget target, EventContext context) {
    if (!write.isPlain()) {
      return false;
    }
    if (write.valueBytes() <= context.config().versionOnlyAboveBytes()) {
      var present = latest.find(write.key().position());
      if (present == null) {
        latest.put(write.key().position(), target);
      } else if (canShare(writeOf(present), write)) {
        waiting++;
        (next.get(write.key()) instanceof Group group ? group : new Group(write)).add(write, target, context);
        return true;
      }
    }
    flush(write, context);
    return false;
  }

  /** Starts the write now for which others wait. */
  public void flush(Request.Write write, EventContext context) {
    if (!next.isEmpty() && next.get(write.key()) instanceof Group group) {
      group.onWake(context);
    }
  }

  /** The receiver has the outcome of its plain write. */
  public void onAnswered(ReplyTarget target, EventContext context) {
    if (isLatest(target)) {
      latest.remove(writeOf(target).key().position());
      flush(writeOf(target), context);
    }
  }

  /**
   * A write is hidden, and would need one more round. If others wait, their write also answers for this one. Each
   * receiver waits for another write once at most.
   *
   * @return whether the next write has started, so that the caller ends without an outcome
   */
  public boolean isHandedOn(Coordination hidden, EventContext context) {
    var group = hidden.target() instanceof ReplyTarget.Part part && part.whole() instanceof Group it ? it : null;
    var receivers = group == null ? List.of(hidden.target()) : group.receivers();
    if ((group != null && !group.handedOn.isEmpty()) || !isLatest(receivers.getFirst())
        || !(next.get(writeOf(receivers.getFirst()).key()) instanceof Group following)) {
      return false;
    }
    if (group == null) {
      waiting++;
    } else {
      context.end(group);
    }
    following.handedOn = receivers;
    following.onWake(context);
    return true;
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isLatest(ReplyTarget target) {
    return latest.find(writeOf(target).key().position()) == target;
  }

  private static Request.Write writeOf(ReplyTarget target) {
    return target instanceof ReplyTarget.Writer writer
        ? writer.write()
        : (Request.Write) ((ReplyTarget.Peer) target).asked();
  }

  private static boolean canShare(Request.Write one, Request.Write other) {
    return one.key().equals(other.key()) && one.terms().equals(other.terms())
        && one.causality().equalsButForTime(other.causality());
  }

  private static WriteCoordination perform(Request.Write write, ReplyTarget target, EventContext context) {
    var operation = new WriteCoordination(write, target, context);
    context.open(operation);
    return operation;
  }

  /** It runs once. The own store then keeps later writes in their order. */
  private final class Group extends WriteQueue {
    /** The receivers of writes that are applied and hidden. */
    private List<ReplyTarget> handedOn = List.of();
    /** Null until it has started. */
    private WriteCoordination shared;

    private Group(Request.Write first) {
      super(first, next);
    }

    private List<ReplyTarget> receivers() {
      return running.stream().map(Waiting::target).toList();
    }

    @Override
    public void start(EventContext context) {
      context.wakeAfter(this, context.config().speculateAfterMillis());
    }

    @Override
    public void onWake(EventContext context) {
      if (running.isEmpty()) {
        var last = runPlain(any -> true, context);
        next.remove(last.key());
        latest.put(last.key().position(), running.getFirst().target());
        waiting -= later.size();
        shared = perform(timed(last, context), new ReplyTarget.Part(this), context);
        later.forEach(it -> perform(timed(it.write(), context), it.target(), context));
      }
    }

    private Request.Write timed(Request.Write write, EventContext context) {
      return write.terms().timeoutMillis() == 0 ? write : write.within(leftMillis(context));
    }

    @Override
    public void onPart(Outcome outcome, EventContext context) {
      close(context);
      waiting -= handedOn.size() + running.size();
      boolean isRefused = outcome instanceof Outcome.Refused;
      // After a move, another operation has taken the place of the shared one.
      boolean isLast = shared == null || (shared.place().isLast() && shared.epoch() == context.ring().epoch());
      handedOn.forEach(target -> context.reply(target, isRefused ? STILL_HIDDEN : outcome));
      for (var it : running) {
        boolean isAlone = it.target() instanceof ReplyTarget.Writer writer
            && writer.write().line() != Request.Write.NO_LINE && context.affinity().isAlone(writer);
        if (isRefused && (isLast || isAlone)) {
          perform(it.write().within(restMillis(it.write().key(), context)), it.target(), context);
        } else {
          context.reply(it.target(), outcome);
        }
      }
      onAnswered(running.getFirst().target(), context);
    }

    /** The shared write has a timeout of its own, and always has an outcome. */
    @Override
    public void onTimeout(EventContext context) {
      onWake(context);
    }
  }
}
