package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.quorum.operation.Coordination;

/** The receiver of an expected answer. */
sealed interface Call {
  /**
   * An operation of this coordinator. The answer comes from a replica.
   *
   * @param step null if the request is no step
   * @param mayWait whether the answer may wait for other nodes: for a whole operation, or for the end of a lock
   * @param bytes of the request's values
   * @param askedAt in steady milliseconds
   */
  record OfOperation(long id, Coordination operation, NodeId replica, StoreStep step, boolean mayWait, long bytes,
      long askedAt) implements Call {}

  /**
   * A peer that has this node's store perform a step.
   *
   * @param id the peer's own id of the step
   */
  record OfPeer(long origin, long id) implements Call {}

  /**
   * A peer whose write this node's store merges. Such a step takes as long as a write of this node. So it measures this
   * node's disk, even while other replicas coordinate this node's writes.
   *
   * @param askedAt in steady milliseconds
   */
  record OfWriter(long origin, long id, NodeId store, int slot, long bytes, long askedAt) implements Call {}
}
