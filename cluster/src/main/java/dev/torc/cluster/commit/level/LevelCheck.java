package dev.torc.cluster.commit.level;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Quorum;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares sets of replicas with the level of an ordered request, by the {@link Quorum} of the plain path. */
public final class LevelCheck {

  private LevelCheck() {}

  public static boolean isReached(CommitLevel wanted, Place place, Predicate<NodeId> holds, Ring ring) {
    var counted = counted(wanted, place, ring);
    long holders = Quorum.places(counted.nodes(), holds);
    return Long.bitCount(holders) == counted.size() || Quorum.of(wanted.level(), counted, ring).isReachedBy(holders);
  }

  private static PreferenceList counted(CommitLevel wanted, Place place, Ring ring) {
    return wanted.level().isLocal()
        ? place.nodes().filtered(node -> ring.dataCenter(node).equals(wanted.dataCenter()))
        : place.nodes();
  }

  /** The refusal if too few replicas are up for a majority, or for the level. */
  public static Optional<Outcome.Refused> unreachable(Place place, CommitLevel wanted, boolean onlyReads,
      EventContext context) {
    if (ReplicaOrder.live(place.nodes(), context) == place.nodes().size()) {
      return Optional.empty();
    }
    return Stream.of(wanted, CommitLevel.MAJORITY).filter(it -> !isReached(it, place, context::isLive, context.ring()))
        .findFirst().map(missed -> {
          var owners = counted(missed, place, context.ring()).owned();
          int required = missed.level().required(owners.size());
          int live = ReplicaOrder.live(owners, context);
          return (Outcome.Refused) (onlyReads
              ? Refusals.readLevel(missed.level(), required, live, owners.size())
              : Refusals.writeLevel(missed.level(), required, live, owners.size()));
        });
  }
}
