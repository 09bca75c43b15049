package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;

/**
 * A peer's health as this node sees it, for INFO, metrics and logs.
 *
 * @param phi how unlikely its silence is
 * @param isDown whether the votes of its monitors are confirmed
 * @param suspectedBy the members whose votes stand against it, by id; with this node if it does not reach the peer
 */
public record PeerHealth(NodeId peer, double phi, boolean isDown, List<NodeId> suspectedBy) {

  public PeerHealth {
    suspectedBy = List.copyOf(suspectedBy);
  }

  public boolean isSuspected() { return isDown || !suspectedBy.isEmpty(); }
}
