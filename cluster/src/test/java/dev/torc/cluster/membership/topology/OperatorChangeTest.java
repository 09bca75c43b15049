package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static dev.torc.cluster.membership.topology.TopologyExamples.settled;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OperatorChangeTest {
  private static final Topology THREE = cluster(3, 3);
  private static final OperatorChange LEAVE_1 = new OperatorChange.Stand(node(1), Standing.OUT);
  private static final OperatorChange JOIN_4 = join(4, 1);

  private static OperatorChange join(int number, int weight) {
    return new OperatorChange.Join(place(number, 99, weight), Optional.empty());
  }

  private static OperatorChange replace(int gone, int newcomer) {
    return new OperatorChange.Join(place(newcomer, 99, 1), Optional.of(node(gone)));
  }

  private static Topology after(Topology present, OperatorChange... changes) {
    var latest = present;
    for (var change : changes) {
      latest = change.on(latest).orElseThrow();
    }
    return latest;
  }

  private static TopologyMember member(Topology topology, int number) {
    return topology.member(node(number)).orElseThrow();
  }

  /** The change is made once, however often the council asks for it. */
  private static Topology cancelled(Topology topology, int number) {
    var cancel = OperatorChange.Restore.cancelling(member(topology, number));
    var cancelled = cancel.on(topology).orElseThrow();
    assertThat(cancel.on(cancelled)).isEmpty();
    return cancelled;
  }

  @Test
  void aNewNodeTakesTheLowestFreePositionsThatAreTogether() {
    var present = settled(after(THREE, JOIN_4, join(5, 1), new OperatorChange.Stand(node(2), Standing.OUT)));
    assertThat(member(after(present, join(6, 1)), 6).place()).isEqualTo(place(6, 1, 1));
    assertThat(member(after(present, join(6, 2)), 6).place()).isEqualTo(place(6, 5, 2));
  }

  @Test
  void aChangeIsTheNextEpochAndMovesNoSlotYet() {
    var next = after(THREE, JOIN_4);
    assertThat(next.epoch()).isEqualTo(THREE.epoch() + 1);
    assertThat(next.owners()).isEqualTo(THREE.owners());
    assertThat(next.since()).isEqualTo(THREE.since());
    assertThat(next.slotsMoving()).isZero();
  }

  @Test
  void aChangeThatAsksForThePresentStateChangesNothing() {
    var present = after(THREE, JOIN_4, LEAVE_1);
    for (var change : List.of(JOIN_4, LEAVE_1, new OperatorChange.Weigh(node(2), 1),
        OperatorChange.Restore.cancelling(member(present, 2)), new OperatorChange.Replicate("", 3, false),
        new OperatorChange.Limit(0), new OperatorChange.Stand(node(9), Standing.DEAD))) {
      assertThat(change.on(present)).as("%s", change).isEmpty();
    }
  }

  @Test
  void aDeadMemberThatIsAskedToLeaveStaysDead() {
    for (var change : List.of(new OperatorChange.Stand(node(1), Standing.DEAD), replace(1, 4))) {
      assertThat(LEAVE_1.on(after(THREE, change))).as("%s", change).isEmpty();
    }
  }

  @Test
  void ofTwoChangesAtOnceBothHoldInEitherOrder() {
    var weigh = new OperatorChange.Weigh(node(2), 3);
    for (var topology : List.of(after(THREE, LEAVE_1, JOIN_4, weigh), after(THREE, weigh, JOIN_4, LEAVE_1))) {
      assertThat(member(topology, 1).standing()).isEqualTo(Standing.OUT);
      assertThat(member(topology, 4).standing()).isEqualTo(Standing.IN);
      assertThat(member(topology, 2).place().weight()).isEqualTo(3);
      assertApart(topology);
    }
  }

  @Test
  void ofTwoContradictingChangesTheLaterOneHolds() {
    var back = new OperatorChange.Stand(node(1), Standing.IN);
    assertThat(member(after(THREE, LEAVE_1, back), 1).standing()).isEqualTo(Standing.IN);
    assertThat(member(after(THREE, LEAVE_1, back, LEAVE_1), 1).standing()).isEqualTo(Standing.OUT);
  }

  @Test
  void aCancelledChangeLeavesTheEntryAsItWas() {
    var weigh = new OperatorChange.Weigh(node(2), 3);
    assertThat(member(cancelled(after(THREE, LEAVE_1), 1), 1).standing()).isEqualTo(Standing.IN);
    var weighed = cancelled(after(THREE, weigh, new OperatorChange.Weigh(node(2), 5)), 2);
    assertThat(member(weighed, 2).place()).isEqualTo(place(2));
    assertThat(settled(weighed).owners()).isEqualTo(THREE.owners());
  }

  @Test
  void aCancelledWeightLetsNoOtherMemberLeave() {
    for (var other : List.of(JOIN_4, new OperatorChange.Weigh(node(2), 2))) {
      var back = cancelled(after(THREE, new OperatorChange.Weigh(node(1), 2), other), 1);
      assertThat(back.members()).as("%s", other).allMatch(TopologyMember::isIn);
      assertThat(member(back, 1).place().weight()).isEqualTo(1);
      assertApart(back);
    }
  }

  /** The operator repeats the command because no answer came. */
  @Test
  void aChangeIsTakenBackOnceHoweverOftenThatIsAskedFor() {
    for (var change : List.of(LEAVE_1, new OperatorChange.Weigh(node(1), 3), replace(1, 4))) {
      var cancelled = cancelled(after(THREE, change), 1);
      assertThat(OperatorChange.Restore.cancelling(member(cancelled, 1)).on(cancelled)).as("%s", change).isEmpty();
      assertThat(member(cancelled, 1).isChanging()).as("slots may have to return").isTrue();
    }
  }

  @Test
  void aNewNodeWhoseJoinIsCancelledGoesAgain() {
    var cancelled = cancelled(after(THREE, JOIN_4), 4);
    assertThat(member(cancelled, 4).standing()).isEqualTo(Standing.OUT);
    var end = settled(cancelled);
    assertThat(end.hasMember(node(4))).isFalse();
    assertThat(end.owners()).isEqualTo(THREE.owners());
  }

  @Test
  void aNewNodeWhoseLeaveOrRemovalIsCancelledStays() {
    for (var standing : List.of(Standing.OUT, Standing.DEAD)) {
      var back = cancelled(after(THREE, JOIN_4, new OperatorChange.Stand(node(4), standing)), 4);
      assertThat(member(back, 4).standing()).as("%s", standing).isEqualTo(Standing.IN);
    }
  }

  @Test
  void aNewNodeWhoseReplacementIsCancelledStays() {
    var back = cancelled(after(THREE, JOIN_4, replace(4, 5)), 4);
    assertThat(member(back, 4).standing()).isEqualTo(Standing.IN);
    assertThat(member(back, 5).standing()).isEqualTo(Standing.OUT);
  }

  @Test
  void aChangeThatIsCompleteIsNotCancelled() {
    var joined = settled(after(THREE, JOIN_4));
    assertThat(OperatorChange.Restore.cancelling(member(joined, 4)).on(joined)).isEmpty();
  }

  /** With N = 1, the lists name all five nodes, and most of them hold no record of the slot. */
  @Test
  void aMemberGoesOnlyWhenNoListOfASlotNamesIt() {
    var latest = after(cluster(5, 1), LEAVE_1, new OperatorChange.Stand(node(2), Standing.DEAD));
    for (var next = moved(latest); next != latest; next = moved(latest)) {
      latest = next;
      for (int number = 1; number <= 5; number++) {
        assertThat(latest.hasMember(node(number)) || !latest.owners().names(node(number))
            && !latest.moving().names(node(number))).as("n%d in %s", number, latest).isTrue();
      }
    }
    assertThat(latest.members()).hasSize(3);
  }

  @Test
  void aNodeThatReplacesAnotherTakesItsSlotsAndNoOthers() {
    var before = cluster(5, 3);
    var replaced = after(before, replace(2, 6));
    assertThat(member(replaced, 2).standing()).isEqualTo(Standing.DEAD);
    assertThat(member(replaced, 6).place()).isEqualTo(place(6, 1, 1));
    var end = settled(replaced);
    assertThat(end.hasMember(node(2))).isFalse();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var expected = before.owners().of(slot).first(0).stream().map(it -> it.equals(node(2)) ? node(6) : it)
          .toList();
      assertThat(end.owners().of(slot).first(0)).isEqualTo(expected);
    }
  }

  @Test
  void aReplacedNodeThatTakesItsPlaceBackLetsTheOtherLeave() {
    var back = cancelled(after(THREE, replace(2, 4)), 2);
    assertThat(member(back, 2).standing()).isEqualTo(Standing.IN);
    assertThat(member(back, 4).standing()).isEqualTo(Standing.OUT);
  }

  /** The first of the two may have failed meanwhile, so the operator tried another one. */
  @Test
  void twoNodesThatReplaceTheSameOneHavePositionsOfTheirOwn() {
    assertApart(after(THREE, replace(2, 4), replace(2, 5)));
  }

  @Test
  void aNodeThatIsToReplaceOneThatHasGoneJoinsLikeAnyOther() {
    assertThat(member(after(THREE, replace(9, 4)), 4).place()).isEqualTo(place(4));
  }

  @Test
  void aPolicyWithTheClustersCountAddsOwnersIfADataCentreHasTooFewNodes() {
    var lacking = settled(after(cluster(3, 1), new OperatorChange.Replicate("west", 2, false)));
    assertThat(Ring.of(lacking, Ring.empty()).keepsOwnersWithOwnCount()).isFalse();
    assertThat(Ring.of(cluster(2, 3), Ring.empty()).keepsOwnersWithOwnCount()).isTrue();
  }

  private static void assertApart(Topology topology) {
    var taken = new TreeSet<Integer>();
    topology.members().stream().filter(TopologyMember::isIn).map(TopologyMember::place)
        .forEach(place -> {
          for (int i = 0; i < place.weight(); i++) {
            assertThat(taken.add(place.position() + i)).as("position %d of %s", place.position() + i, place).isTrue();
          }
        });
  }
}
