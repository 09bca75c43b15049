package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import java.util.function.Predicate;

/**
 * The replicas of some keys of a batch.
 *
 * @param replicas N of the keys; 0 is the ring's
 * @param nodes in the epoch of the batch
 */
public record Place(int slot, int replicas, PreferenceList nodes) {

  /** Whether these nodes are most of the owners and, while the slot is moving, most of the next owners. */
  public boolean hasMajority(Predicate<NodeId> among) {
    int owners = 0;
    int next = 0;
    for (int i = 0; i < nodes.size(); i++) {
      if (among.test(nodes.nodes().get(i))) {
        owners += i < nodes.owners() ? 1 : 0;
        next += (int) (nodes.next() >>> i & 1);
      }
    }
    return 2 * owners > nodes.owners() && (!nodes.isMoving() || 2 * next > Long.bitCount(nodes.next()));
  }

  // A batch compares the places of all its keys. The compiler's own methods are slow until Java has optimised them.
  @Override
  public boolean equals(Object other) {
    return other instanceof Place that && slot == that.slot && replicas == that.replicas && nodes.equals(that.nodes);
  }

  @Override
  public int hashCode() {
    return slot;
  }

  public static Place of(Key key, int replicas, Ring ring) {
    return new Place(key.slot(), replicas, ring.preferenceList(key.slot(), replicas));
  }
}
