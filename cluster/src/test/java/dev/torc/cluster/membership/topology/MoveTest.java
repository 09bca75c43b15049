package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MoveTest extends TopologyExamples.Smooth {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N4 = new NodeId(4);

  private final TreeSet<NodeId> down = new TreeSet<>();
  /** They are up, but not all members reach them yet. */
  private final TreeSet<NodeId> isNew = new TreeSet<>();
  private final TreeSet<NodeId> ready = new TreeSet<>(IntStream.range(1, 9).mapToObj(NodeId::new).toList());
  private boolean isStuck;
  private boolean isEmpty = true;
  private Topology topology = Topology.first(Ring.of(List.of(place(1), place(2), place(3)), 3));

  @Override
  public boolean isUp(NodeId node) {
    return !down.contains(node);
  }

  @Override
  public boolean isUpForAll(NodeId node) {
    return !down.contains(node) && !isNew.contains(node);
  }

  @Override
  public boolean isReady(NodeId node, int slot, long sinceEpoch) {
    return ready.contains(node);
  }

  @Override
  public boolean isStuck(int slot, long sinceEpoch) {
    return isStuck;
  }

  @Override
  public boolean isEmpty(NodeId node) {
    return isEmpty;
  }

  private static RingMember place(int number) {
    return new RingMember(new NodeId(number), number - 1, 1, "zone", "dc");
  }

  private void want(int number, Standing standing) {
    var members = new ArrayList<>(topology.members());
    members.removeIf(member -> member.id().equals(new NodeId(number)));
    members.add(new TopologyMember(place(number), standing));
    topology = topology.withMembers(members);
  }

  private boolean step() {
    var next = new Move(this, new Target()::of).on(topology);
    next.ifPresent(it -> topology = it);
    return next.isPresent();
  }

  private void finish() {
    for (int steps = 0; step(); steps++) {
      assertThat(steps).isLessThan(200);
      assertThat(moving()).isLessThanOrEqualTo(Move.MOST_SLOTS);
    }
    assertThat(moving()).isZero();
    var target = topology.target(PositionTable.EMPTY);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(topology.owners().of(slot).first(0)).isEqualTo(target.preferenceList(slot).nodes());
    }
  }

  /** A slot that the node owns. */
  private int slotOf(NodeId node) {
    return IntStream.range(0, Slot.COUNT).filter(slot -> topology.owners().of(slot).first(0).contains(node)).findFirst()
        .orElseThrow();
  }

  private long moving() {
    return IntStream.range(0, Slot.COUNT).filter(slot -> !topology.moving().of(slot).isNone()).count();
  }

  @Test
  void onlySlotsWithOtherOwnersChange() {
    var before = topology.owners();
    want(4, Standing.IN);
    finish();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      boolean same = before.of(slot).hasSameNodes(topology.owners().of(slot), 0);
      assertThat(topology.since().of(slot) == Topology.FIRST_EPOCH).isEqualTo(same);
    }
  }

  @Test
  void slotsWithOneNewOwnerMoveBeforeThoseWithTwo() {
    want(4, Standing.IN);
    want(5, Standing.IN);
    var newOwners = new ArrayList<Long>();
    while (step()) {
      var moving = topology;
      IntStream.range(0, Slot.COUNT).filter(slot -> !moving.moving().of(slot).isNone())
          .mapToObj(slot -> moving.moving().of(slot).first(0).stream().filter(node -> node.value() > 3).count())
          .sorted().forEach(newOwners::add);
    }
    assertThat(newOwners).isSorted().contains(1L, 2L);
    finish();
  }

  @Test
  void aSlotIsHandedOverOnlyToOwnersThatAreReady() {
    ready.remove(N4);
    want(4, Standing.IN);
    assertThat(step()).isTrue();
    assertThat(moving()).isEqualTo(Move.MOST_SLOTS);
    assertThat(step()).isFalse();
    ready.add(N4);
    finish();
  }

  @Test
  void noSlotMovesToANodeThatSomeMembersDoNotReachYet() {
    isNew.add(N4);
    want(4, Standing.IN);
    step();
    assertThat(moving()).isZero();
    isNew.remove(N4);
    finish();
  }

  @Test
  void aMemberThatLeavesGoesWhenItHoldsNothing() {
    want(4, Standing.IN);
    finish();
    want(1, Standing.OUT);
    isEmpty = false;
    finish();
    assertThat(topology.member(N1)).isPresent();
    isEmpty = true;
    assertThat(step()).isTrue();
    assertThat(topology.member(N1)).isEmpty();
    assertThat(topology.owners().names(N1)).isFalse();
  }

  @Test
  void aDeadMemberIsReplaced() {
    want(4, Standing.IN);
    finish();
    down.add(N1);
    isEmpty = false;
    want(5, Standing.IN);
    step();
    assertThat(topology.since().of(slotOf(N1))).as("it is down, but may come back").isLessThan(topology.epoch());
    want(1, Standing.DEAD);
    finish();
    assertThat(topology.member(N1)).isEmpty();
  }

  @Test
  void aDeadNodeThatReturnsGivesAwayWhatItHolds() {
    want(4, Standing.IN);
    finish();
    down.add(N1);
    want(1, Standing.DEAD);
    step();
    down.remove(N1);
    isEmpty = false;
    finish();
    assertThat(topology.member(N1).orElseThrow().standing()).isEqualTo(Standing.OUT);
    isEmpty = true;
    finish();
    assertThat(topology.member(N1)).isEmpty();
  }

  @Test
  void aMoveIsCalledOffIfOthersAreWantedOrNothingGetsOn() {
    ready.remove(N4);
    want(4, Standing.IN);
    step();
    var owners = topology.owners();
    want(4, Standing.OUT);
    step();
    assertThat(moving()).isZero();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      assertThat(topology.owners().of(slot).first(0)).isEqualTo(owners.of(slot).first(0));
    }
    want(4, Standing.IN);
    step();
    isStuck = true;
    step();
    assertThat(IntStream.range(0, Slot.COUNT).filter(slot -> topology.since().of(slot) == topology.epoch())
        .mapToObj(slot -> topology.owners().of(slot)).distinct()).allMatch(holders -> !holders.first(0).contains(N4));
  }

  @Test
  void fewerReplicasAreHandedOverOnlyWhenAllThatStayAreReady() {
    ready.clear();
    want(1, Standing.OUT);
    step();
    assertThat(step()).isFalse();
    ready.add(new NodeId(2));
    assertThat(step()).isFalse();
    ready.add(new NodeId(3));
    finish();
    assertThat(topology.owners().of(0)).satisfies(holders -> assertThat(holders.nodes()).hasSize(2));
  }

  /** An operator can insist on it. */
  @Test
  void ifNoMemberIsToHoldSlotsTheyStayWhereTheyAre() {
    for (int number = 1; number <= 3; number++) {
      want(number, Standing.OUT);
    }
    assertThat(step()).isFalse();
  }
}
