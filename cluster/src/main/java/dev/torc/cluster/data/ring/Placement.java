package dev.torc.cluster.data.ring;

import java.util.BitSet;
import java.util.List;

/** How the nodes of a data centre get their positions. A ring may have members of both kinds. */
public enum Placement {
  /** Each position has one node in the whole cluster. So a node shares slots with most others. */
  RING(0),
  /**
   * Each position has one node in each zone, and these nodes hold the same slots. So there are few sets of replicas:
   * more requests share a batch, and two failed nodes rarely share a slot (copysets: Cidon et al., 2013).
   */
  ZONES(RingMember.FIRST_IN_ZONE);

  private final int firstPosition;

  Placement(int firstPosition) {
    this.firstPosition = firstPosition;
  }

  /** The placement that the data centre has. A new one has {@link #RING}. */
  public static Placement in(String center, List<RingMember> members) {
    return members.stream().anyMatch(it -> it.dataCenter().equals(center) && it.placement() == ZONES) ? ZONES : RING;
  }

  /** {@link #ZONES} if each zone of the data centre holds exactly one replica of each key. */
  public static Placement suiting(String center, List<RingMember> members, Copies copies) {
    long zones = members.stream().filter(it -> copies.isSpread() || it.dataCenter().equals(center))
        .map(it -> List.of(it.dataCenter(), it.zone())).distinct().count();
    return zones > 1 && zones == copies.in(center) ? ZONES : RING;
  }

  /** The node at the lowest positions that no other member holds. */
  public RingMember place(RingMember node, List<RingMember> members) {
    var scope = node.at(firstPosition, 1).scope();
    var held = new BitSet();
    members.stream().filter(it -> !it.id().equals(node.id()) && it.scope().equals(scope))
        .forEach(it -> held.set(it.position(), it.position() + it.weight()));
    int position = held.nextClearBit(firstPosition);
    while (held.nextSetBit(position) >= 0 && held.nextSetBit(position) < position + node.weight()) {
      position = held.nextClearBit(held.nextSetBit(position));
    }
    return node.at(position, node.weight());
  }

  /** The position of a founder, behind those with lower ids. */
  public int rank(RingMember founder, List<RingMember> founders) {
    var scope = founder.at(firstPosition, 1).scope();
    return firstPosition + founders.stream()
        .filter(it -> it.id().compareTo(founder.id()) < 0 && it.at(firstPosition, 1).scope().equals(scope))
        .mapToInt(RingMember::weight).sum();
  }
}
