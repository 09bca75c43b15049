package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Asks one replica after the other for a part of a key, until one has answered. */
final class ReplicaLook extends Coordination {
  private final StoreStep.Look step;
  private final long valueBytes;
  private final Executor executor;
  private final Function<EventContext, Optional<Coordination>> holder;
  private final BiConsumer<Optional<StoreAnswer.Seen>, EventContext> ended;
  private ReplicaOrder order;
  private int next;

  /**
   * @param valueBytes the expected size of the answer
   * @param holder the operation that keeps the answer, if any
   */
  ReplicaLook(StoreStep.Look step, long valueBytes, Executor executor,
      Function<EventContext, Optional<Coordination>> holder,
      BiConsumer<Optional<StoreAnswer.Seen>, EventContext> ended) {
    super(new ReplyTarget.None());
    this.step = step;
    this.valueBytes = valueBytes;
    this.executor = executor;
    this.holder = holder;
    this.ended = ended;
  }

  @Override
  public void start(EventContext context) {
    var replicas = context.place(step.key()).nodes().owned();
    order = ReplicaOrder.of(replicas, context);
    order = replicas.contains(context.self()) && executor.retries.behind().contains(step.key(), context.now())
        ? order.selfLast(context)
        : order;
    onLate(context);
  }

  @Override
  public void onLate(EventContext context) {
    if (next < order.live()) {
      context.lateAfter(this, hedgeMillis(order.at(next), valueBytes, context));
      context.ask(this, order.at(next++), step);
    } else if (openCalls() == 0) {
      onTimeout(context);
    }
  }

  @Override
  public Coordination holder(EventContext context) {
    return holder.apply(context).orElse(this);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Seen seen) {
      context.end(this);
      ended.accept(Optional.of(seen), context);
    } else if (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING) {
      context.ask(this, replica, step);
      executor.onCounting(step.key(), context);
    } else {
      onLate(context);
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onLate(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    ended.accept(Optional.empty(), context);
  }
}
