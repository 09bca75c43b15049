package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.batch.KeyPart;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.message.Fitness;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.BatchAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which replicas vote on the batches of an executor, and which votes are worth waiting for.
 *
 * <p>
 * Each ledger keeps a batch until all its voters have sent a watermark. So a replica is left out if it cannot store, or
 * if another ledger lacks its watermark. It gets hints, like one that is down. It still votes if a majority needs it.
 */
final class Voters {

  /** A late vote adds to a replica's score, and one in time takes away from it. */
  private static final int LATE_SCORE = 4;

  private final Map<NodeId, Integer> scores = new TreeMap<>();

  /** The voters whose watermarks a ledger has lacked at its last vote, by the node of that ledger. */
  private final Map<NodeId, List<NodeId>> unsettled = new TreeMap<>();

  List<NodeId> of(Draft draft, EventContext context) {
    var voters = new ArrayList<>(draft.replicas);
    voters.removeIf(node -> !context.isLive(node));
    unsettled.keySet().removeIf(node -> !context.isLive(node));
    for (var node : draft.replicas) {
      if ((!stores(node, draft, context) || isUnsettled(node, voters, draft)) && !draft.needsEveryVote()
          && draft
              .hasMajorities(other -> !other.equals(node) && voters.contains(other) && stores(other, draft, context))) {
        voters.remove(node);
      }
    }
    return voters;
  }

  private static boolean stores(NodeId node, Draft draft, EventContext context) {
    var fitness = context.fitness(node);
    return fitness.isFitTo(Fitness.Duty.STORE)
        || (!fitness.has(Fitness.Trouble.DISK_FAILING) && draft.partsOf(node).stream().noneMatch(KeyPart::addsValues));
  }

  /**
   * A ledger that lacks the watermarks of a majority is the one that is cut off. It may also hold locks that it cannot
   * recover, so a batch that keeps failing does not depend on any such report.
   */
  private boolean isUnsettled(NodeId node, List<NodeId> voters, Draft draft) {
    return !unsettled.isEmpty() && draft.failures() <= Executor.QUICK_FAILURES
        && voters.stream().map(voter -> unsettled.getOrDefault(voter, List.of()))
            .anyMatch(lacked -> lacked.contains(node) && !draft.hasMajorities(lacked::contains));
  }

  void onYes(NodeId voter, BatchAnswer.Yes yes) {
    unsettled.compute(voter, (same, before) -> yes.unsettled().isEmpty() ? null : yes.unsettled());
  }

  /** @param isLate whether the slow path would have been faster than this vote */
  void onTimed(NodeId voter, boolean isLate) {
    int score = Math.min(2 * LATE_SCORE, scores.getOrDefault(voter, 0) + (isLate ? 1 : -1));
    scores.compute(voter, (same, before) -> score <= 0 ? null : score);
  }

  boolean isLate(NodeId voter) {
    return scores.getOrDefault(voter, 0) >= LATE_SCORE;
  }
}
