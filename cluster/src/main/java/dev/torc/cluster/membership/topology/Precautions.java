package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds changes that are impossible, and those that would risk data or availability. An operator may take a risk.
 *
 * @param isUp whether the node can be reached
 * @param name for the texts
 * @param counts each N that keys may have; 0 for that of the cluster
 */
public record Precautions(Predicate<NodeId> isUp, Function<NodeId, String> name, List<Integer> counts) {

  /**
   * The reason to refuse the change; empty if there is none. Another pace and other users move no slot, so they risk
   * nothing.
   */
  public Optional<String> against(OperatorChange change, Topology present) {
    var next = change.on(present);
    if (next.isEmpty() || change instanceof OperatorChange.Limit || change instanceof OperatorChange.ChangeUsers) {
      return Optional.empty();
    }
    return declaredDead(change, present).or(() -> givenUp(change)).or(() -> tooFew(present, next.get()))
        .or(() -> unreached(next.get(), 0)).or(() -> deadNode(change).flatMap(id -> unreachedPrefix(next.get())))
        .or(() -> change instanceof OperatorChange.Join ? Optional.empty() : withoutMajority(next.get()));
  }

  /** The reason why not even a forced change can be made; empty if there is none. */
  Optional<String> whyImpossible(OperatorChange change, Topology present) {
    var copies = present.terms().copies();
    return switch (change) {
      case OperatorChange.Weigh it when !present.hasMember(it.id()) -> gone(it.id());
      case OperatorChange.Relocate it when !present.hasMember(it.id()) -> gone(it.id());
      case OperatorChange.Cancel it when !present.hasMember(it.id()) -> gone(it.id());
      case OperatorChange.Replicate it when it.center().isEmpty() && !copies.isSpread() ->
        Optional.of("each data centre has its own number: " + copies + ". Name the one to change");
      case OperatorChange.Replicate it when !it.center().isEmpty() && !hasCenter(it, present) ->
        Optional.of("no node is in the data centre '" + it.center() + "'; there are "
            + listed(present.members().stream().map(member -> member.place().dataCenter())));
      case OperatorChange.Distribute it -> lackingCenter(it.copies(), present)
          .map(center -> "too few nodes are in the data centre '" + center + "'. N stays " + copies
              + "; torc topology replicas sets it for each data centre");
      case OperatorChange.Arrange it when it.centers(present).isEmpty() ->
        Optional.of("placement by zones needs several zones, as many as replicas; N is " + copies
            + ", and the zones are " + listed(present.places().stream().map(RingMember::zone)));
      default -> exceededLimit(change, present);
    };
  }

  private Optional<String> gone(NodeId id) {
    return Optional.of(name.apply(id) + " is not a member");
  }

  /** A data centre keeps its number when its last member has gone, as after a recovery. It can then be given up. */
  private static boolean hasCenter(OperatorChange.Replicate change, Topology present) {
    return present.members().stream().anyMatch(it -> it.place().dataCenter().equals(change.center()))
        || change.count() == 0
            && present.terms().copies().centers().stream().anyMatch(it -> it.center().equals(change.center()));
  }

  private static String listed(Stream<String> names) {
    return names.distinct().sorted().collect(Collectors.joining(", "));
  }

  private static Optional<String> exceededLimit(OperatorChange change, Topology present) {
    try {
      change.on(present);
      return Optional.empty();
    } catch (IllegalArgumentException beyondLimit) {
      return Optional.of(beyondLimit.getMessage());
    }
  }

  /** The node that the change declares dead. */
  public static Optional<NodeId> deadNode(OperatorChange change) {
    return switch (change) {
      case OperatorChange.Stand stand when stand.standing() == Standing.DEAD -> Optional.of(stand.id());
      case OperatorChange.Join join -> join.replaced();
      default -> Optional.<NodeId>empty();
    };
  }

  private Optional<String> declaredDead(OperatorChange change, Topology present) {
    return deadNode(change).filter(id -> isUp.test(id) && present.hasMember(id))
        .map(id -> name.apply(id) + " is up. It can leave, and its data stays complete meanwhile");
  }

  /** The reason to refuse the next topology, if it leaves fewer nodes than replicas. */
  private static Optional<String> tooFew(Topology present, Topology next) {
    var copies = next.terms().copies();
    var centers = copies.isSpread() ? List.of("") : copies.centers().stream().map(Copies.OfCenter::center).toList();
    for (var center : centers) {
      long before = holders(present, center);
      long after = holders(next, center);
      if (after < copies.in(center) && after < before) {
        return Optional.of("only " + after + (after == 1 ? " node" : " nodes") + " would stay"
            + (center.isEmpty() ? "" : " in " + center) + ", and each key is to have " + copies.in(center)
            + " replicas" + (center.isEmpty() ? "" : " there"));
      }
    }
    return hasHolder(present) && !hasHolder(next)
        ? Optional.of("no node would stay in a data centre that is to have replicas")
        : Optional.empty();
  }

  private static boolean hasHolder(Topology topology) {
    return topology.places().stream().anyMatch(it -> topology.terms().copies().in(it.dataCenter()) > 0);
  }

  /** A data centre for which these numbers would leave fewer replicas than the members can hold. */
  private static Optional<String> lackingCenter(Copies copies, Topology topology) {
    long placed = copies.centers().stream().mapToLong(it -> Math.min(it.count(), holders(topology, it.center()))).sum();
    int needed = placed < Math.min(copies.total(), holders(topology, "")) ? copies.total() : 1;
    return copies.centers().stream().filter(it -> holders(topology, it.center()) < Math.min(needed, it.count()))
        .map(Copies.OfCenter::center).findFirst();
  }

  /** @param center empty for all */
  private static long holders(Topology topology, String center) {
    return topology.members().stream().filter(TopologyMember::isIn)
        .filter(member -> center.isEmpty() || member.place().dataCenter().equals(center)).count();
  }

  private Optional<String> givenUp(OperatorChange change) {
    return change instanceof OperatorChange.Replicate it && it.isLost()
        ? Optional.of("no node of " + it.center() + " can be reached, so writes that only this data centre has "
            + "acknowledged would be given up")
        : Optional.empty();
  }

  /** The wanted owners must reach a quorum. A node that joins is not among them, because it has not started yet. */
  private Optional<String> withoutMajority(Topology next) {
    if (next.places().stream().map(RingMember::id).allMatch(isUp)) {
      return Optional.empty();
    }
    var target = next.target(PositionTable.EMPTY);
    for (var range : target.ranges()) {
      var nodes = target.preferenceList(range.from()).nodes();
      long up = nodes.stream().filter(isUp).count();
      if (2 * up <= nodes.size()) {
        return Optional.of("of the " + nodes.size() + " nodes that are to hold slot " + range.from() + ", " + up
            + " can be reached");
      }
    }
    return Optional.empty();
  }

  /** No copy waits for a dead owner, so the writes of a prefix may go with it. Those with N 1 go with their disk. */
  private Optional<String> unreachedPrefix(Topology next) {
    return counts.stream().filter(count -> count > 1).flatMap(count -> unreached(next, count).stream()).findFirst();
  }

  /** Half of the owners of each slot must be up. They alone can give its data to the next ones. */
  private Optional<String> unreached(Topology next, int count) {
    for (int slot = 0; slot < Slot.COUNT; slot = next.endOfRun(slot)) {
      var owners = next.owners().of(slot).first(count);
      long up = owners.stream().filter(isUp).count();
      if (2 * up < owners.size()) {
        return Optional.of("of the " + owners.size() + " nodes that hold slot " + slot
            + (count == 0 ? "" : " for prefixes with N " + count) + ", " + up + " can be reached");
      }
    }
    return Optional.empty();
  }
}
