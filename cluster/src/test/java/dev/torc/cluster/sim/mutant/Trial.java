package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Invariant;
import java.util.Map;

/** A kind of run in which a mutant is sought. */
interface Trial {
  /** Whether the laws of the workload hold under the faults of this seed. */
  default boolean fits(long seed) {
    return true;
  }

  Map<Invariant, String> broken(Mutant mutant, long seed);
}
