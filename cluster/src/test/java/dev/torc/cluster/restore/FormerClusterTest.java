package dev.torc.cluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FormerClusterTest {
  private static final Topology FIVE = topology("dc", "dc", "dc", "dc", "dc");
  private static final Key KEY = Key.of(Bytes.of("once:1"));

  @Test
  void halfOfTheReplicasOfEachKeyAreEnough() {
    var cluster = new FormerCluster(List.of(topology("dc", "dc", "dc")), ReplicaCounts.UNIFORM);
    assertThat(cluster.slotsInDoubt(copied(1, 3))).isZero();
    assertThat(cluster.slotsInDoubt(copied(1))).isEqualTo(Slot.COUNT);
    var larger = new FormerCluster(List.of(FIVE), ReplicaCounts.UNIFORM);
    assertThat(larger.slotsInDoubt(copied(1, 2, 3, 4))).isZero();
    assertThat(larger.slotsInDoubt(copied(1, 2, 3))).isBetween(1, Slot.COUNT - 1);
  }

  @Test
  void aKeyOnOneNodeNeedsTheCopyOfThisNode() {
    var cluster = new FormerCluster(List.of(FIVE), once());
    assertThat(cluster.slotsInDoubt(copied(1, 2, 3, 4, 5))).isZero();
    assertThat(cluster.slotsInDoubt(copied(1, 2, 3, 4))).isBetween(1, Slot.COUNT - 1);
  }

  @Test
  void eachDataCenterHasWritesOfItsOwnQuorums() {
    var cluster = new FormerCluster(List.of(topology("east", "east", "west")), ReplicaCounts.UNIFORM);
    assertThat(cluster.slotsInDoubt(copied(1, 3))).isZero();
    assertThat(cluster.slotsInDoubt(copied(1, 2))).isEqualTo(Slot.COUNT);
  }

  @Test
  void aCopyThatLacksWritesToASlotDoesNotCountThere() {
    var cluster = new FormerCluster(List.of(topology("dc", "dc", "dc")), ReplicaCounts.UNIFORM);
    BiPredicate<NodeId, Integer> hasAll = (node, slot) -> node.value() == 1 || node.value() == 2 && slot != 7;
    assertThat(cluster.slotsInDoubt(hasAll)).isOne();
  }

  @Test
  void theReplicasAreThoseOfAllTopologiesThatWereInUse() {
    int slot = KEY.slot();
    var before = FIVE.withSlots(new TreeMap<>(Map.of(slot, holders(1, 2, 3, 4, 5))), new TreeMap<>(), new TreeSet<>());
    var after = FIVE.withSlots(new TreeMap<>(Map.of(slot, holders(4, 2, 3, 1, 5))), new TreeMap<>(), new TreeSet<>());
    var cluster = new FormerCluster(List.of(before, after), ReplicaCounts.UNIFORM);
    assertThat(replicas(cluster)).containsExactly(1, 2, 3, 4);
    assertThat(replicas(new FormerCluster(List.of(before, after), once()))).containsExactly(1, 4);
  }

  private static List<Integer> replicas(FormerCluster cluster) {
    return IntStream.rangeClosed(1, 5).filter(node -> cluster.isReplica(new NodeId(node), KEY)).boxed().toList();
  }

  private static ReplicaCounts once() {
    var one = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(1), Optional.empty());
    return ReplicaCounts.of(PolicyTable.EMPTY.with(Bytes.of("once:"), Optional.of(one)));
  }

  private static BiPredicate<NodeId, Integer> copied(long... nodes) {
    return (node, slot) -> LongStream.of(nodes).anyMatch(copied -> copied == node.value());
  }

  private static Holders holders(long... nodes) {
    return new Holders(LongStream.of(nodes).mapToObj(NodeId::new).toList(), 3);
  }

  private static Topology topology(String... centers) {
    return Topology.first(Ring.of(IntStream.range(0, centers.length)
        .mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "zone", centers[i])).toList(), 3));
  }
}
