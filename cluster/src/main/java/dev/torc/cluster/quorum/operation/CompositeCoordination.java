package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;

/** An operation that asks no replica itself. It opens other operations as its parts, and gets their outcomes. */
public abstract class CompositeCoordination extends Coordination {
  protected CompositeCoordination(ReplyTarget target) {
    super(target);
  }

  /** @param timeoutMillis 0: the configured timeout */
  protected CompositeCoordination(ReplyTarget target, long timeoutMillis) {
    super(target, timeoutMillis);
  }

  @Override
  public final void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {}

  @Override
  public final void onFailure(NodeId replica, Failure failure, EventContext context) {}

  /** By default, the operation waits for its parts. Each of them has a timeout of its own, and always an outcome. */
  @Override
  public void onTimeout(EventContext context) {}
}
