package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayList;
import java.util.List;

/** Counts or lists the keys of this node's own store. */
public final class LocalCoordination extends Coordination {
  private final StoreStep step;
  private final List<Key> keys = new ArrayList<>();

  public LocalCoordination(StoreStep step, ReplyTarget target) {
    super(target);
    this.step = step;
  }

  @Override
  public void start(EventContext context) {
    context.ask(this, context.self(), step);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    switch (answer) {
      case StoreAnswer.Counted counted -> finish(new Outcome.Counted(counted.keys()), context);
      case StoreAnswer.Page page -> onPage(page, context);
      case StoreAnswer.Failed failed -> finish(Refusals.of(failed), context);
      case StoreAnswer.CatchingUp lost when lost.hasLostSynced() ->
        finish(Refusals.lostData(), context);
      case StoreAnswer.CatchingUp catchingUp -> onAnswer(replica, catchingUp.content(), context);
      default -> throw new IllegalStateException("unexpected answer of the store to " + step + ": " + answer);
    }
  }

  /** A short page is not always the last one. */
  private void onPage(StoreAnswer.Page page, EventContext context) {
    keys.addAll(page.keys());
    if (step instanceof StoreStep.Scan scan && keys.size() < scan.limit() && !page.next().isEnd()) {
      context.ask(this, context.self(), new StoreStep.Scan(scan.database(), scan.ranges(), page.next(), scan.limit()));
    } else {
      finish(new Outcome.Listed(List.copyOf(keys), page.next().isEnd() ? ScanPoint.END : page.next()), context);
    }
  }

  @Override
  public void onMoved(NodeId replica, EventContext context) {
    keys.clear();
    choosesAgain(context);
    start(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    finish(new Outcome.Refused(Reason.BUSY, "the queue of this node's store is full (engine.queue-limit)"), context);
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(new Outcome.Refused(Reason.BUSY,
        "this node's store did not answer" + within(context)), context);
  }
}
