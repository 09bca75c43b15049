package dev.torc.cluster.data.ring;

import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What a member holds as an acceptor for the next epoch. It is on disk before the member answers.
 *
 * @param seat the number of the member's {@link Seat}
 * @param epoch the epoch that the votes are for
 * @param promised lower ballots are refused
 * @param accepted the ballot of the accepted value; {@link Ballot#NONE} if there is none
 */
public record AcceptorState(long seat, long epoch, Ballot promised, Ballot accepted, Optional<Topology> value) {
  public AcceptorState {
    Objects.requireNonNull(promised);
    if (accepted.isNone() != value.isEmpty()) {
      throw new IllegalArgumentException("accepted " + accepted + " without a value, or a value without a ballot");
    }
  }

  public static AcceptorState none(long seat) {
    return new AcceptorState(seat, Topology.FIRST_EPOCH, Ballot.NONE, Ballot.NONE, Optional.empty());
  }

  /** These votes if they are for the epoch, otherwise none. */
  public AcceptorState on(long newEpoch) {
    return epoch == newEpoch ? this : new AcceptorState(seat, newEpoch, Ballot.NONE, Ballot.NONE, Optional.empty());
  }

  public Ballot floor() {
    return Ballot.max(promised, accepted);
  }

  public AcceptorState promise(Ballot ballot) {
    return new AcceptorState(seat, epoch, ballot, accepted, value);
  }

  public AcceptorState accept(Ballot ballot, Topology topology) {
    return new AcceptorState(seat, epoch, ballot, ballot, Optional.of(topology));
  }

  /**
   * The state of a node without stored votes. The number of a founder is known to all. A node that has lost its votes,
   * or joined later, has a random one.
   *
   * @param isForming whether the node has derived the topology from the founders, and has neither stored nor got one
   */
  public static AcceptorState first(NodeId self, Topology topology, boolean isForming, boolean hasLostVotes,
      RandomGenerator random) {
    boolean isFounder = isForming && (!hasLostVotes || topology.members().size() == 1);
    return none(isFounder ? Seat.ofFounder(self).number() : random.nextLong() | 1);
  }
}
