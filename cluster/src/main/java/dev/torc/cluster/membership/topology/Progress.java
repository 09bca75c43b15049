package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;

/** What the node that moves slots knows of the others. */
public interface Progress {
  boolean isUp(NodeId node);

  /** Whether the node has been up for so long that the other members reach it, too. */
  default boolean isUpForAll(NodeId node) {
    return isUp(node);
  }

  /** Whether a node that is declared dead has answered after that. One that has just stopped may still count as up. */
  default boolean hasReturned(NodeId node) {
    return isUp(node);
  }

  /** Whether the node has all that the owners of the slot held in that epoch. */
  boolean isReady(NodeId node, int slot, long sinceEpoch);

  /** Whether a node that is up has still to get ready for a slot. */
  default boolean isCopying() { return false; }

  /** Whether no node has got on with the slot for long, since it began to move in that epoch. */
  boolean isStuck(int slot, long sinceEpoch);

  /** Whether the node holds no record and no hint, so that nothing is lost with it. */
  boolean isEmpty(NodeId node);

  /** How many slots may move at a time. */
  int slotsAtOnce();

  /** Every N that keys may have: 0 for the cluster's, and those of the policies. */
  List<Integer> counts();
}
