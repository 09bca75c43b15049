package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides when this node proposes the next step of a {@link Move}. The first member of the council that is up proposes
 * at once, and each next one later. So the members do not compete, and a change goes on if one of them fails.
 */
public final class Rebalancer {
  private static final long TURN_MILLIS = 2_000;
  /**
   * Each epoch costs every node some milliseconds, however many slots it moves. So slots that are ready wait this long
   * for others that move with them.
   */
  private static final long GATHER_MILLIS = 3_000;

  private final NodeId self;
  private final Function<Topology, SlotTable> wanted;
  private Move move;
  /** Since when a step is possible in this epoch. */
  private long possibleSinceMillis;
  private long epoch;

  /** @param wanted the wanted owners, as {@link Target} computes them */
  public Rebalancer(NodeId self, Function<Topology, SlotTable> wanted) {
    this.self = self;
    this.wanted = wanted;
  }

  /** The change to propose now; empty if there is nothing to do, or if another member's turn comes first. */
  public Optional<TopologyChange> next(Topology topology, Progress progress, Moment now) {
    // The plan of a step visits each moving slot, so it is not made again while its slots wait for others.
    if (epoch == topology.epoch() && progress.isCopying() && now.steadyMillis() - possibleSinceMillis < GATHER_MILLIS) {
      return Optional.empty();
    }
    if (move == null) {
      move = new Move(progress, wanted);
    }
    move.onProgress(progress);
    var next = topology.hasSeat(self) ? move.on(topology) : Optional.<Topology>empty();
    if (next.isEmpty()) {
      epoch = 0;
      return Optional.empty();
    }
    if (epoch != topology.epoch()) {
      epoch = topology.epoch();
      possibleSinceMillis = now.steadyMillis();
    }
    long waitMillis = turn(topology, self, progress::isUp) * TURN_MILLIS
        + (isMoreToCome(topology, next.get()) ? GATHER_MILLIS : 0);
    return now.steadyMillis() - possibleSinceMillis >= waitMillis ? Optional.of(move) : Optional.empty();
  }

  /** Whether some slots go on moving in the next epoch. */
  private static boolean isMoreToCome(Topology present, Topology next) {
    var moving = present.moving();
    for (int slot = moving.next(0); slot < Slot.COUNT; slot = moving.next(slot + 1)) {
      if (moving.of(slot) == next.moving().of(slot)) {
        return true;
      }
    }
    return false;
  }

  /** How many members of the council may propose before this one. */
  static int turn(Topology topology, NodeId self, Predicate<NodeId> isUp) {
    return (int) topology.council().stream().map(Seat::node).takeWhile(node -> !node.equals(self)).filter(isUp).count();
  }
}
