package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.TopologyMessage;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds out whether the council can vote, before a change needs it. A member whose disk was replaced is up, but has
 * lost its votes. So this node asks the council for the numbers of its seats, every few seconds.
 *
 * <p>
 * The result is for the operator only. It may be wrong for a moment after a new epoch, so no decision of
 * {@link Agreement} rests on it.
 */
public final class RollCall {
  private static final long EVERY_MILLIS = 3_000;

  private final long id;
  private final TreeMap<NodeId, Long> numbers = new TreeMap<>();
  private List<Seat> council = List.of();
  private long dueMillis = Long.MIN_VALUE;

  /** @param id of the questions; a random number, so that {@link Agreement} ignores the answers */
  public RollCall(long id) {
    this.id = id;
  }

  /** The questions to send. One of them may be to this node itself. */
  public List<TopologyEffect.Send> onTick(Topology topology, Predicate<NodeId> isUp, Moment now) {
    if (!topology.council().equals(council)) {
      council = topology.council();
      numbers.clear();
    } else if (now.steadyMillis() < dueMillis) {
      return List.of();
    }
    dueMillis = now.steadyMillis() + EVERY_MILLIS;
    return council.stream().map(Seat::node).filter(isUp)
        .map(node -> new TopologyEffect.Send(node, new TopologyMessage.Invite(id))).toList();
  }

  public void onMessage(NodeId from, TopologyMessage message) {
    if (message instanceof TopologyMessage.Seated seated && seated.id() == id) {
      numbers.put(from, seated.seat());
    }
  }

  public CouncilState state(Predicate<NodeId> isUp) {
    var down = council.stream().map(Seat::node).filter(isUp.negate()).toList();
    return new CouncilState(council.size(), down,
        nodes(
            seat -> !down.contains(seat.node()) && numbers.getOrDefault(seat.node(), seat.number()) != seat.number()));
  }

  /** The members that had a vote, and have lost it with their data. */
  public List<NodeId> emptied() {
    return nodes(
        seat -> seat.number() != Seat.UNKNOWN && numbers.getOrDefault(seat.node(), seat.number()) != seat.number());
  }

  private List<NodeId> nodes(Predicate<Seat> test) {
    return council.stream().filter(test).map(Seat::node).toList();
  }
}
