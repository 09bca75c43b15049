package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Draws peers in a random order. Each is drawn once before any is drawn again, so none waits for long. The cost of a
 * draw does not depend on their number (SWIM, section 4.3).
 */
final class RandomOrder {
  private final RandomGenerator random;
  private NodeId[] order = new NodeId[0];
  private int next;

  RandomOrder(RandomGenerator random) {
    this.random = random;
  }

  void onPeers(List<NodeId> peers) {
    order = peers.toArray(NodeId[]::new);
    next = order.length;
  }

  int size() {
    return order.length;
  }

  /** Must not be called while there are no peers. */
  NodeId next() {
    if (next == order.length) {
      Collections.shuffle(Arrays.asList(order), random);
      next = 0;
    }
    return order[next++];
  }
}
