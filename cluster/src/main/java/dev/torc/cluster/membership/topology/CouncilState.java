package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Which members of the council can vote, as one node sees it.
 *
 * @param seats 0 until there is a topology
 * @param voteless members that are up, but have no vote
 */
public record CouncilState(int seats, List<NodeId> down, List<NodeId> voteless) {
  public static final CouncilState NONE = new CouncilState(0, List.of(), List.of());

  public CouncilState {
    down = List.copyOf(down);
    voteless = List.copyOf(voteless);
  }

  public boolean isLost() { return seats > 0 && !isMajority(seats - down.size() - voteless.size()); }

  private boolean isMajority(int votes) {
    return 2 * votes > seats;
  }

  /** The state and its remedy; empty if a majority can vote. */
  public Optional<String> trouble(Function<NodeId, String> name) {
    if (!isLost()) {
      return Optional.empty();
    }
    String withoutVote = names(voteless, name, ", ") + (voteless.size() == 1 ? " has" : " have")
        + " lost the votes with"
        + " the disk";
    String away = names(down, name, ", ") + (down.size() == 1 ? " is" : " are") + " down";
    String cause = down.isEmpty() ? withoutVote : voteless.isEmpty() ? away : away + ", and " + withoutVote;
    String remedy = down.isEmpty()
        ? "If the former disks still exist, start the nodes with them. Otherwise run: torc topology recover"
        : "Start the nodes that are down"
            + (isMajority(seats - voteless.size())
                ? ""
                : ", and the others with their former disks. Without those disks, run torc topology recover")
            + ". If the nodes are lost for good, run: torc topology recover --lost " + names(down, name, ",");
    return Optional
        .of("the council cannot vote, so users and nodes cannot change: of its " + seats + " members, " + cause
            + ". " + remedy);
  }

  private static String names(List<NodeId> nodes, Function<NodeId, String> name, String between) {
    return nodes.stream().map(name).sorted().collect(Collectors.joining(between));
  }
}
