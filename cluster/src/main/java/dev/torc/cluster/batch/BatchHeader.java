package dev.torc.cluster.batch;

import dev.torc.cluster.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What every node needs to know of a batch to decide its outcome, or to forget it.
 *
 * @param id never used again
 * @param epoch in which the replicas were chosen
 * @param stampMillis the executor's wall time, raised above all fences that it knows
 * @param deadlineMillis the least deadline of the requests. No replica votes yes after it
 * @param keepMillis the greatest one. The replies are kept until then
 * @param patienceMillis how old a lock may become before its replica starts a recovery
 * @param places of all keys, each once. The first one is the <em>home</em>, whose replicas are the acceptors of Paxos
 * @param voters the replicas that were not down
 */
public record BatchHeader(long id, long epoch, long stampMillis, long deadlineMillis, long keepMillis,
    long patienceMillis, List<Place> places, List<NodeId> voters) {

  /** Of a small batch among quick replicas. */
  public static final long LEAST_PATIENCE_MILLIS = 150;

  /** The ids of an executor are consecutive. So their upper half tells executors apart, well enough for fairness. */
  public static int executor(long id) {
    return (int) (id >>> Integer.SIZE);
  }

  public Place home() {
    return places.getFirst();
  }

  /** Whether these nodes are a majority of the replicas of each key. */
  public boolean hasMajorities(Predicate<NodeId> among) {
    for (var place : places) {
      if (!place.hasMajority(among)) {
        return false;
      }
    }
    return true;
  }

  /** The replicas of these places, each once. */
  public static List<NodeId> replicas(List<Place> places) {
    var replicas = new ArrayList<NodeId>();
    for (var place : places) {
      for (var node : place.nodes().nodes()) {
        if (!replicas.contains(node)) {
          replicas.add(node);
        }
      }
    }
    return replicas;
  }
}
