package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.TopologyMember;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rule by which the owners of a slot still hold each write that a majority has acknowledged and synced.
 *
 * <p>
 * The owners that have kept their synced writes must share a node with every majority. So half of them are needed,
 * rounded up. One whole replica of three is no proof, because the other two may have acknowledged a write without it.
 * One of two is proof, because each majority contains it.
 *
 * <p>
 * A member that was declared dead has kept nothing. Only a forced change declares a majority dead. That change accepts
 * the loss, so the remaining owners are enough.
 *
 * <p>
 * The rule holds for each N in use, across all data centres. Keys of a prefix with N 1 are exempt: they go with their
 * disk.
 *
 * @param living the owners of keys with one N, without the dead ones
 * @param needed how many of them must have kept their synced writes
 */
record Proof(List<NodeId> living, int needed) {

  /** @param replicas every N that keys may have; 0 is the ring's */
  static List<Proof> of(int slot, Ring ring, List<Integer> replicas) {
    return replicas.stream().filter(n -> n != 1).map(n -> {
      var owners = ring.preferenceList(slot, n).owned().nodes();
      var living = owners.stream().filter(node -> !isDead(node, ring)).sorted().toList();
      return new Proof(living, Math.min((owners.size() + 1) / 2, living.size()));
    }).distinct().toList();
  }

  static boolean isDead(NodeId node, Ring ring) {
    return ring.topology().flatMap(it -> it.member(node)).filter(TopologyMember::isDead).isPresent();
  }

  boolean isGivenBy(Predicate<NodeId> hasKept) {
    int kept = 0;
    for (var node : living) {
      kept += hasKept.test(node) ? 1 : 0;
    }
    return kept >= needed;
  }
}
