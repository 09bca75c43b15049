package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.Coalescing;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import java.util.List;

/**
 * Of the plain writes that wait for a key, only the last one is performed. It replaces the others, so they are
 * acknowledged when it is. This equals a history in which each of them was applied and replaced at once, before any
 * other client read it.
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
 * If the shared write is refused, nothing was applied. Then each write is performed alone and has its own outcome.
 */
public final class CoalescedWrites extends Coalescing<Request.Write> {

  /** Whether the write waits for one that replaces it. Otherwise the caller performs it now. */
  public boolean isReplaced(Request.Write write, ReplyTarget target, EventContext context) {
    if (!write.isPlain()) {
      return false;
    }
    if (write.valueBytes() <= context.config().versionOnlyAboveBytes() && isJoined(write, target, context)) {
      return true;
    }
    flush(write, context);
    return false;
  }

  /** Starts the write now for which others wait. */
  public void flush(Request.Write write, EventContext context) {
    flush(place(write), context);
  }

  @Override
  protected Request.Write request(ReplyTarget target) {
    return target instanceof ReplyTarget.Writer writer
        ? writer.write()
        : (Request.Write) ((ReplyTarget.Peer) target).asked();
  }

  @Override
  protected long place(Request.Write write) {
    return write.key().position();
  }

  @Override
  protected Terms terms(Request.Write write) {
    return write.terms();
  }

  @Override
  protected boolean canShare(Request.Write one, Request.Write other) {
    return one.key().equals(other.key()) && one.terms().equals(other.terms())
        && one.causality().equalsButForTime(other.causality());
  }

  @Override
  protected Request.Write shared(List<Request.Write> requests) {
    return requests.getLast();
  }

  @Override
  protected Request.Write atMost(long millis, Request.Write write) {
    return write.within(millis);
  }

  @Override
  protected boolean isOutcomeOf(Request.Write write, Outcome outcome) {
    return !(outcome instanceof Outcome.Refused);
  }

  @Override
  protected Outcome performedButRefused() {
    return new Outcome.Uncertain("an older value with a later time hides the write, and the write was not repeated");
  }

  @Override
  protected void perform(Request.Write write, ReplyTarget target, EventContext context) {
    var replicas = context.ring().preferenceList(write.key().slot(), write.terms().replicas());
    context.open(new WriteCoordination(write, replicas, target, context));
  }
}
