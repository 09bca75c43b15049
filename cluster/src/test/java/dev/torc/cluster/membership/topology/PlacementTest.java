package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node i of these clusters is in the zone i mod 3. */
class PlacementTest {
  private static final OperatorChange BY_ZONES = new OperatorChange.Arrange(Placement.ZONES);

  private static Member founder(int number, int zones) {
    return Member.founding(new NodeId(number), "n" + number, 0, "host", 1, 2, "z" + number % zones, "dc", 1);
  }

  private static Ring founded(Stream<Member> founders) {
    return Ring.of(Founding.formed(founders.toList(), 3).stream().map(Member::ringMember).toList(), 3);
  }

  private static Ring founded(int nodes) {
    return founded(IntStream.rangeClosed(1, nodes).mapToObj(number -> founder(number, 3)));
  }

  private static Ring ofFormerRelease(int nodes) {
    return Ring.of(IntStream.rangeClosed(1, nodes)
        .mapToObj(number -> new RingMember(new NodeId(number), number - 1, 1, "z" + number % 3, "dc")).toList(), 3);
  }

  private static OperatorChange join(int number, Optional<NodeId> replaced) {
    return new OperatorChange.Join(new RingMember(new NodeId(number), 0, 1, "z" + number % 3, "dc"), replaced);
  }

  private static Ring after(Ring ring, OperatorChange change) {
    return change.on(Topology.first(ring)).orElseThrow().target(ring.table());
  }

  private static Stream<Set<NodeId>> sets(Ring ring) {
    return IntStream.range(0, Slot.COUNT).mapToObj(slot -> Set.copyOf(ring.preferenceList(slot).nodes()));
  }

  /** How many slots each node gains, by its number. */
  private static Map<Long, Long> gains(Ring before, Ring after) {
    return IntStream.range(0, Slot.COUNT).boxed()
        .flatMap(
            slot -> after.preferenceList(slot).nodes().stream().filter(it -> !before.preferenceList(slot).contains(it)))
        .collect(Collectors.groupingBy(NodeId::value, Collectors.counting()));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6, 30, 99, 999})
  void aNodeSharesItsSlotsWithTwoOthersAndAllHoldAsMany(int nodes) {
    var ring = founded(nodes);
    assertThat(sets(ring).distinct()).hasSize(nodes / 3)
        .allMatch(set -> set.stream().map(node -> node.value() % 3).distinct().count() == 3);
    assertThat(gains(Ring.empty(), ring).values()).hasSize(nodes)
        .allSatisfy(slots -> assertThat(slots * nodes / 3.0 / Slot.COUNT).isBetween(0.97, 1.03));
  }

  @Test
  void eachZoneIsFirstForAThirdOfTheSlotsHoweverManyNodesItHas() {
    var ring = founded(7);
    assertThat(ring.members().stream()
        .collect(Collectors.groupingBy(RingMember::zone, Collectors.summingDouble(it -> ring.share(it.id())))).values())
        .allSatisfy(share -> assertThat(share).isBetween(0.32, 0.34));
  }

  @Test
  void theTopologyHasTheRingsListsForEachN() {
    for (var ring : List.of(founded(7), after(founded(7), new OperatorChange.Relocate(new NodeId(1), "z9", "dc")))) {
      var agreed = Ring.of(Topology.first(ring), ring);
      assertThat(IntStream.range(0, Slot.COUNT)).allMatch(
          slot -> agreed.preferenceList(slot, slot % 6).nodes().equals(ring.preferenceList(slot, slot % 6).nodes()));
    }
  }

  @Test
  void onlyANewNodeGetsSlots() {
    assertThat(gains(founded(9), after(founded(9), join(10, Optional.empty())))).isEqualTo(Map.of(10L, 4_096L));
    assertThat(gains(founded(6), after(founded(6), join(7, Optional.of(new NodeId(1)))))).isEqualTo(Map.of(7L, 8_192L));
  }

  @Test
  void theSlotsOfANodeThatLeavesStayInItsZone() {
    var leave = new OperatorChange.Stand(new NodeId(4), TopologyMember.Standing.OUT);
    assertThat(gains(founded(6), after(founded(6), leave))).isEqualTo(Map.of(1L, 8_192L));
  }

  @Test
  void aNodeThatEntersAnotherZoneDisplacesNoNodeThere() {
    for (var change : List.of(new OperatorChange.Relocate(new NodeId(1), "z2", "dc"),
        join(8, Optional.of(new NodeId(1))))) {
      assertThat(gains(Ring.empty(), after(founded(6), change))).hasSize(6).containsEntry(4L, 16_384L);
    }
  }

  @Test
  void aShareFollowsTheWeight() {
    var ring = after(founded(6), new OperatorChange.Weigh(new NodeId(4), 3));
    assertThat(gains(Ring.empty(), ring).get(4L) / (double) Slot.COUNT).isBetween(0.74, 0.76);
  }

  @Test
  void foundersInMoreOrFewerZonesThanReplicasShareOneRing() {
    for (int zones : new int[] {1, 2, 4}) {
      var ring = founded(IntStream.rangeClosed(1, 8).mapToObj(number -> founder(number, zones)));
      assertThat(Placement.in("dc", ring.members())).isEqualTo(Placement.RING);
      assertThat(BY_ZONES.on(Topology.first(ring))).isEmpty();
    }
  }

  @Test
  void anExistingClusterIsAdvisedAndMovesWhenAsked() {
    var old = Topology.first(ofFormerRelease(6));
    assertThat(advice(old)).singleElement().asString().endsWith("torc topology placement zones");
    assertThat(Placement.in("dc", join(7, Optional.empty()).on(old).orElseThrow().places())).isEqualTo(Placement.RING);
    var moved = TopologyExamples.settled(BY_ZONES.on(old).orElseThrow());
    assertThat(moved.owners()).isEqualTo(founded(6).holders());
    assertThat(advice(moved)).isEmpty();
    assertThat(BY_ZONES.on(moved)).isEmpty();
    assertThat(new OperatorChange.Arrange(Placement.RING).on(moved).orElseThrow().places()).isEqualTo(old.places());
  }

  /** Another result would move the data of existing clusters. */
  @Test
  void theTokensNeverChange() {
    var ring = founded(400);
    assertThat(IntStream.range(0, Slot.COUNT).mapToObj(slot -> ring.firstReplica(slot).value()).toList().hashCode())
        .isEqualTo(568_397_829);
  }

  private static List<String> advice(Topology topology) {
    return Advice.of(List.of(), topology.terms().copies(), Balance.of(topology, new Target(), List.of(0))).stream()
        .map(Advice::text)
        .toList();
  }
}
