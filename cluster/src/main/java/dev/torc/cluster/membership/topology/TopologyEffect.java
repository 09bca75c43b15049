package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.message.TopologyMessage;

/**
 * What an {@link Agreement} asks of its shell. The shell performs the effects in their order. If a write fails, it
 * drops the later effects of that event. A change that has ended in them gets an uncertain result.
 */
public sealed interface TopologyEffect {

  /** Send a message. It may get lost, and a failure needs no report. One to this node is delivered at once. */
  record Send(NodeId to, TopologyMessage message) implements TopologyEffect {}

  /** Persist the votes, after the topology of the last {@link Follow}. They are synced before any later effect. */
  record SaveVotes(AcceptorState votes) implements TopologyEffect {}

  /** Persist the topology, synced before any later effect. This node follows it from now on. */
  record Follow(Topology topology) implements TopologyEffect {}

  /**
   * A change of this node has ended.
   *
   * @param isDone whether the topology has the change; false if no live majority chose it in time
   */
  record Ended(long change, boolean isDone) implements TopologyEffect {}

  /**
   * This node has decided alone, because the council is lost.
   *
   * @param change the number of the request
   * @param slotsInDoubt how many slots may have lost writes
   */
  record Recovered(long change, int slotsInDoubt) implements TopologyEffect {}

  /** A recovery has changed nothing, because slots would lose writes, and the operator has not accepted that. */
  record Declined(long change, int slotsInDoubt) implements TopologyEffect {}
}
