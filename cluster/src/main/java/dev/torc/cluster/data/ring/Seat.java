package dev.torc.cluster.data.ring;

/**
 * The right of a member to vote on the next epoch.
 *
 * @param number a number that the member stores beside its votes. A member that has lost its votes draws another one at
 *   random. So it cannot vote twice: it has no vote until an epoch names the new number
 */
public record Seat(NodeId node, long number) {
  /** The seat of a member that did not answer when the council was chosen. It has no vote in this epoch. */
  public static final long UNKNOWN = 0;

  /** The number of a founder that has never lost its data. All nodes compute the same one. */
  public static Seat ofFounder(NodeId founder) {
    return new Seat(founder, founder.value() | 1);
  }
}
