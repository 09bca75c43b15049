package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;

/**
 * Where a batch stands on the near path, which commits after one round trip to the nearest other replica and three
 * syncs. It needs three replicas that own all keys, and the executor must be one of them.
 *
 * <ol>
 * <li>The executor votes first. Only after its synced yes does it ask the others, with a mark.
 * <li>A yes to a marked question proves a majority. So its replica also accepts the commit, at ballot -1.
 * <li>At the first such yes, the executor accepts the commit at ballot 0. That commits the batch, because each majority
 * contains one of these two replicas.
 * </ol>
 */
enum NearPath {
  /** No other replica has got the batch yet. */
  AWAITS_OWN_VOTE,
  /** The others have got it with the mark. */
  MARKED,
  /** The executor's vote has failed or is late. The others have no mark, so its acceptance alone commits nothing. */
  GIVEN_UP,
  /** All voters have got the batch at once, without the mark. */
  NOT_TAKEN;

  private static final int REPLICAS = 3;

  /** @param asked the voters of the batch */
  static NearPath choose(Draft draft, List<NodeId> asked, Voters voters, EventContext context) {
    return isFaster(draft, asked, voters, context) && isSafe(draft, asked, context) ? AWAITS_OWN_VOTE : NOT_TAKEN;
  }

  private static boolean isSafe(Draft draft, List<NodeId> asked, EventContext context) {
    return draft.pieces.isEmpty() && asked.contains(context.self())
        && draft.replicas.size() == REPLICAS
        && draft.places.stream().allMatch(place -> place.nodes().owners() == REPLICAS && !place.nodes().isMoving());
  }

  /** The fast path takes the farthest replica and one sync. The slow path takes the nearest one and a sync, twice. */
  private static boolean isFaster(Draft draft, List<NodeId> asked, Voters voters, EventContext context) {
    if (Voters.farMillis(draft.replicas, context) == 0 || context.isSlow(context.self())) {
      return false;
    }
    long nearest = Integer.MAX_VALUE;
    long farthest = 0;
    for (var node : draft.replicas) {
      boolean isPrompt = asked.contains(node) && Voters.isPrompt(node, 0, context);
      if (!node.equals(context.self())) {
        long micros = isPrompt && context.fitness(node).keepsUp()
            ? context.estimates().distanceMicros(node)
            : Integer.MAX_VALUE;
        nearest = Math.min(nearest, micros);
        farthest = Math.max(farthest, micros);
      } else if (!isPrompt) {
        return false;
      }
    }
    long sync = voters.syncMicros();
    return nearest + 3 * sync < Math.min(farthest + sync, 2 * (nearest + sync));
  }

  /** For how long the executor waits for its own disk. It then asks the other replicas, which costs a round trip. */
  static long ownDiskMillis(Voters voters) {
    return 2 * Voters.LAST_VOTE_MILLIS + 2 * voters.syncMicros() / 1_000;
  }
}
