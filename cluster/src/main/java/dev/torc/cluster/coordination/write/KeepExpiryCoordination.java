package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.CompositeCoordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.command.option.Level;

/**
 * {@code SET … KEEPTTL}: reads the expiry at a quorum and then writes. This node's own replica could be behind, so it
 * is not enough. The read and the write are not atomic: a concurrent {@code EXPIRE} may be lost. An ordered command
 * would be atomic.
 */
public final class KeepExpiryCoordination extends CompositeCoordination {
  private final Request.Write write;

  public KeepExpiryCoordination(Request.Write write, ReplyTarget target) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
  }

  @Override
  public void start(EventContext context) {
    context.open(write.readAt(readLevel(write)),
        new ReplyTarget.Part(this));
  }

  static Level readLevel(Request.Write write) {
    return write.level().countsHints() ? Level.SLOPPY : Level.QUORUM;
  }

  /** The value of the write with the expiry of the record. */
  static Content content(Request.Write write, StoredRecord found, EventContext context) {
    return Content.of(write.content().value(), found.latestLive(context.now().wallMillis())
        .map(it -> it.content().expiresAtMillis()).orElse(Content.NEVER));
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome instanceof Outcome.Found found) {
      var kept = new Request.Write(write.key(), content(write, found.record(), context), false, write.causality(),
          write.terms());
      context.open(new WriteCoordination(kept, target(), context));
    } else {
      context.reply(this, outcome);
    }
    context.end(this);
  }
}
