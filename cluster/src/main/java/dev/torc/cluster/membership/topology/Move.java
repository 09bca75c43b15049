package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Brings the owners of some slots nearer to the wanted ones. A slot takes two epochs. In the first one, its next owners
 * are named, and requests need both sets. In the second one they become the owners, because all new ones are ready.
 *
 * <p>
 * One epoch ends the move of some slots and begins that of others. A slot is called off if other owners are wanted by
 * now, or if its new owners make no progress. Its owners then simply stay.
 *
 * <p>
 * The slots with the fewest new owners move first. While most owners of a slot have held it before, a request need not
 * wait for a new one, whose code is not compiled yet. Slots with several new owners come when these have served others.
 */
public final class Move implements TopologyChange {
  /** More slots would need both sets for longer, because all their records are written meanwhile. */
  public static final int MOST_SLOTS = 256;

  private Progress progress;
  private final Function<Topology, SlotTable> wanted;
  /** The wanted owners of the latest topology. */
  private SlotTable target = SlotTable.EMPTY;
  /** What is left to do in the epoch below. */
  private Rest rest = new Rest(new int[0], new int[0], new int[0]);
  private long epoch;
  private List<Integer> counts = List.of();
  /** The last question and its answer. While a slot gets ready, the same question comes many times a second. */
  private Topology asked;
  private Progress known;
  private Optional<Topology> answer = Optional.empty();

  /**
   * The slots that are not settled.
   *
   * @param moving have next owners
   * @param reordered have the wanted owners in another order, so nothing has to move
   * @param apart have other owners than the wanted ones; those with the fewest new ones come first
   */
  private record Rest(int[] moving, int[] reordered, int[] apart) {
    private boolean isNone() { return moving.length + reordered.length + apart.length == 0; }
  }

  /** @param wanted the wanted owners, as {@link Target} computes them */
  public Move(Progress progress, Function<Topology, SlotTable> wanted) {
    this.progress = progress;
    this.wanted = wanted;
  }

  void onProgress(Progress newProgress) {
    progress = newProgress;
  }

  @Override
  public Optional<Topology> on(Topology present) {
    if (present != asked || !progress.equals(known)) {
      answer = next(present);
      asked = present;
      known = progress;
    }
    return answer;
  }

  private Optional<Topology> next(Topology present) {
    if (present.members().stream().anyMatch(this::hasReturned)) {
      return Optional.of(present.withMembers(present.members().stream()
          .map(member -> hasReturned(member) ? member.as(Standing.OUT) : member).toList()));
    }
    if (present.members().stream().anyMatch(member -> member.isDead() && progress.isUp(member.id()))) {
      // It will answer or go down.
      return Optional.empty();
    }
    target = wanted.apply(present);
    if (epoch != present.epoch() || !counts.equals(progress.counts())) {
      epoch = present.epoch();
      counts = progress.counts();
      rest = rest(present);
    }
    var plan = new Plan(present);
    var moved = plan.owners.isEmpty() && plan.moving.isEmpty()
        ? present
        : present.withSlots(plan.owners, plan.moving, plan.changed);
    var staying = present.members().stream().filter(member -> !mayGo(member, moved)).toList();
    if (staying.size() < present.members().size()) {
      return Optional.of(moved.without(staying, present.epoch() + 1));
    }
    if (moved == present && rest.isNone() && staying.stream().anyMatch(it -> it.isIn() && it.isChanging())) {
      return Optional.of(present.withMembers(staying.stream().map(Move::settled).toList()));
    }
    return moved == present ? Optional.empty() : Optional.of(moved);
  }

  /** A member that was declared dead answers. It may have the only copy of a write, so it leaves like any node. */
  private boolean hasReturned(TopologyMember member) {
    return member.isDead() && progress.hasReturned(member.id());
  }

  private Rest rest(Topology present) {
    var moving = IntStream.builder();
    var reordered = IntStream.builder();
    var apart = new TreeMap<Integer, IntStream.Builder>();
    for (int slot = 0, end; slot < Slot.COUNT; slot = end) {
      end = endOfRun(slot, present);
      var owners = present.owners().of(slot);
      var wanted = target.of(slot);
      boolean isMoving = !present.moving().of(slot).isNone();
      if (isMoving || !owners.equals(wanted)) {
        IntStream.range(slot, end).forEach(isMoving
            ? moving
            : isSame(owners, wanted)
                ? reordered
                : apart.computeIfAbsent(newOwners(owners, wanted), none -> IntStream.builder()));
      }
    }
    return new Rest(moving.build().toArray(), reordered.build().toArray(),
        apart.values().stream().flatMapToInt(IntStream.Builder::build).toArray());
  }

  private static int newOwners(Holders owners, Holders wanted) {
    return (int) wanted.first(0).stream().filter(node -> !owners.first(0).contains(node)).count();
  }

  /** The first slot behind this one that may have other owners, next owners or wanted owners. */
  private int endOfRun(int slot, Topology present) {
    return target.endOfRun(slot, present.endOfRun(slot));
  }

  /** Whether no key gets another replica. */
  private boolean isSame(Holders one, Holders other) {
    for (int count : counts) {
      if (!one.hasSameNodes(other, count)) {
        return false;
      }
    }
    return true;
  }

  /** All slots have their wanted owners, so the changes of members that stay are complete. */
  private static TopologyMember settled(TopologyMember member) {
    return member.isIn() ? member.settled() : member;
  }

  /** A member that leaves goes when it owns nothing and holds nothing. Of a dead one, nothing more can be had. */
  private boolean mayGo(TopologyMember member, Topology moved) {
    return !member.isIn() && (member.isDead() || progress.isEmpty(member.id()))
        && !moved.owners().names(member.id()) && !moved.moving().names(member.id());
  }

  /** The slots that change with the next epoch. */
  private final class Plan {
    private final Topology present;
    private final TreeMap<Integer, Holders> owners = new TreeMap<>();
    private final TreeMap<Integer, Holders> moving = new TreeMap<>();
    private final TreeSet<Integer> changed = new TreeSet<>();

    /**
     * The members that must come back, or be declared dead, before their slots move. While a slot moves, a coordinator
     * that does not reach a next owner yet would refuse requests.
     */
    private final TreeSet<NodeId> awaited = new TreeSet<>();

    private Plan(Topology present) {
      this.present = present;
      present.members().stream().filter(member -> !progress.isUpForAll(member.id()) && !isGivenUp(member))
          .forEach(member -> awaited.add(member.id()));
      int open = 0;
      for (int i = 0; i < rest.moving.length;) {
        int first = rest.moving[i];
        var next = present.moving().of(first);
        boolean isTarget = isSame(next, target.of(first));
        var needed = mustBeReady(present, first, counts);
        for (int end = endOfRun(first, present); i < rest.moving.length && rest.moving[i] < end; i++) {
          open += end(rest.moving[i], isTarget, needed) ? 0 : 1;
        }
      }
      for (int slot : rest.reordered) {
        owners.put(slot, target.of(slot));
      }
      int most = progress.slotsAtOnce();
      int end = 0;
      boolean mayBegin = false;
      for (int i = 0; i < rest.apart.length && open < most; i++) {
        int slot = rest.apart[i];
        if (slot >= end || slot < rest.apart[i - 1]) {
          end = endOfRun(slot, present);
          mayBegin = mayBegin(slot);
        }
        if (mayBegin) {
          moving.put(slot, target.of(slot));
          changed.add(slot);
          open++;
        }
      }
    }

    /** Whether the slot is no longer moving in the next epoch. */
    private boolean end(int slot, boolean isTarget, List<NodeId> needed) {
      var next = present.moving().of(slot);
      boolean isWanted = isTarget && !progress.isStuck(slot, present.since().of(slot));
      if (isWanted && !areReady(slot, needed)) {
        return false;
      }
      if (isWanted) {
        owners.put(slot, next);
      }
      moving.put(slot, Holders.NONE);
      changed.add(slot);
      return true;
    }

    private boolean areReady(int slot, List<NodeId> needed) {
      long since = present.since().of(slot);
      for (var node : needed) {
        if (!progress.isReady(node, slot, since)) {
          return false;
        }
      }
      return true;
    }

    private boolean mayBegin(int slot) {
      var wanted = target.of(slot);
      return !wanted.isNone() && !isAwaited(present.owners().of(slot)) && !isAwaited(wanted);
    }

    private boolean isAwaited(Holders holders) {
      for (int i = 0; i < counts.size() && !awaited.isEmpty(); i++) {
        for (var node : holders.first(counts.get(i))) {
          if (awaited.contains(node)) {
            return true;
          }
        }
      }
      return false;
    }

    private boolean isGivenUp(TopologyMember member) {
      return member.isDead() || present.terms().copies().isLost(member.place().dataCenter());
    }
  }

  /**
   * The next owners that must have what the owners hold before the slot is handed over: the new ones. If keys get fewer
   * replicas, all of them must, because a write may be on those alone that are no owners any more. For the local
   * levels, the same holds within each data centre.
   *
   * @param counts every N that keys may have; 0 is the slot's
   * @return a new list that the caller may change
   */
  static List<NodeId> mustBeReady(Topology topology, int slot, List<Integer> counts) {
    var nodes = new ArrayList<NodeId>();
    for (int count : counts) {
      var owners = topology.owners().of(slot).first(count);
      var next = topology.moving().of(slot).first(count);
      var shrinking = shrinkingCenters(topology, owners, next);
      for (var node : next) {
        boolean isFewer = next.size() < owners.size() || shrinking.contains(center(topology, node));
        if ((isFewer || !owners.contains(node)) && !nodes.contains(node)) {
          nodes.add(node);
        }
      }
    }
    return nodes;
  }

  /** The data centres with fewer next owners than owners. */
  private static List<String> shrinkingCenters(Topology topology, List<NodeId> owners, List<NodeId> next) {
    var centers = new ArrayList<String>();
    owners.forEach(node -> centers.add(center(topology, node)));
    next.forEach(node -> centers.remove(center(topology, node)));
    return centers;
  }

  private static String center(Topology topology, NodeId node) {
    return topology.member(node).map(member -> member.place().dataCenter()).orElse("");
  }
}
