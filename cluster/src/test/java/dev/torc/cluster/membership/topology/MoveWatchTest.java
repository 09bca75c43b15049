package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a member of the council knows of slots that are moving. */
class MoveWatchTest {
  private static final Topology JOINING = moved(
      new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow());
  private static final int MOVING = IntStream.range(0, Slot.COUNT)
      .filter(slot -> !JOINING.moving().of(slot).isNone()).findFirst().orElseThrow();

  private final StepLog context = new StepLog(node(1));
  private Progress progress;
  private final MoveWatch watch = new MoveWatch(() -> List.of(0), 2_000, latest -> progress = latest);

  private void begin(Topology topology) {
    context.follow(topology);
    watch.onRing(context);
    watch.onTick(context);
  }

  private void look(long afterMillis) {
    context.pass(afterMillis);
    watch.onTick(context);
  }

  private boolean isReady(long epoch) {
    return progress.isReady(node(4), MOVING, epoch);
  }

  @Test
  void onlyTheNewOwnerIsAskedAndIsReadyWhenItSaysSo() {
    begin(JOINING);
    context.answer(it -> {
      assertThat(it.node()).isEqualTo(node(4));
      assertThat(((SlotStep.IsReady) it.step()).since()).isEqualTo(JOINING.epoch());
      return new StoreAnswer.Counted(5);
    });
    look(100);
    assertThat(isReady(JOINING.epoch())).isFalse();
    context.answer(it -> new StoreAnswer.Confirmed(true));
    look(100);
    assertThat(isReady(JOINING.epoch())).isTrue();
    assertThat(isReady(JOINING.epoch() + 1)).as("another move").isFalse();
    assertThat(context.taken()).isEmpty();
  }

  @Test
  void ifADataCentreGetsFewerReplicasItsOwnersThatStayAreAwaited() {
    var topology = new OperatorChange.Relocate(node(4), "zone", "west").on(JOINING).orElseThrow();
    begin(topology);
    assertThat(context.taken()).hasSize(3 * topology.slotsMoving());
  }

  @Test
  void theAwaitedOwnersFollowAChangeOfADataCentreDuringTheMove() {
    begin(JOINING);
    context.answer(it -> new StoreAnswer.Confirmed(true));
    begin(new OperatorChange.Relocate(node(4), "zone", "west").on(JOINING).orElseThrow());

    assertThat(context.taken()).hasSize(2 * JOINING.slotsMoving());
  }

  @Test
  void besideRequestsOnlyOneLookInASecondAsksAboutManySlots() {
    context.isIdle = false;
    begin(JOINING);
    context.answer(it -> new StoreAnswer.Counted(0));
    look(100);
    assertThat(context.taken()).hasSize(MoveWatch.NEXT_SLOTS);
    look(900);
    assertThat(context.taken()).hasSize(Move.MOST_SLOTS - MoveWatch.NEXT_SLOTS);
  }

  @Test
  void theEpochThatEndsAQuickBatchBeginsALargerOne() {
    begin(JOINING);
    context.answer(it -> new StoreAnswer.Counted(0));
    look(100);
    assertThat(progress.slotsAtOnce()).isEqualTo(MoveWatch.FIRST_SLOTS);
    context.answer(it -> new StoreAnswer.Confirmed(true));
    look(100);
    assertThat(progress.slotsAtOnce()).isGreaterThan(MoveWatch.FIRST_SLOTS);
  }

  @Test
  void theOthersReachANodeThatHasBeenUpForTwoSecondsWithoutABreak() {
    begin(JOINING);
    look(1_900);
    assertThat(progress.isUp(node(4))).isTrue();
    assertThat(progress.isUpForAll(node(4))).isFalse();
    look(100);
    assertThat(progress.isUpForAll(node(4))).isTrue();
    watch.onPeerDown(node(4), context);
    look(100);
    assertThat(progress.isUpForAll(node(4))).as("it is back").isFalse();
    assertThat(progress.isUpForAll(node(2))).isTrue();
  }

  @Test
  void aSlotIsStuckWhenItsNewOwnerStoredNothingForHalfAMinute() {
    begin(JOINING);
    for (int keys = 1; keys <= 3; keys++) {
      int stored = keys;
      context.pass(20_000);
      context.answer(it -> new StoreAnswer.Counted(stored));
      look(0);
      assertThat(progress.isStuck(MOVING, JOINING.epoch())).isFalse();
    }
    context.pass(29_000);
    context.answer(it -> new StoreAnswer.Counted(3));
    look(0);
    assertThat(progress.isStuck(MOVING, JOINING.epoch())).isFalse();
    look(1_000);
    assertThat(progress.isStuck(MOVING, JOINING.epoch())).isTrue();
  }

  @Test
  void aSlotThatWaitsWhileItsNewOwnerCopiesOthersIsNotStuck() {
    begin(JOINING);
    context.pass(40_000);
    context.answer(it -> new StoreAnswer.Counted(((SlotStep.IsReady) it.step()).slot() == MOVING ? 0 : 1));
    look(0);
    assertThat(progress.isStuck(MOVING, JOINING.epoch())).isFalse();
    look(30_000);
    assertThat(progress.isStuck(MOVING, JOINING.epoch())).isTrue();
  }

  @Test
  void theSlowerOfTwoNewOwnersIsNotStuckWhileItCopies() {
    var growing = moved(new OperatorChange.Replicate("", 3, false).on(cluster(3, 1)).orElseThrow());
    int slot = growing.moving().next(0);
    var newOwners = Move.mustBeReady(growing, slot, List.of(0));
    assertThat(newOwners).hasSize(2);
    var fast = newOwners.getFirst();
    begin(growing);
    context.answer(it -> new StoreAnswer.Counted(it.node().equals(fast) ? 1_000 : 0));
    for (int keys = 1; keys <= 3; keys++) {
      int stored = keys;
      look(20_000);
      assertThat(progress.isStuck(slot, growing.epoch())).isFalse();
      context.answer(it -> it.node().equals(fast) ? new StoreAnswer.Confirmed(true) : new StoreAnswer.Counted(stored));
    }
    look(30_000);
    assertThat(progress.isStuck(slot, growing.epoch())).isTrue();
  }

  @Test
  void aNodeWithoutASeatAsksNothing() {
    var other = new StepLog(node(4));
    other.follow(JOINING);
    watch.onRing(other);
    watch.onTick(other);
    assertThat(other.taken()).isEmpty();
    assertThat(progress).isNull();
  }

  @Test
  void aMemberThatLeavesIsEmptyWhenItHoldsNoHintAndNoStrayRecord() {
    var joining = new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow();
    var leaving = new OperatorChange.Stand(node(4), Standing.OUT).on(joining).orElseThrow();
    begin(leaving);
    for (int strays = 1; strays >= 0; strays--) {
      int left = strays;
      assertThat(progress.isEmpty(node(4))).isFalse();
      context.answer(it -> {
        assertThat(it.node()).isEqualTo(node(4));
        assertThat(it.step()).isInstanceOf(HintStep.CountKept.class);
        return new HintAnswer.Tally(List.of(), HintAnswer.Tally.NONE, List.of(), left);
      });
      look(100);
    }
    assertThat(progress.isEmpty(node(4))).isTrue();
  }

  @Test
  void aDeadMemberThatStillCountsAsUpLeavesOnlyAfterItHasAnswered() {
    var dead = new OperatorChange.Stand(node(4), Standing.DEAD).on(cluster(4, 3)).orElseThrow();
    begin(dead);
    context.answer(it -> new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "no answer"));
    look(100);
    assertThat(new Move(progress, Topology::owners).on(dead)).isEmpty();

    context.answer(it -> new HintAnswer.Tally(List.of(), HintAnswer.Tally.NONE, List.of(), 0));
    look(100);
    assertThat(new Move(progress, Topology::owners).on(dead).flatMap(next -> next.member(node(4))))
        .hasValueSatisfying(member -> assertThat(member.standing()).isEqualTo(Standing.OUT));
  }

  @Test
  void aBatchThatTakesLittleTimeIsFollowedByALargerOneAndASlowOneByASmaller() {
    begin(JOINING);
    assertThat(progress.slotsAtOnce()).isEqualTo(MoveWatch.FIRST_SLOTS);
    var latest = JOINING;
    context.pass(3_000);
    latest = moved(latest);
    begin(latest);
    assertThat(progress.slotsAtOnce()).as("twice the slots that have moved").isEqualTo(2 * Move.MOST_SLOTS);
    context.pass(11_000);
    begin(moved(latest));
    assertThat(progress.slotsAtOnce()).isEqualTo(Move.MOST_SLOTS);
  }
}
