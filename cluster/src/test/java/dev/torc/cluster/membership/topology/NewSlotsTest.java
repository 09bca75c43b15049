package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Wholeness;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NewSlotsTest implements SlotStates {
  private static final long LOOK_MILLIS = 500;
  private static final Topology JOINING = moved(
      new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow());

  private final TreeMap<Integer, Long> gained = new TreeMap<>();
  private List<Integer> counts = List.of(0);
  private final NewSlots task = new NewSlots(this, () -> counts);

  @Override
  public Wholeness wholeness(int slot) {
    return Wholeness.WHOLE;
  }

  @Override
  public boolean isCatchingUp() { return false; }

  @Override
  public long gainedIn(int slot) {
    return gained.getOrDefault(slot, 0L);
  }

  private StepLog on(int number, Topology topology) {
    var context = new StepLog(node(number));
    context.follow(topology);
    task.onRing(context);
    return context;
  }

  private static List<SlotStep.Gain> gains(StepLog context) {
    return context.taken().stream().map(it -> {
      assertThat(it.node()).isEqualTo(context.self());
      return (SlotStep.Gain) it.step();
    }).toList();
  }

  @Test
  void aNewOwnerGetsReadyForExactlyTheSlotsThatMove() {
    var gains = gains(on(4, JOINING));
    assertThat(gains).hasSize(JOINING.slotsMoving())
        .allMatch(it -> it.isNew() && it.since() == JOINING.epoch() && !JOINING.moving().of(it.slot()).isNone());
    assertThat(gains(on(1, JOINING))).as("an owner has the records").isEmpty();
  }

  @Test
  void aSlotIsMarkedAgainUntilTheStoreHasDoneItAndIfTheStoreLosesTheMark() {
    var context = on(4, JOINING);
    gains(context).stream().skip(1).forEach(it -> gained.put(it.slot(), it.since()));
    context.pass(LOOK_MILLIS);
    task.onTick(context);
    var left = gains(context);
    assertThat(left).hasSize(1);
    gained.put(left.getFirst().slot(), left.getFirst().since());
    context.pass(LOOK_MILLIS);
    task.onTick(context);
    assertThat(gains(context)).isEmpty();
    gained.clear();
    context.pass(LOOK_MILLIS);
    task.onTick(context);
    assertThat(gains(context)).hasSize(JOINING.slotsMoving());
  }

  @Test
  void aNodeWithRequestsHasOneRangeOfMarksAtItsStore() {
    var context = new StepLog(node(4));
    context.isIdle = false;
    context.follow(JOINING);
    task.onRing(context);
    for (int ranges = 1; gained.size() < JOINING.slotsMoving(); ranges++) {
      task.onTick(context);
      task.onTick(context);
      context.answer(it -> {
        gained.put(((SlotStep.Gain) it.step()).slot(), JOINING.epoch());
        return new StoreAnswer.Confirmed(true);
      });
      assertThat(gained).hasSize(ranges * NewSlots.MARKS_BESIDE_REQUESTS);
    }
  }

  @Test
  void ifADataCentreGetsFewerReplicasItsOwnersThatStayGetReady() {
    var context = new StepLog(JOINING.moving().of(JOINING.moving().next(0)).first(0).stream().sorted().toList().get(0));
    context.follow(new OperatorChange.Relocate(node(4), "zone", "west").on(JOINING).orElseThrow());
    task.onRing(context);
    assertThat(gains(context)).isNotEmpty().noneMatch(SlotStep.Gain::isNew);
  }

  @Test
  void aNodeThatLearnsOfAnotherNDuringAMoveGetsReadyForIt() {
    var leaving = moved(new OperatorChange.Stand(node(1), Standing.OUT).on(cluster(4, 3)).orElseThrow());
    var context = on(2, leaving);
    assertThat(gains(context)).hasSizeLessThan(leaving.slotsMoving());
    counts = List.of(0, 4);
    task.onTick(context);
    assertThat(gains(context)).hasSize(leaving.slotsMoving());
  }

  @Test
  void ifKeysGetFewerReplicasTheOwnersThatStayGetReadyToo() {
    var leaving = moved(new OperatorChange.Stand(node(1), Standing.OUT).on(cluster(3, 3)).orElseThrow());
    assertThat(gains(on(2, leaving))).hasSize(leaving.slotsMoving()).noneMatch(SlotStep.Gain::isNew);
    assertThat(gains(on(1, leaving))).isEmpty();
  }
}
