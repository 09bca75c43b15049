package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Before;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.protocol.acl.UserChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * A change of the wanted state, as an operator or a new node asks for it. The slots follow later ({@link Move}). A
 * change that asks for the present state changes nothing.
 */
public sealed interface OperatorChange extends TopologyChange {

  /**
   * A new node takes the lowest free positions. Or it takes those of a member that is gone for good, unless another
   * node has replaced that member already.
   *
   * @param place the position in it is ignored
   */
  record Join(RingMember place, Optional<NodeId> replaced) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      if (present.hasMember(place.id())) {
        return Optional.empty();
      }
      var members = new ArrayList<>(present.members());
      var gone = replaced.flatMap(present::member);
      members.replaceAll(member -> gone.equals(Optional.of(member)) ? changed(member, Standing.DEAD) : member);
      int weight = gone.map(member -> member.place().weight()).orElse(place.weight());
      members.add(TopologyMember.joining(gone.map(TopologyMember::place)
          .filter(left -> isVacant(left, present) && left.overlaps(place.at(left.position(), weight)))
          .map(left -> place.at(left.position(), weight))
          .orElseGet(
              () -> Placement.in(place.dataCenter(), present.places()).place(place.at(0, weight), all(present)))));
      var next = present.withMembers(members);
      return Optional.of(isFirstElsewhere(present)
          ? new Topology(next.epoch(), next.cluster(), next.members(),
              new Topology.Terms(byCenter(present), next.terms().maxBytesPerSecond()), next.owners(), next.moving(),
              next.since(), next.council(), next.users())
          : next);
    }

    /**
     * Whether the node is the first one outside of the only data centre. The new data centre gets no replicas until an
     * operator wants some there. Otherwise the first node would take a part of every key.
     */
    private boolean isFirstElsewhere(Topology present) {
      return present.terms().copies().isSpread()
          && present.members().stream().noneMatch(it -> it.place().dataCenter().equals(place.dataCenter()))
          && present.members().stream().map(it -> it.place().dataCenter()).distinct().count() == 1;
    }

    private static boolean isVacant(RingMember left, Topology present) {
      return present.members().stream()
          .noneMatch(member -> member.isIn() && !member.id().equals(left.id()) && member.place().overlaps(left));
    }
  }

  /** The member gives its slots away, or is gone for good, or is to hold slots again. */
  record Stand(NodeId id, Standing standing) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      return replaced(present, id, member -> holdsFor(member) ? member : changed(member, standing));
    }

    /** A dead member loses its slots already. As a leaving one, it would block their moves. */
    private boolean holdsFor(TopologyMember member) {
      return member.standing() == standing || member.isDead() && standing == Standing.OUT;
    }
  }

  /** The member gets another share of the slots. It takes the lowest positions that are free for that. */
  record Weigh(NodeId id, int weight) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      return replaced(present, id, member -> member.place().weight() == weight
          ? member
          : member.at(member.place().placement().place(member.place().at(0, weight), all(present)).position(), weight));
    }
  }

  /** The member is in another zone or data centre. */
  record Relocate(NodeId id, String zone, String dataCenter) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      return replaced(present, id, member -> member.movedTo(there(member.place(), present)));
    }

    private RingMember there(RingMember old, Topology present) {
      var same = new RingMember(id, old.position(), old.weight(), zone, dataCenter);
      var placed = Placement.in(dataCenter, present.places()).place(same, all(present));
      return same.equals(old) || placed.scope().equals(old.scope()) ? same : placed;
    }
  }

  /** The members take positions of another kind, those of {@link Placement#ZONES} only where that suits. */
  record Arrange(Placement wanted) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      var centers = centers(present);
      var places = new ArrayList<>(all(present));
      var members = new ArrayList<>(present.members());
      for (int i = 0; i < members.size(); i++) {
        if (members.get(i).isIn() && places.get(i).placement() != wanted
            && centers.contains(places.get(i).dataCenter())) {
          places.set(i, wanted.place(places.get(i), places));
          members.set(i, members.get(i).movedTo(places.get(i)));
        }
      }
      return members.equals(present.members()) ? Optional.empty() : Optional.of(present.withMembers(members));
    }

    /** The data centres that can have the placement. */
    public List<String> centers(Topology present) {
      var places = present.places();
      return places.stream().map(RingMember::dataCenter).distinct()
          .filter(it -> wanted == Placement.RING || Placement.suiting(it, places, present.terms().copies()) == wanted)
          .toList();
    }
  }

  /** Takes back the change of the member that is in progress in the epoch which this one meets. */
  record Cancel(NodeId id) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      return present.member(id).flatMap(member -> Restore.cancelling(member).on(present));
    }
  }

  /** The member gets an earlier entry back. Slots that were handed over return. */
  record Restore(NodeId id, Before wanted) implements OperatorChange {
    /** Takes back the change of the member that is in progress, if there is one. */
    public static Restore cancelling(TopologyMember member) {
      return new Restore(member.id(), member.before().orElse(member.entry()));
    }

    @Override
    public Optional<Topology> on(Topology present) {
      return replaced(present, id, member -> member.as(available(member.place(), present)));
    }

    /**
     * Another member may have taken the positions that a change of the weight has freed. It keeps them. Only a
     * replacement shares the present positions of this member.
     */
    private Before available(RingMember place, Topology present) {
      var earlier = place.at(wanted.position(), wanted.weight());
      var places = all(present);
      return places.stream().anyMatch(it -> it.overlaps(earlier) && !it.overlaps(place))
          ? new Before(wanted.standing(), earlier.placement().place(earlier, places).position(), wanted.weight())
          : wanted;
    }
  }

  /**
   * Another N.
   *
   * @param center the data centre; empty if the replicas are to be spread over all nodes
   * @param isLost whether the data centre is gone for good, with the writes that no other one has acknowledged
   */
  record Replicate(String center, int count, boolean isLost) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      var terms = present.terms();
      var copies = center.isEmpty()
          ? Copies.spread(count)
          : byCenter(present).with(new Copies.OfCenter(center, count, isLost));
      return terms.copies().equals(copies)
          ? Optional.empty()
          : Optional.of(present.withTerms(new Topology.Terms(copies, terms.maxBytesPerSecond())));
    }
  }

  /** An N for each data centre at once, unless they have their own numbers already. */
  record Distribute(Copies copies) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      return Optional.of(present.terms()).filter(it -> it.copies().isSpread())
          .map(it -> present.withTerms(new Topology.Terms(copies, it.maxBytesPerSecond())));
    }
  }

  /** Another pace of moves. */
  record Limit(long maxBytesPerSecond) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      var terms = present.terms();
      return terms.maxBytesPerSecond() == maxBytesPerSecond
          ? Optional.empty()
          : Optional.of(present.withTerms(new Topology.Terms(terms.copies(), maxBytesPerSecond)));
    }
  }

  /**
   * Other users. If there is nothing to change, the council is asked all the same: this node may have missed a later
   * epoch that has other users.
   */
  record ChangeUsers(UserChange change) implements OperatorChange {
    @Override
    public Optional<Topology> on(Topology present) {
      var table = change.on(present.users().table());
      return Optional.of(table.equals(present.users().table()) ? present : present.withUsers(table));
    }

    @Override
    public String toString() {
      return change.toString();
    }
  }

  /**
   * The number of each data centre. If the replicas are spread so far, a data centre gets as many as a key has there at
   * most.
   */
  private static Copies byCenter(Topology present) {
    var copies = present.terms().copies();
    if (!copies.isSpread()) {
      return copies;
    }
    var centers = new TreeMap<NodeId, String>();
    present.members().forEach(it -> centers.put(it.id(), it.place().dataCenter()));
    var names = new TreeSet<>(centers.values());
    if (names.size() == 1) {
      return Copies.of(List.of(new Copies.OfCenter(names.first(), copies.total(), false)));
    }
    var most = new TreeMap<String, Integer>();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var counts = new TreeMap<String, Integer>();
      present.owners().of(slot).first(0).forEach(node -> counts.merge(centers.getOrDefault(node, ""), 1, Integer::sum));
      counts.forEach((center, count) -> most.merge(center, count, Math::max));
    }
    return Copies.of(most.entrySet().stream()
        .map(it -> new Copies.OfCenter(it.getKey(), it.getValue(), false)).toList());
  }

  /** A cancel must keep the member. So a newcomer does not go back to the entry from before its join. */
  private static TopologyMember changed(TopologyMember member, Standing standing) {
    return (member.isJoining() ? member.settled() : member).as(standing);
  }

  private static Optional<Topology> replaced(Topology present, NodeId id, UnaryOperator<TopologyMember> entry) {
    var member = present.member(id);
    if (member.isEmpty() || entry.apply(member.get()).equals(member.get())) {
      return Optional.empty();
    }
    var members = new ArrayList<>(present.members());
    members.replaceAll(it -> it.id().equals(id) ? entry.apply(it) : it);
    return Optional.of(present.withMembers(apart(members, id)));
  }

  /** If the member takes its positions back, the node that replaced it leaves. */
  private static List<TopologyMember> apart(List<TopologyMember> members, NodeId id) {
    var changed = members.stream().filter(member -> member.id().equals(id)).findFirst().orElseThrow();
    return members.stream().map(member -> !member.id().equals(id) && member.isIn() && changed.isIn()
        && member.place().overlaps(changed.place()) ? member.as(Standing.OUT) : member).toList();
  }

  /** A member that leaves keeps its positions until it is gone. */
  private static List<RingMember> all(Topology present) {
    return present.members().stream().map(TopologyMember::place).toList();
  }
}
