package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static dev.torc.cluster.membership.topology.TopologyExamples.settled;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ForcedTopologyTest {

  private static ForcedTopology recovery(Topology present, int survivor, Integer... lost) {
    return ForcedTopology.of(present,
        new ForcedTopology.Loss(List.of(lost).stream().map(TopologyExamples::node).toList(), List.of(), List.of(0),
            true),
        new Seat(node(survivor), 77));
  }

  @Test
  void theSurvivorAloneChoosesTheNextEpochAndNoEarlierOneIsAsLate() {
    var present = cluster(3, 3);
    var topology = recovery(present, 3, 1, 2).topology();
    assertThat(topology.council()).containsExactly(new Seat(node(3), 77));
    assertThat(topology.epoch()).isGreaterThan(present.epoch() + 100);
    assertThat(topology.cluster()).isEqualTo(present.cluster());
    assertThat(topology.since().of(0)).isEqualTo(topology.epoch());
  }

  @Test
  void theSurvivingOwnersKeepTheirSlotsAndNoOtherNodeCountsBeforeItIsReady() {
    var present = cluster(5, 3);
    var topology = recovery(present, 3, 1, 2).topology();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var before = present.owners().of(slot).first(0);
      var left = before.stream().filter(id -> id.value() > 2).toList();
      assertThat(topology.owners().of(slot).first(0)).isEqualTo(left.size() == 1 ? left : before);
    }
    var end = settled(topology);
    assertThat(end.members()).hasSize(3);
    assertThat(end.owners().of(0).first(0)).hasSize(3);
  }

  @Test
  void slotsAreInDoubtIfNoSurvivorNeedHaveAnAcknowledgedWrite() {
    assertThat(recovery(cluster(3, 3), 3, 1, 2).slotsInDoubt()).isEqualTo(Slot.COUNT);
    assertThat(recovery(cluster(3, 3), 3, 1).slotsInDoubt()).isZero();
    assertThat(recovery(cluster(2, 2), 2, 1).slotsInDoubt()).as("a quorum of two nodes is both").isZero();
    assertThat(recovery(cluster(5, 3), 3, 1, 2).slotsInDoubt()).isBetween(1, Slot.COUNT - 1);
  }

  @Test
  void emptiedMembersAndKeysWithFewerReplicasCountInTheDoubt() {
    var seat = new Seat(node(3), 77);
    var both = new ForcedTopology.Loss(List.of(node(1)), List.of(node(2)), List.of(0), true);
    assertThat(ForcedTopology.of(cluster(3, 3), both, seat).slotsInDoubt()).isEqualTo(Slot.COUNT);
    assertThat(ForcedTopology.of(cluster(3, 3), both, seat).topology().member(node(2)).orElseThrow().isIn()).isTrue();
    var single = new ForcedTopology.Loss(List.of(node(1)), List.of(), List.of(0, 1), true);
    assertThat(ForcedTopology.of(cluster(3, 3), single, seat).slotsInDoubt()).isBetween(Slot.COUNT / 4, Slot.COUNT / 2);
  }

  @Test
  void outsideTheDoubtEachHalfOfTheOwnersMeetsEachEarlierMajority() {
    var lost = List.of(node(1), node(2));
    for (int replicas : List.of(2, 3, 5)) {
      var present = cluster(6, replicas);
      for (var counts : List.of(List.of(0), List.of(0, 3), List.of(0, 4), List.of(0, 5))) {
        var forced = ForcedTopology.of(present, new ForcedTopology.Loss(lost, List.of(), counts, true),
            new Seat(node(3), 7));
        long unsafe = IntStream.range(0, Slot.COUNT).filter(slot -> counts.stream().anyMatch(count -> mayMiss(
            present.owners().of(slot).first(count), forced.topology().owners().of(slot).first(count), lost))).count();
        assertThat(unsafe).as("N %d with %s", replicas, counts).isEqualTo(forced.slotsInDoubt());
      }
    }
  }

  /** The worst write has left out as many of the later owners as it may. */
  private static boolean mayMiss(List<NodeId> before, List<NodeId> after, List<NodeId> lost) {
    var alive = after.stream().filter(id -> !lost.contains(id)).toList();
    var withWrite = alive.stream().filter(before::contains).skip((before.size() - 1) / 2).toList();
    return withWrite.isEmpty() || 2 * (alive.size() - withWrite.size()) >= after.size();
  }

  @Test
  void slotsThatWereMovingStayWithTheirOwners() {
    var joining = new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow();
    var moving = TopologyExamples.moved(joining);
    assertThat(moving.slotsMoving()).isPositive();
    assertThat(recovery(moving, 3, 1, 2).topology().slotsMoving()).isZero();
  }

  @Test
  void eachSlotHasAnOwnerAlthoughNoSurvivorIsToHoldSlots() {
    var leaving = new OperatorChange.Stand(node(2), Standing.OUT).on(cluster(2, 1)).orElseThrow();
    var owners = settled(recovery(leaving, 2, 1).topology()).owners();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(owners.of(slot).first(0)).containsExactly(node(2));
    }
  }
}
