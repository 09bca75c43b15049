package dev.torc.cluster.data.ring;

import java.util.List;
import java.util.Objects;

/**
 * The properties of a node on which the ring depends.
 *
 * @param position the first of the node's positions in the {@link PositionTable}, from 0. From {@link #FIRST_IN_ZONE}
 *   on, positions are counted within the node's zone, and have {@link ZoneTokens}
 * @param weight how many neighbouring positions it holds, 1 … {@link #MAX_WEIGHT}; its share of the slots is
 *   proportional
 * @param zone a group of nodes that may fail together, such as a rack; names are unique within a data centre
 */
public record RingMember(NodeId id, int position, int weight, String zone, String dataCenter) {
  public static final int MAX_WEIGHT = 64;
  public static final int FIRST_IN_ZONE = 2 * PositionTable.MAX_POSITIONS;

  public RingMember {
    Objects.requireNonNull(id);
    Objects.requireNonNull(zone);
    Objects.requireNonNull(dataCenter);
    if (weight < 1 || weight > MAX_WEIGHT) {
      throw new IllegalArgumentException("weight " + weight + " is not in 1 … " + MAX_WEIGHT);
    }
    if (!fits(position, weight)) {
      throw new IllegalArgumentException(
          "positions " + position + " + " + weight + " are not in 0 … " + PositionTable.MAX_POSITIONS);
    }
  }

  /** Whether so many positions exist from this one on. */
  public static boolean fits(int position, int weight) {
    int number = position >= FIRST_IN_ZONE ? position - FIRST_IN_ZONE : position;
    return number >= 0 && number <= PositionTable.MAX_POSITIONS - weight;
  }

  public Placement placement() {
    return position >= FIRST_IN_ZONE ? Placement.ZONES : Placement.RING;
  }

  public RingMember at(int newPosition, int newWeight) {
    return new RingMember(id, newPosition, newWeight, zone, dataCenter);
  }

  /** Equal for the members that must not have a position in common. */
  public List<String> scope() {
    return placement() == Placement.ZONES ? List.of(dataCenter, zone) : List.of();
  }

  public boolean overlaps(RingMember other) {
    return position < other.position + other.weight && other.position < position + weight
        && scope().equals(other.scope());
  }
}
