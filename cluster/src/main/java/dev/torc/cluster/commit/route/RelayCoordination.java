package dev.torc.cluster.commit.route;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;

/** Passes a request to the executor of its anchor, which belongs to another event loop of this node. */
public final class RelayCoordination extends Coordination {
  private final Request.Execute request;

  public RelayCoordination(Request.Execute request, ReplyTarget target) {
    super(target, 2 * request.leftMillis());
    this.request = request;
  }

  @Override
  public void start(EventContext context) {
    context.forward(this, context.self(), request);
  }

  @Override
  public void onForwarded(Outcome outcome, EventContext context) {
    context.end(this);
    context.reply(this, outcome);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {}

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    if (failure == Failure.UNDELIVERED) {
      onForwarded(new Outcome.Refused(Outcome.Reason.BUSY,
          "too many bytes wait for the executor (setting: memory)" + Refusals.NOTHING_APPLIED), context);
    } else {
      onTimeout(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    onForwarded(new Outcome.Uncertain("the executor gave no answer, the command may be applied"), context);
  }
}
