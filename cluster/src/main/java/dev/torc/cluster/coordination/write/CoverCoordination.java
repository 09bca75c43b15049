package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.CompositeCoordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Context;
import dev.torc.protocol.command.option.Level;

/**
 * Makes a plain {@code SET} or {@code DEL} again, because a replica held a collection that this node's store had not
 * seen. A collection stays beside a write that has not seen its last element. So a quorum is read first, and the second
 * write supersedes what it held. Elements that are added meanwhile stay. There is no third write.
 */
final class CoverCoordination extends CompositeCoordination {
  private final Request.Write write;

  /** @param write with the time that is left */
  CoverCoordination(Request.Write write, ReplyTarget target) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
  }

  @Override
  public void start(EventContext context) {
    var level = write.level().countsHints() ? Level.SLOPPY : Level.QUORUM;
    context.open(write.readAt(level),
        new ReplyTarget.Part(this));
  }

  /** The first write is applied. So the client gets no refusal, which would say that nothing is. */
  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Found found) {
      var seen = Causality.after(Context.of(found.record().version())).until(write.causality().untilMillis());
      var content = found.record().superseding(write.content());
      var again = new Request.Write(write.key(), content, false, seen, write.terms());
      var replicas = context.ring().preferenceList(write.key().slot(), write.terms().replicas());
      context.open(new WriteCoordination(again, replicas, new ReplyTarget.Part(this), context));
      return;
    }
    finish(outcome instanceof Outcome.Refused
        ? new Outcome.Uncertain("the write may have left a collection beside it, and was not repeated")
        : outcome, context);
  }
}
