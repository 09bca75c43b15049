package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.KeyResult;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayList;

/**
 * Validates requests that write nothing. A majority of the replicas of each key must hold what was read, without a lock
 * in the way. Nothing is locked or stored.
 *
 * <p>
 * The keys are checked at different moments. A plain write may reach its majority only at the last of them, when
 * another key has changed already. So a request with several keys, of which a plain write has written one, is checked
 * twice.
 */
final class CheckCoordination extends Coordination {
  private static final StoreAnswer LOST = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "a replica gave no answer");

  private final Draft draft;
  private final Executor executor;
  private final boolean isProbe;
  private boolean needsSecondRound;
  private Votes votes;

  /** When the last replica that was asked is late. */
  private long lateAtMillis;

  /** @param isProbe whether the requests have failed, and the check only finds out which anchor is in their way */
  CheckCoordination(Draft draft, boolean isProbe, Executor executor, long timeoutMillis) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.draft = draft;
    this.isProbe = isProbe;
    this.executor = executor;
    this.needsSecondRound = !isProbe && draft.replicas.size() > 1
        && draft.jobs.stream().anyMatch(job -> job.keys().size() > 1)
        && draft.keys.stream().anyMatch(KeyResult::hasPlainWrite);
  }

  /** Asks just enough replicas, the nearest ones first. */
  @Override
  public void start(EventContext context) {
    votes = new Votes(draft.places);
    for (var place : draft.places) {
      var order = place.hasMajority(votes::wasAsked) ? null : ReplicaOrder.of(place.nodes(), context);
      for (int i = 0; order != null && i < order.live() && !place.hasMajority(votes::wasAsked); i++) {
        ask(order.at(i), context);
      }
    }
    context.lateAfter(this, Math.max(1, lateAtMillis - context.now().steadyMillis()));
  }

  private void ask(NodeId node, EventContext context) {
    if (!votes.wasAsked(node) && context.isLive(node)) {
      votes.onAsked(node);
      lateAtMillis = Math.max(lateAtMillis, context.now().steadyMillis() + context.expectedMillis(node));
      var parts = new ArrayList<>(draft.partsOf(node));
      parts.replaceAll(part -> part.isWritten()
          ? new KeyPart(part.key(), part.fingerprint(), part.anchor(), StoredRecord.EMPTY)
          : part);
      boolean isRepeated = false;
      for (var job : draft.jobs) {
        isRepeated |= job.id().setbacks.differences() > Executor.QUICK_FAILURES;
      }
      context.ask(this, node, new BatchStep.Check(epoch(), parts, isRepeated));
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    votes.onAnswer(replica, answer);
    if (votes.hasMajorities() && needsSecondRound) {
      needsSecondRound = false;
      context.dropCalls(this);
      start(context);
    } else if (votes.hasMajorities() && !isProbe) {
      context.end(this);
      draft.jobs.forEach(job -> job.id().spend(spent()));
      executor.batches.onChecked(draft, votes, context);
    } else {
      if (votes.hasNo()) {
        draft.replicas.forEach(node -> ask(node, context));
      }
      if (!votes.isPossible() || votes.hasMajorities()) {
        onTimeout(context);
      }
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onAnswer(replica, LOST, context);
  }

  /** After a vote against them, the requests do not wait for a replica that is late. */
  @Override
  public void onLate(EventContext context) {
    if (context.now().steadyMillis() < lateAtMillis) {
      context.lateAfter(this, lateAtMillis - context.now().steadyMillis());
    } else if (votes.hasNo()) {
      onTimeout(context);
    } else {
      draft.replicas.forEach(node -> ask(node, context));
      context.lateAfter(this, hedgeMillis(votes.awaited(), 0, context));
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    executor.batches.onFailed(draft, votes, context);
  }
}
