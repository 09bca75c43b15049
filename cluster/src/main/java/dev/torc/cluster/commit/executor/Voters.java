package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Which replicas vote on the batches of an executor, and which votes are worth waiting for.
 *
 * <p>
 * Each ledger keeps a batch until all its voters have sent a watermark. So a replica is left out if it cannot store, or
 * if another ledger lacks its watermark. It gets hints, like one that is down. It still votes if a majority needs it.
 */
final class Voters {

  /** The slow path takes about this long without a distance, so the last vote is awaited no longer. */
  static final long LAST_VOTE_MILLIS = 10;

  /** The voters whose watermarks a ledger has last reported as overdue, by the node of that ledger. */
  private final Map<NodeId, List<NodeId>> unsettled = new TreeMap<>();

  /** When the writes of a batch were last sent to a voter after their outcome. */
  private final Map<NodeId, Long> lackedWritesMillis = new TreeMap<>();
  private long syncMicros;

  List<NodeId> of(Draft draft, EventContext context) {
    // An executor that has been idle has no recent vote, and a node has many executors.
    onReport(context.self(), context.unsettledVoters());
    var voters = new ArrayList<>(draft.replicas);
    voters.removeIf(node -> !context.isLive(node));
    unsettled.keySet().removeIf(node -> !context.isLive(node));
    lackedWritesMillis.keySet().removeIf(node -> !context.isLive(node));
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
   * recover, so a batch that keeps failing does not depend on the reports of a minority.
   */
  private boolean isUnsettled(NodeId node, List<NodeId> voters, Draft draft) {
    if (unsettled.isEmpty()) {
      return false;
    }
    Predicate<NodeId> reports = voter -> unsettled.get(voter) instanceof List<NodeId> lacked && lacked.contains(node)
        && !draft.hasMajorities(lacked::contains) && voters.contains(voter);
    return draft.failures() <= Executor.QUICK_FAILURES
        ? voters.stream().anyMatch(reports)
        : draft.hasMajorities(reports);
  }

  void onReport(NodeId ledger, List<NodeId> lacked) {
    unsettled.compute(ledger, (same, before) -> lacked.isEmpty() ? null : lacked);
  }

  /** The estimate rises slowly, so that cold code and single stalls do not count. */
  void onOwnVote(long millis) {
    syncMicros = Math.min(1_000 * millis, syncMicros + (1_000 * millis - syncMicros) / 8);
  }

  /** How long the executor's own ledger takes for a vote. */
  long syncMicros() {
    return syncMicros;
  }

  void onLackedWrites(NodeId voter, Moment now) {
    lackedWritesMillis.put(voter, now.steadyMillis());
  }

  /**
   * Whether the voter has got writes after their outcome since this time. The next batch of their keys may have passed
   * them, and is refused too. So the writes come with the outcomes for a while, which ends that series.
   */
  boolean hasLackedWrites(NodeId voter, long sinceMillis) {
    return lackedWritesMillis.getOrDefault(voter, Long.MIN_VALUE) >= sinceMillis;
  }

  /** The distance of the nearest majority of these nodes. */
  static long majorityMicros(List<NodeId> nodes, EventContext context) {
    var distances = new long[nodes.size()];
    Arrays.setAll(distances, i -> context.estimates().distanceMicros(nodes.get(i)));
    Arrays.sort(distances);
    return distances[distances.length / 2];
  }

  /** The greatest distance of these nodes; 0 if a busy machine alone may explain it. */
  static long farMillis(List<NodeId> nodes, EventContext context) {
    long millis = context.estimates().farthestMillis(nodes);
    return 1_000 * millis > Remoteness.FIRST_STEP_MICROS ? millis : 0;
  }

  /** Whether the node's votes are in time, and it was not silent before it was asked {@code agoMillis} ago. */
  static boolean isPrompt(NodeId node, long agoMillis, EventContext context) {
    return !context.estimates().votesLate(node) && context.silentMillis(node) <= agoMillis + LAST_VOTE_MILLIS;
  }
}
