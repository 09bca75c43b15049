package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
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
 * @param commitMillis the time of its changes, or {@link #NO_COMMIT_TIME}. From format 7 on
 */
public record BatchHeader(long id, long epoch, long stampMillis, long deadlineMillis, long keepMillis,
    long patienceMillis, List<Place> places, List<NodeId> voters, long commitMillis) {

  /** Before the executor has chosen one, and while a member has format 6. */
  public static final long NO_COMMIT_TIME = 0;

  /** Of a small batch among quick replicas. */
  public static final long LEAST_PATIENCE_MILLIS = 150;

  /** A lock for which clients have waited long gets this part of its patience. */
  public static final int HASTENED_PARTS = 3;

  public BatchHeader(long id, long epoch, long stampMillis, long deadlineMillis, long keepMillis, long patienceMillis,
      List<Place> places, List<NodeId> voters) {
    this(id, epoch, stampMillis, deadlineMillis, keepMillis, patienceMillis, places, voters, NO_COMMIT_TIME);
  }

  public BatchHeader withCommitTime(long millis) {
    return new BatchHeader(id, epoch, stampMillis, deadlineMillis, keepMillis, patienceMillis, places, voters, millis);
  }

  /** The time under which its changes are logged. The stamp keeps a batch without a commit time whole. */
  public long timeMillis() {
    return commitMillis == NO_COMMIT_TIME ? stampMillis : commitMillis;
  }

  /**
   * The writes of a key as its replicas store them. Their version reaches the commit time, so a batch that reads the
   * key gets no earlier one.
   */
  public StoredRecord committed(StoredRecord writes) {
    long hlc = Hlc.atMillis(commitMillis);
    return writes.isEmpty() || writes.version().greatestHlc() >= hlc ? writes : writes.seen(new Dot(Dot.BATCHES, hlc));
  }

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
