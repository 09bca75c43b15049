package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;

/** Brings the operator's acceptance of a loss to the store of each live member. It may be repeated. */
public final class AcceptLossCoordination extends Coordination {
  private final SlotStep.AcceptLoss step;
  private int asked;
  private int confirmed;

  public AcceptLossCoordination(Request.AcceptLoss request, ReplyTarget target) {
    super(target);
    this.step = new SlotStep.AcceptLoss(request.ranges());
  }

  @Override
  public void start(EventContext context) {
    var live = context.ring().members().stream().map(RingMember::id).filter(context::isLive).toList();
    asked = live.size();
    live.forEach(node -> context.ask(this, node, step));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    confirmed += answer instanceof StoreAnswer.Confirmed ? 1 : 0;
    concludeIfAnswered(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    concludeIfAnswered(context);
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(unconfirmed(), context);
  }

  private void concludeIfAnswered(EventContext context) {
    if (openCalls() == 0) {
      finish(confirmed == asked ? new Outcome.Counted(confirmed) : unconfirmed(), context);
    }
  }

  private Outcome unconfirmed() {
    return new Outcome.Uncertain(confirmed + " of " + asked + " nodes have accepted the loss; repeat the command");
  }
}
