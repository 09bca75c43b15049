package dev.torc.cluster.data.ring;

import java.util.List;

/**
 * The nodes of a slot in their order, as the topology lists them. A key is held by the first N of them. The list is
 * longer than N, because the policy of a key may have a greater one.
 *
 * @param nodes up to {@link #MOST}, or all members if there are fewer; empty if the slot has none in its table
 * @param replicas N of the keys whose policy has none
 */
public record Holders(List<NodeId> nodes, int replicas) {
  /** The greatest N that a key may have. */
  public static final int MOST = 16;
  public static final Holders NONE = new Holders(List.of(), 1);

  public Holders {
    nodes = List.copyOf(nodes);
    if (replicas < 1 || replicas > MOST || nodes.size() > MOST) {
      throw new IllegalArgumentException(nodes.size() + " nodes with N = " + replicas);
    }
  }

  public boolean isNone() { return nodes.isEmpty(); }

  /** @param count N of the key; 0 for the cluster's */
  public List<NodeId> first(int count) {
    int wanted = count == 0 ? replicas : count;
    return wanted < nodes.size() ? nodes.subList(0, wanted) : nodes;
  }

  /** Whether no key with this N gets another replica. */
  public boolean hasSameNodes(Holders other, int count) {
    var mine = first(count);
    var theirs = other.first(count);
    return mine.size() == theirs.size() && mine.containsAll(theirs);
  }
}
