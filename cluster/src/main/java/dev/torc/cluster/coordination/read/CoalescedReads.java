package dev.torc.cluster.coordination.read;

import dev.torc.cluster.coordination.operation.Coalescing;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.SplitMix64;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.version.Context;
import java.util.List;

/**
 * Clients that read the same key at the same time share one read.
 *
 * <p>
 * Their requests must be equal: the same key, level, N, timeout, bound on the age, and elements. Only the contexts that
 * the answers must cover may differ. If the shared answer does not cover the context of a client, this client's request
 * is then performed alone.
 */
public final class CoalescedReads extends Coalescing<Request.Read> {
  @Override
  protected Request.Read request(ReplyTarget target) {
    return ((ReplyTarget.Reader) target).read();
  }

  @Override
  protected long place(Request.Read read) {
    return read.selected() instanceof Selected.Ids some && !some.ids().isEmpty()
        ? read.key().position() ^ some.ids().getFirst().hashCode() * SplitMix64.GAMMA
        : read.key().position();
  }

  @Override
  protected Terms terms(Request.Read read) {
    return read.terms();
  }

  @Override
  protected boolean canShare(Request.Read one, Request.Read other) {
    return one.key().equals(other.key()) && one.terms().equals(other.terms())
        && one.selected().equals(other.selected()) && withoutContext(one.bound()).equals(withoutContext(other.bound()));
  }

  private static ReadBound withoutContext(ReadBound bound) {
    return bound.after().isNothing() && bound.provesReaped() == 0
        ? bound
        : bound.covering(Context.NOTHING, 0);
  }

  @Override
  protected Request.Read shared(List<Request.Read> requests) {
    var first = requests.getFirst();
    return new Request.Read(first.key(), first.terms(), withoutContext(first.bound()), first.selected());
  }

  @Override
  protected Request.Read atMost(long millis, Request.Read read) {
    return new Request.Read(read.key(), read.terms().within(millis), read.bound(), read.selected());
  }

  @Override
  protected boolean isOutcomeOf(Request.Read read, Outcome outcome) {
    return !(outcome instanceof Outcome.Found found)
        || read.bound().after().isCoveredBy(found.record().version());
  }

  @Override
  protected Outcome performedButRefused() {
    throw new IllegalStateException("no read is handed on");
  }

  @Override
  protected void perform(Request.Read read, ReplyTarget target, EventContext context) {
    context.open(read, target);
  }
}
