package dev.torc.cluster.commit.route;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect;

/**
 * Passes a request to the holder of its anchor, for a client's node that cannot reach the holder. This node chooses
 * nothing, and never runs the request.
 */
public final class DetourCoordination extends Coordination {
  public static final Outcome FAILED = new Outcome.Uncertain("the command was passed on in vain, it may be applied");

  /** As {@link #FAILED}, but the request may have ended the holder's process. */
  public static final Outcome LOST = new Outcome.Uncertain(
      "the command was passed on over a link that broke, it may be applied");

  private final Request.Execute request;
  private final NodeId holder;
  private ExecutorWatch watch;

  public DetourCoordination(Request.Execute request, NodeId holder, ReplyTarget target) {
    super(target, 2 * request.leftMillis());
    this.request = request;
    this.holder = holder;
  }

  @Override
  public void start(EventContext context) {
    context.announce(Effect.Event.EXECUTION_DECLINED);
    context.forward(this, holder, request);
    watch = new ExecutorWatch(this, request, holder, ExecutorWatch.SILENT_MILLIS, context);
  }

  @Override
  public void onLate(EventContext context) {
    if (watch.isSilent(context)) {
      onTimeout(context);
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    watch.onAnswer(context);
  }

  @Override
  public void onForwarded(Outcome outcome, EventContext context) {
    context.end(this);
    context.reply(this, outcome);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onForwarded(failure == Failure.LOST ? LOST : FAILED, context);
  }

  @Override
  public void onTimeout(EventContext context) {
    onForwarded(FAILED, context);
  }
}
