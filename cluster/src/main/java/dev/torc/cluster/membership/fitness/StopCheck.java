package dev.torc.cluster.membership.fitness;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Trouble;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Whether nodes can stop without harm: each of their slots must keep a majority of replicas that have all writes. */
public final class StopCheck {

  private StopCheck() {}

  /**
   * @param slots how many would lose their majority
   * @param lacking their other replicas that are down, unfit or behind
   */
  public record Harm(int slots, List<NodeId> lacking) {}

  /** A replica that is only slow still counts. */
  public static boolean counts(Fitness fitness) {
    return fitness.troubles().stream().allMatch(it -> it == Trouble.DISK_SLOW || it == Trouble.PAUSING);
  }

  /** @param replicas each N that keys may have; 0 for the ring's */
  public static Optional<Harm> harm(Ring ring, List<Integer> replicas, List<NodeId> stopping,
      Predicate<NodeId> counts) {
    int slots = 0;
    var lacking = new TreeSet<NodeId>();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      boolean isHarmed = false;
      for (int n : replicas) {
        var nodes = ring.preferenceList(slot, n);
        if (stopping.stream().anyMatch(nodes::contains)
            && !new Place(slot, n, nodes).hasMajority(node -> !stopping.contains(node) && counts.test(node))) {
          isHarmed = true;
          nodes.nodes().stream().filter(node -> !stopping.contains(node) && !counts.test(node)).forEach(lacking::add);
        }
      }
      slots += isHarmed ? 1 : 0;
    }
    return slots == 0 ? Optional.empty() : Optional.of(new Harm(slots, List.copyOf(lacking)));
  }
}
