package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Member;
import java.util.List;

/**
 * What gossip keeps for the next start. Each value is on disk when the method returns. If it cannot be written, the
 * method throws an {@link dev.torc.engine.config.EngineException}.
 */
public interface Keeping {
  void members(List<Member> members);

  /** @param policies those that were set at run time */
  void policies(PolicyTable policies);

  void topology(Topology topology);

  void votes(AcceptorState votes);

  /**
   * Changes that follow from this node's configuration are made. The next start compares with these settings.
   *
   * @param left the changes that the next start must still ask for
   */
  void configured(List<OperatorChange> left);

  /** The node has asked for the layout of the cluster from which it was restored. No later start does that again. */
  void dropFormerLayout();

  /** The stores compare steps with this ring from now on. Called before any event loop follows the ring. */
  void onRing(Ring ring);
}
