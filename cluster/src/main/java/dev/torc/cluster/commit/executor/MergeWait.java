package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.List;
import java.util.function.Consumer;

/**
 * Waits until the voters have merged the pieces of a committed batch. Its keys are locked until then, so the next
 * commands of its client would only meet these locks.
 */
final class MergeWait extends Coordination {

  private final BatchStep.Await question;
  private final List<NodeId> voters;
  private final Consumer<NodeId> merged;
  private final Consumer<EventContext> ended;

  MergeWait(long batch, List<NodeId> voters, long timeoutMillis, Consumer<NodeId> merged,
      Consumer<EventContext> ended) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.question = new BatchStep.Await(List.of(batch), timeoutMillis);
    this.voters = voters;
    this.merged = merged;
    this.ended = ended;
  }

  @Override
  public void start(EventContext context) {
    voters.forEach(voter -> context.ask(this, voter, question));
    endIfAnswered(context);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof BatchAnswer.Conflicting && context.isLive(replica)) {
      context.ask(this, replica, question);
    } else if (answer instanceof StoreAnswer.Confirmed) {
      merged.accept(replica);
    }
    endIfAnswered(context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    endIfAnswered(context);
  }

  private void endIfAnswered(EventContext context) {
    if (openCalls() == 0) {
      onTimeout(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    ended.accept(context);
  }
}
