package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.PeerMessage.Spread;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;

/**
 * Passes a record on to another replica in this data centre, and its answer back to the coordinator in another one. So
 * one copy of the record crosses the link between the two.
 *
 * <p>
 * A record that arrives after its deadline is not passed on. A failure is not reported. The coordinator sends the
 * record itself if no answer comes in time.
 */
public final class PassOnCoordination extends Coordination {
  private final long origin;
  private final Spread asked;
  private final Spread.Further further;
  private boolean hasLostSynced;

  /** @param origin the connection of the coordinator */
  public PassOnCoordination(long origin, Spread asked, Spread.Further further, EventContext context) {
    super(new ReplyTarget.None(), Math.clamp(asked.deadlineMillis() - context.now().wallMillis(), 1,
        context.config().timeoutMillis()));
    this.origin = origin;
    this.asked = asked;
    this.further = further;
  }

  @Override
  public void start(EventContext context) {
    boolean isInTime = context.now().wallMillis() < asked.deadlineMillis();
    if (isInTime && context.isLive(further.node())) {
      chose(EpochStep.epochOf(asked.perform().step()));
      context.ask(this, further.node(), EpochStep.within(asked.perform().step()));
    } else {
      context.end(this);
    }
  }

  @Override
  public void onLostSynced(NodeId replica) {
    hasLostSynced = true;
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    context.passBack(origin, further.id(), hasLostSynced ? answer.withLoss() : answer);
    context.end(this);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    context.end(this);
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
  }
}
