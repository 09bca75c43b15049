package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import java.util.List;

/** Clients with keys of their own, whose answers are compared with their writes after the run. */
public interface JudgedWorkload {
  /** The keys that all replicas must hold in the same way at the end. */
  List<Key> keys();

  /** Starts one more client. */
  void go();

  /** Runs after all faults end, when the replicas are equal. */
  void check();
}
