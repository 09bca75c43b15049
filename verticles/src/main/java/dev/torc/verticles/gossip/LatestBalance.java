package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.membership.topology.Target;
import java.util.function.Supplier;

/**
 * The balance of a topology, computed when it is first read. Slots move in hundreds of epochs, and operators look at
 * few of them. Any thread may read it.
 */
final class LatestBalance implements Supplier<Balance> {
  private final Topology topology;
  private final Target target;
  private final PolicyTable policies;
  private Balance balance;

  /** @param target of the same node, and shared by its topologies, because they mostly have the same members */
  LatestBalance(Topology topology, Target target, PolicyTable policies) {
    this.topology = topology;
    this.target = target;
    this.policies = policies;
  }

  @Override
  public Balance get() {
    synchronized (target) {
      if (balance == null) {
        balance = Balance.of(topology, target, ReplicaCounts.of(policies).inUse());
      }
      return balance;
    }
  }
}
