package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses the members that vote on the epoch after the next one. Members that are up come first, then members that
 * stay, then members of the present council. A new seat goes to a data centre, then to a zone, that has none.
 */
final class Council {
  private Council() {}

  /** The ids of the next council. Dead members have no seat. */
  static List<NodeId> of(List<TopologyMember> members, List<Seat> present, Predicate<NodeId> isUp) {
    var left = new ArrayList<>(members.stream().filter(member -> !member.isDead()).toList());
    var seated = new TreeSet<NodeId>();
    present.forEach(seat -> seated.add(seat.node()));
    int seats = Topology.seats(left.size());
    var chosen = new ArrayList<RingMember>();
    while (chosen.size() < seats && !left.isEmpty()) {
      var best = left.stream().min(Comparator.comparing((TopologyMember member) -> !isUp.test(member.id()))
          .thenComparing(member -> !member.isIn())
          .thenComparing(member -> !seated.contains(member.id()))
          .thenComparing(member -> chosen.stream().anyMatch(it -> it.dataCenter().equals(member.place().dataCenter())))
          .thenComparing(member -> chosen.stream().anyMatch(it -> isOneZone(it, member.place())))
          .thenComparing(TopologyMember::id)).orElseThrow();
      left.remove(best);
      chosen.add(best.place());
    }
    return chosen.stream().map(RingMember::id).toList();
  }

  private static boolean isOneZone(RingMember one, RingMember other) {
    return one.dataCenter().equals(other.dataCenter()) && one.zone().equals(other.zone());
  }
}
