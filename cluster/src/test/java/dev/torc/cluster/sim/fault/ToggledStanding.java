package dev.torc.cluster.sim.fault;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.topology.TopologyChange;
import java.util.ArrayList;
import java.util.Optional;

/** A member that is in goes out, unless too few would stay. One that is out comes in again. */
final class ToggledStanding implements TopologyChange {
  private final NodeId id;
  private final int minMembers;
  private Standing wanted;

  ToggledStanding(NodeId id, int minMembers) {
    this.id = id;
    this.minMembers = minMembers;
  }

  @Override
  public Optional<Topology> on(Topology present) {
    if (!present.hasMember(id)) {
      return Optional.empty();
    }
    var member = present.member(id).orElseThrow();
    var copies = present.terms().copies();
    var center = member.place().dataCenter();
    long in = present.members().stream().filter(it -> it.isIn()
        && (copies.isSpread() || it.place().dataCenter().equals(center))).count();
    int minMembers = copies.isSpread() ? this.minMembers : copies.in(center);
    if (wanted == null) {
      wanted = member.isIn() && in > minMembers ? Standing.OUT : Standing.IN;
    }
    if (member.standing() == wanted || (wanted == Standing.OUT && in <= minMembers)) {
      return Optional.empty();
    }
    var members = new ArrayList<>(present.members());
    members.remove(member);
    members.add(member.as(wanted));
    return Optional.of(present.withMembers(members));
  }
}
