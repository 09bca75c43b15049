package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.key.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The tokens of the positions within a zone. They divide the ring as those of the {@link PositionTable} do, but in
 * whole slots. So the shares stay equal even if a position has fewer slots than vnodes.
 *
 * <p>
 * A token is the last slot of its arc. A later position may take a whole arc, and has the same token then. So the
 * higher position goes first among equal tokens. Stored topologies depend on these tokens: they must never change.
 */
final class ZoneTokens {
  private record Arc(int last, int slots) {
    static final Comparator<Arc> LARGEST_FIRST = Comparator.comparingInt((Arc arc) -> -arc.slots)
        .thenComparingLong(arc -> SplitMix64.mix(arc.last));
  }

  private static final class Position {
    private final List<Token> tokens = new ArrayList<>();
    private final PriorityQueue<Arc> arcs = new PriorityQueue<>(Arc.LARGEST_FIRST);
    private int slots;

    private void take(Arc arc) {
      tokens.add(Slot.token(arc.last));
      arcs.add(arc);
      slots += arc.slots;
    }

    /** Gives away the beginning of its largest arc. */
    private Arc give(int most) {
      var arc = arcs.remove();
      int kept = Math.max(0, arc.slots - most);
      if (kept > 0) {
        arcs.add(new Arc(arc.last, kept));
      }
      slots -= arc.slots - kept;
      return new Arc(arc.last - kept, arc.slots - kept);
    }
  }

  private final List<Position> positions = new ArrayList<>();

  /** The number of the first position's arc in which the slot lies. */
  static int arcOf(int slot) {
    return slot * PositionTable.VNODES / Slot.COUNT;
  }

  /** @param number from 0 */
  List<Token> of(int number) {
    while (positions.size() <= number) {
      positions.add(positions.isEmpty() ? first() : next());
    }
    return positions.get(number).tokens;
  }

  private static Position first() {
    var first = new Position();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (arcOf(slot + 1) != arcOf(slot)) {
        first.take(new Arc(slot, slot + 1 - first.slots));
      }
    }
    return first;
  }

  private Position next() {
    var givers = new PriorityQueue<>(Comparator.comparingInt((Position it) -> -it.slots)
        .thenComparing(it -> it.arcs.element(), Arc.LARGEST_FIRST));
    givers.addAll(positions);
    int share = Slot.COUNT / (positions.size() + 1);
    var next = new Position();
    while (next.slots < share) {
      var giver = givers.remove();
      next.take(giver.give(Math.ceilDiv(share - next.slots, Math.max(1, PositionTable.VNODES - next.tokens.size()))));
      givers.add(giver);
    }
    return next;
  }
}
