package dev.torc.cluster.data.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final int SLOT = 7;
  private static final Ring FOUNDERS = Ring.of(IntStream.rangeClosed(1, 5).mapToObj(TopologyTest::place).toList(), 3);
  private static final Topology FIRST = Topology.first(FOUNDERS);

  private static RingMember place(int number) {
    return new RingMember(new NodeId(number), number - 1, 1, "zone" + number % 2, "dc");
  }

  private static Holders holders(long... numbers) {
    return new Holders(LongStream.of(numbers).mapToObj(NodeId::new).toList(), 3);
  }

  /** The ring while one slot moves between these nodes. */
  private static Ring moving(Holders owners, Holders next) {
    var changed = new TreeSet<>(List.of(SLOT));
    return Ring.of(FIRST.withSlots(new TreeMap<>(Map.of(SLOT, owners)),
        new TreeMap<>(Map.of(SLOT, next)), changed), FOUNDERS);
  }

  @Test
  void theFirstEpochMovesNoRecordWhateverAKeysN() {
    var ring = Ring.of(FIRST, Ring.empty());
    assertThat(ring.digest()).isEqualTo(FOUNDERS.digest());
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(ring.preferenceList(slot)).isEqualTo(FOUNDERS.preferenceList(slot));
      for (int replicas : new int[] {0, 1, 2, 5, 16}) {
        assertThat(ring.preferenceList(slot, replicas)).isEqualTo(FOUNDERS.preferenceList(slot, replicas));
      }
    }
    assertThat(ring.fallbacks(SLOT)).isEqualTo(FOUNDERS.fallbacks(SLOT));
  }

  @Test
  void eachFounderComputesTheSameFirstEpoch() {
    var reversed = new ArrayList<>(FOUNDERS.members()).reversed();
    assertThat(Topology.first(Ring.of(reversed, 3))).isEqualTo(FIRST);
  }

  @Test
  void aSlotThatMovesHasBothSetsForEachN() {
    var ring = moving(holders(1, 2, 3, 4), holders(4, 1, 2, 3));
    assertThat(ring.preferenceList(SLOT))
        .isEqualTo(PreferenceList.moving(holders(1, 2, 3).nodes(), holders(4, 1, 2).nodes()));
    assertThat(ring.preferenceList(SLOT, 1))
        .isEqualTo(PreferenceList.moving(holders(1).nodes(), holders(4).nodes()));
    assertThat(ring.preferenceList(SLOT + 1).isMoving()).isFalse();
  }

  @Test
  void onlyTheSlotsThatChangedHaveANewEpoch() {
    var ring = moving(holders(1, 2, 3), holders(2, 3, 4));
    assertThat(ring.since(SLOT)).isEqualTo(ring.epoch()).isEqualTo(2);
    assertThat(ring.since(SLOT + 1)).isEqualTo(Topology.FIRST_EPOCH);
    assertThat(ring.cluster()).isEqualTo(FOUNDERS.digest());
    assertThat(ring.digest()).isNotEqualTo(FOUNDERS.digest());
  }

  @Test
  void fallbacksAreNeitherOwnersNorNextOwnersNorNodesThatLeave() {
    assertThat(moving(holders(1, 2, 3), holders(2, 3, 4)).fallbacks(SLOT)).containsExactly(new NodeId(5));
    for (var standing : List.of(Standing.OUT, Standing.DEAD)) {
      var members = new ArrayList<>(FIRST.members());
      members.set(4, members.get(4).as(standing));
      var ring = Ring.of(FIRST.withMembers(members), FOUNDERS);
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        assertThat(ring.fallbacks(slot)).doesNotContain(new NodeId(5));
        assertThat(ring.preferenceList(slot)).as("it holds its slots until they have moved")
            .isEqualTo(FOUNDERS.preferenceList(slot));
      }
    }
  }

  @Test
  void theTargetHasOnlyMembersThatAreToHoldSlots() {
    var members = new ArrayList<>(FIRST.members());
    members.set(0, members.get(0).as(Standing.OUT));
    members.set(1, members.get(1).as(Standing.DEAD));
    var target = FIRST.withMembers(members).target(PositionTable.EMPTY);
    assertThat(target.members()).containsExactly(place(3), place(4), place(5));
  }

  @Test
  void aKeyIsHeldByTheFirstNodesOfTheList() {
    var holders = holders(1, 2, 3, 4, 5);
    assertThat(holders.first(0)).isEqualTo(holders(1, 2, 3).nodes());
    assertThat(holders.first(5)).isEqualTo(holders.nodes());
    assertThat(holders.first(16)).as("there are no more").isEqualTo(holders.nodes());
    assertThat(holders.hasSameNodes(holders(3, 1, 2), 0)).as("in another order").isTrue();
    assertThat(holders.hasSameNodes(holders(3, 1, 2), 2)).isFalse();
    assertThat(holders.hasSameNodes(holders(1, 2, 4), 0)).isFalse();
    assertThatThrownBy(() -> new Holders(List.of(), 17)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aTableNamesANodeThatIsLastInTheListOfTheLastSlot() {
    var table = SlotTable.of(slot -> slot == Slot.COUNT - 1 ? holders(1, 2, 3, 4) : holders(1, 2, 3));
    assertThat(table.names(new NodeId(4))).isTrue();
    assertThat(table.names(new NodeId(5))).isFalse();
    assertThat(SlotTable.EMPTY.names(new NodeId(1))).isFalse();
  }
}
