package dev.torc.cluster.data.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Copies.OfCenter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Which nodes hold a slot if data centres have their own N. The place of a node is named {@code center/zone}. */
class WalkTest {
  private static final Copies EAST_3_WEST_2 = copies("east", 3, "west", 2);

  private static Copies copies(String one, int itsCount, String other, int otherCount) {
    return Copies.of(List.of(new OfCenter(one, itsCount, false), new OfCenter(other, otherCount, false)));
  }

  /** The nodes have the ids 1, 2, 3 … */
  private static List<RingMember> members(String... places) {
    var members = new ArrayList<RingMember>();
    for (var place : places) {
      var parts = place.split("/");
      members.add(new RingMember(new NodeId(members.size() + 1), members.size(), 1, parts[1], parts[0]));
    }
    return members;
  }

  /** How many nodes of the list are in each of the places. */
  private static TreeMap<String, Integer> counts(Ring ring, List<NodeId> nodes, Function<RingMember, String> place) {
    var counts = new TreeMap<String, Integer>();
    ring.members().stream().filter(member -> nodes.contains(member.id()))
        .forEach(member -> counts.merge(place.apply(member), 1, Integer::sum));
    return counts;
  }

  private static Ring ring(Copies copies, String... places) {
    return Ring.of(members(places), copies, PositionTable.EMPTY);
  }

  @Test
  void eachSlotHasAsManyReplicasInEachDataCentreAsThatIsToHave() {
    var ring = ring(EAST_3_WEST_2, "east/a", "west/a", "east/a", "west/a", "east/a", "west/a", "east/a");
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var nodes = ring.preferenceList(slot).nodes();
      assertThat(nodes).hasSize(5).doesNotHaveDuplicates();
      assertThat(counts(ring, nodes, RingMember::dataCenter)).containsEntry("east", 3).containsEntry("west", 2);
    }
  }

  @Test
  void withinADataCentreTheReplicasAreInAsManyZonesAsThereAre() {
    var ring = ring(EAST_3_WEST_2, "east/a", "east/a", "east/a", "east/b", "east/c", "west/a", "west/a", "west/b");
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(counts(ring, ring.preferenceList(slot).nodes(), it -> it.dataCenter() + "/" + it.zone()))
          .containsOnlyKeys("east/a", "east/b", "east/c", "west/a", "west/b");
    }
  }

  @Test
  void aDataCentreWithFewerNodesThanReplicasHoldsAKeyOnAllOfThem() {
    var ring = ring(EAST_3_WEST_2, "east/a", "east/a", "west/a", "west/a", "west/a");
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var nodes = ring.preferenceList(slot).nodes();
      assertThat(nodes).hasSize(4).contains(new NodeId(1), new NodeId(2));
    }
  }

  /** Also not if a policy wants more replicas than all data centres are to have together. */
  @Test
  void aDataCentreWithoutReplicasHoldsNoKey() {
    var ring = ring(copies("east", 1, "west", 0), "east/a", "west/a", "east/a", "west/a", "north/a", "east/a");
    var holders = ring.holders();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(ring.preferenceList(slot).size()).isEqualTo(1);
      assertThat(holders.of(slot).nodes()).hasSize(3)
          .containsExactlyInAnyOrder(new NodeId(1), new NodeId(3), new NodeId(6));
    }
  }

  @Test
  void theFirstNodesOfALongerListAreTheReplicasOfTheSlot() {
    var ring = ring(EAST_3_WEST_2, "east/a", "west/b", "east/b", "west/a", "east/a", "west/a", "east/a");
    var table = ring.holders();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var holders = table.of(slot);
      assertThat(holders.nodes()).hasSize(7).doesNotHaveDuplicates();
      assertThat(holders.first(0)).isEqualTo(ring.preferenceList(slot).nodes());
    }
  }

  @Test
  void aNodeThatIsAddedInOneDataCentreMovesNoReplicaInTheOther() {
    var before = members("east/a", "west/a", "east/a", "west/a", "east/a", "west/a", "east/a");
    var after = new ArrayList<>(before);
    after.add(new RingMember(new NodeId(8), 7, 1, "a", "east"));
    var one = Ring.of(before, EAST_3_WEST_2, PositionTable.EMPTY);
    var other = Ring.of(after, EAST_3_WEST_2, PositionTable.EMPTY);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(in("west", other, slot)).isEqualTo(in("west", one, slot));
    }
  }

  private static List<NodeId> in(String center, Ring ring, int slot) {
    return ring.preferenceList(slot).nodes().stream().filter(node -> ring.dataCenter(node).equals(center)).toList();
  }
}
