package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.Topology;
import java.util.Optional;

/** The messages by which members agree on an epoch. Each can be lost, late, repeated or out of order. */
public sealed interface TopologyMessage {

  /** A question has an id, which its answer repeats. */
  sealed interface Question extends TopologyMessage {
    long id();
  }

  sealed interface Answer extends TopologyMessage {
    long id();
  }

  /** Asks a candidate for the next council for its seat. */
  record Invite(long id) implements Question {}

  /** Asks for a promise on the epoch. */
  record Prepare(long id, long epoch, Ballot ballot) implements Question {}

  /** Asks to accept a topology for its epoch. */
  record Propose(long id, Ballot ballot, Topology value) implements Question {}

  record Seated(long id, long seat) implements Answer {}

  /** The value that this member accepted before, if there is one. */
  record Promised(long id, Ballot accepted, Optional<Topology> value) implements Answer {}

  record Accepted(long id) implements Answer {}

  /** @param floor a ballot must be greater; {@link Ballot#NONE} if the member has no vote */
  record Refused(long id, Ballot floor) implements Answer {}

  /** The member does not follow the epoch before yet, so it needs that topology before it can vote. */
  record Behind(long id) implements Answer {}

  /** Asks for the topology, because the receiver follows a later one than this node. */
  record Wanted(long epoch) implements TopologyMessage {}

  /** A topology that was chosen. A node follows it if it is later than its own. */
  record Chosen(Topology topology) implements TopologyMessage {}
}
