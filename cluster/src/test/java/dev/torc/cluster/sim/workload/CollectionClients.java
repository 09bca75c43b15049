package dev.torc.cluster.sim.workload;

import dev.torc.cluster.ring.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.Invariant;
import java.util.List;
import java.util.stream.Stream;

/**
 * All clients of collections in one run: those of one type, those that run transactions on hashes, and those that
 * replace a hash as a whole.
 *
 * <p>
 * Their judges do not know which writes a fault was allowed to take. In a run with such faults, only the other
 * invariants count: each request is answered, no lock stays, and the replicas become equal.
 */
public final class CollectionClients {
  private final JudgedWorkload ofType;
  private final TransferWorkload transfers;
  private final PublicationWorkload publications;

  public CollectionClients(SimCluster cluster, JudgedWorkload ofType) {
    this.ofType = ofType;
    this.transfers = new TransferWorkload(cluster);
    this.publications = new PublicationWorkload(cluster);
    cluster.oracle().leaveOut(keys());
    if (cluster.config().mayLoseWrites()) {
      cluster.violations().excuse(Invariant.ELEMENTS_ARE_AS_WRITTEN);
      cluster.violations().excuse(Invariant.COUNTERS_ARE_RIGHT);
    }
  }

  /** The seed chooses the type: a hash, a sorted set, a queue, or counters. */
  public static CollectionClients of(SimCluster cluster) {
    return new CollectionClients(cluster, switch (cluster.kernel().stream("type", 0).nextInt(4)) {
      case 0 -> new CollectionWorkload(cluster);
      case 1 -> new OrderedWorkload(cluster);
      case 2 -> new QueueWorkload(cluster);
      default -> new CounterWorkload(cluster);
    });
  }

  /** The keys and the elements whose names are known. */
  public List<Key> keys() {
    return Stream.of(ofType.keys(), PublicationWorkload.keys(), TransferWorkload.keys()).flatMap(List::stream).toList();
  }

  /** @param clients how many clients use the type */
  public void go(int clients) {
    for (int i = 0; i < clients; i++) {
      ofType.go();
    }
    transfers.go();
    publications.go();
  }

  /** Runs after all faults end, when the replicas are equal. */
  public void check() {
    ofType.check();
    transfers.check();
    publications.check();
  }
}
