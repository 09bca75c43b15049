package dev.torc.cluster.commit.executor;

import static dev.torc.cluster.data.batch.BatchHeader.LEAST_PATIENCE_MILLIS;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;

/**
 * Gives the batches of an executor their headers. A recovery aborts a batch that has not reached all replicas. So its
 * locks may last for two round trips to the farthest voter, and large and slow batches get more time. A quick failure
 * earns none, because the next lock would only last longer if the executor became sick.
 */
final class Headers {
  private long voteMillis;

  /** @param fenceMillis the greatest fence that the executor knows */
  BatchHeader of(Draft draft, long id, long fenceMillis, List<NodeId> voters, EventContext context) {
    long deadline = Long.MAX_VALUE;
    long keep = 0;
    int slowFailures = 0;
    for (var job : draft.jobs) {
      deadline = Math.min(deadline, job.id().request.deadlineMillis());
      keep = Math.max(keep, job.id().request.deadlineMillis());
      slowFailures = Math.max(slowFailures, job.id().setbacks.slowFailures());
    }
    long networkMillis = 2 * context.estimates().farthestMillis(voters);
    long patience = Math.max(LEAST_PATIENCE_MILLIS + networkMillis, 3 * voteMillis) + ByteTime.millis(draft.bytes) / 4;
    if (!draft.pieces.isEmpty()) {
      // A request with little time must outlast a silent voter.
      patience = Math.clamp(draft.leftMillis(context) / 6, LEAST_PATIENCE_MILLIS, StagingCoordination.SILENT_MILLIS)
          + networkMillis;
    }
    if (slowFailures > Executor.QUICK_FAILURES) {
      // More time than the requests have helps none, and a lost outcome would lock the keys for all of it.
      long maxMillis = Math.max(context.config().timeoutMillis(), draft.leftMillis(context));
      patience = Math.max(patience,
          Math.min(patience << Math.min(slowFailures - Executor.QUICK_FAILURES, 2), maxMillis));
    }
    return new BatchHeader(id, context.ring().epoch(), Math.max(context.now().wallMillis(), fenceMillis + 1), deadline,
        keep, patience, draft.places, voters);
  }

  /** A batch was committed within this time. */
  void onVoted(long millis, long bytes) {
    long usual = Math.min(millis - ByteTime.millis(bytes) / 4, 2 * voteMillis + LEAST_PATIENCE_MILLIS / 3);
    voteMillis = Math.max(usual, voteMillis - voteMillis / 8 - 1);
  }
}
