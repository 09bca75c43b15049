package dev.torc.cluster.data.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotMapTest {
  private static final Ring THREE = ring(3);
  private static final Ring TEN = ring(10);

  private static Ring ring(int nodes) {
    return Ring.of(IntStream.range(0, nodes).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "z", "d")).toList(),
        3);
  }

  private static List<NodeId> nodes(Ring ring, Predicate<Long> which) {
    return ring.members().stream().map(RingMember::id).filter(node -> which.test(node.value())).toList();
  }

  private static SlotMap without(Ring ring, long... down) {
    return SlotMap.of(ring, "", nodes(ring, node -> Arrays.stream(down).noneMatch(gone -> gone == node)), List.of());
  }

  @Test
  void whileAllAreUpEachSlotIsAnnouncedAtItsFirstReplica() {
    var map = without(TEN);
    assertThat(map.entries()).extracting(SlotMap.Entry::range).isEqualTo(TEN.firstReplicaRanges());
    assertThat(map.entries()).allSatisfy(
        entry -> assertThat(entry.node()).isEqualTo(TEN.firstReplica(entry.range().from())));
    assertThat(map.ranges(new NodeId(4))).isEqualTo(TEN.firstReplicaRanges(new NodeId(4)));
  }

  @Test
  void aSlotWhoseFirstReplicaIsDownIsAnnouncedAtTheNextAndAllOthersStay() {
    var down = new NodeId(2);
    var map = without(TEN, 2);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var replicas = TEN.preferenceList(slot).nodes();
      assertThat(map.node(slot)).isEqualTo(replicas.get(replicas.getFirst().equals(down) ? 1 : 0));
    }
    assertThat(map.ranges(down)).isEmpty();
  }

  @Test
  void aSuspectedNodeIsPassedOverLikeOneThatIsDown() {
    assertThat(SlotMap.of(THREE, "", nodes(THREE, node -> node != 3), nodes(THREE, node -> node == 3)))
        .isEqualTo(without(THREE, 3));
  }

  @Test
  void aSlotWithoutAReplicaThatIsUpIsAnnouncedAtAnotherNodeThatIs() {
    int slot = 7_000;
    var replicas = TEN.preferenceList(slot).nodes();
    var map = without(TEN, replicas.stream().mapToLong(NodeId::value).toArray());
    assertThat(map.node(slot)).isEqualTo(TEN.fallbacks(slot).getFirst());
    assertThat(map.entries()).extracting(SlotMap.Entry::node).doesNotContainAnyElementsOf(replicas);
  }

  @Test
  void aSlotIsAnnouncedAtTheFirstLiveReplicaOfTheOwnDataCentre() {
    var ring = Ring.of(IntStream.range(0, 8)
        .mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "z", i < 4 ? "east" : "west")).toList(),
        Copies.of(List.of(new Copies.OfCenter("east", 2, false), new Copies.OfCenter("west", 2, false))),
        PositionTable.EMPTY);
    var up = nodes(ring, node -> node != 5 && node != 6);
    var map = SlotMap.of(ring, "west", up, List.of());
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var live = ring.preferenceList(slot).nodes().stream().filter(up::contains).toList();
      assertThat(map.node(slot)).isEqualTo(live.stream().filter(node -> ring.dataCenter(node).equals("west"))
          .findFirst().orElse(live.getFirst()));
    }
    assertThat(map.entries()).as("5 and 6 are both replicas of some slots").extracting(SlotMap.Entry::node)
        .contains(new NodeId(1), new NodeId(7));
  }

  @Test
  void aNodeThatReachesAMinorityKeepsTheSuspectedOnesAndNotThoseThatAreDown() {
    var alone = nodes(THREE, node -> node == 1);
    assertThat(SlotMap.of(THREE, "", alone, nodes(THREE, node -> node != 1))).isEqualTo(without(THREE));
    assertThat(SlotMap.of(THREE, "", alone, nodes(THREE, node -> node == 2))).isEqualTo(without(THREE, 3));
    assertThat(without(THREE, 2, 3).entries()).containsExactly(
        new SlotMap.Entry(new SlotRange(0, Slot.COUNT - 1), new NodeId(1)));
  }

  @Test
  void ofTwoNodesTheOneThatIsLeftTakesAll() {
    var two = ring(2);
    assertThat(SlotMap.of(two, "", nodes(two, node -> node == 1), nodes(two, node -> node == 2)).ranges(new NodeId(2)))
        .isEmpty();
  }

  @Test
  void everySlotHasOneNodeWhicheverNodesAreDown() {
    for (long down = 0; down < 1 << 10; down += 37) {
      long mask = down;
      var map = SlotMap.of(TEN, "", nodes(TEN, node -> (mask >>> node - 1 & 1) == 0), List.of());
      var covered = new ArrayList<Integer>();
      map.entries().forEach(entry -> IntStream.rangeClosed(entry.range().from(), entry.range().to())
          .forEach(covered::add));
      assertThat(covered).isEqualTo(IntStream.range(0, Slot.COUNT).boxed().toList());
    }
  }

  @Test
  void anEmptyRingHasAnEmptyMap() {
    assertThat(SlotMap.of(Ring.empty(), "", List.of(), List.of()).entries()).isEmpty();
  }
}
