package dev.torc.cluster.commit.route;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;

/**
 * Passes a request on to another node, so that two executors do not abort each other's batches. That happens if only
 * some nodes have passed over the first executor of an anchor. {@link Routes#handOver} says when and where to.
 *
 * <p>
 * This node does not run the request again. So the client's node alone decides when it is sent a second time.
 */
public final class HandOverCoordination extends Coordination {
  /** The client's node sends the request again, and then it is not passed on. */
  public static final Outcome FAILED = new Outcome.Uncertain("the command was passed on in vain, it may be applied");

  /** As {@link #FAILED}, but the request may have ended the next node's process. */
  public static final Outcome LOST = new Outcome.Uncertain(
      "the command was passed on over a link that broke, it may be applied");

  private final Request.Execute request;
  private final NodeId next;
  private final Routes routes;
  private final boolean mayBeApplied;
  private ExecutorWatch watch;

  /**
   * @param request as the next node gets it
   * @param mayBeApplied whether a batch of this node has it. Then only its result may reach the client's node
   */
  public HandOverCoordination(Request.Execute request, NodeId next, Routes routes, boolean mayBeApplied,
      ReplyTarget target) {
    super(target, 2 * request.leftMillis());
    this.request = request;
    this.next = next;
    this.routes = routes;
    this.mayBeApplied = mayBeApplied;
  }

  @Override
  public void start(EventContext context) {
    context.announce(Effect.Event.EXECUTION_DECLINED);
    context.forward(this, next, request);
    watch = new ExecutorWatch(this, request, next, ExecutorWatch.SILENT_MILLIS, context);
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
    boolean hasFailed = outcome instanceof Outcome.Uncertain || (mayBeApplied && !(outcome instanceof Outcome.Executed))
        || (outcome instanceof Outcome.Refused it && it.reason().isOfOneNode() && it.reason() != Outcome.Reason.DISK);
    routes.onHandedOver(!hasFailed, context.now());
    context.end(this);
    context.reply(this, hasFailed && !outcome.equals(LOST) ? FAILED : outcome);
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
