package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.executor.Executor;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.Optional;

/**
 * A write whose context covers a string in segments. A plain write would delete the segments, and a concurrent change
 * of the string needs them to be a sibling.
 *
 * <p>
 * So only a batch replaces them, if the context still covers the whole key. Otherwise, and without a majority, the
 * write is a plain one that leaves the segments as its sibling.
 */
public final class SegmentsWriteCoordination extends CompositeCoordination {
  private final Request.Write write;
  private final Context seen;
  private final Executor executor;

  /** Null until the ordered attempt has failed. */
  private Outcome failure;

  public SegmentsWriteCoordination(Request.Write write, Executor executor, ReplyTarget target) {
    super(target, write.terms().timeoutMillis());
    this.write = write;
    this.seen = SegmentedValues.unmarked(write.causality().context().orElseThrow());
    this.executor = executor;
  }

  @Override
  public void start(EventContext context) {
    context.open(OrderedCoordination.of(write, Optional.of(seen), executor, new ReplyTarget.Part(this)));
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (failure == null && !(outcome instanceof Outcome.Written)) {
      failure = outcome;
      var beside = new Causality(Optional.of(SegmentedValues.withoutSegments(seen)), Context.NOTHING,
          write.causality().latestOnly(), write.causality().untilMillis());
      context.open(new Request.Write(write.key(), write.content(), write.keepsExpiry(), beside, write.terms(),
          write.line()), new ReplyTarget.Part(this));
    } else {
      context.reply(this,
          outcome instanceof Outcome.Refused && failure instanceof Outcome.Uncertain ? failure : outcome);
      context.end(this);
    }
  }
}
