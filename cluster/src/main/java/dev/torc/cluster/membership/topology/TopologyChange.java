package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.Topology;
import java.util.Optional;

/**
 * A change of the topology. If another change wins the epoch, this one is applied again, to the result. So an
 * implementation keeps nothing of an earlier call but caches.
 */
public interface TopologyChange {

  /**
   * The topology of the next epoch, with the council of the present one; empty if the present topology has it. The
   * present topology itself stands for a question: the council is asked whether it is the latest.
   */
  Optional<Topology> on(Topology present);
}
