package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.NodeLoad;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdviceTest {
  private static final long GB = 1_000_000_000;
  private final List<Member> members = new ArrayList<>();
  private Copies copies = Copies.spread(3);

  /** @param used of 100 GB */
  private void node(String zone, long keys, int used, int daysLeft, int busyPercent) {
    node("dc", zone, 1, new NodeLoad(keys, used * GB, 1, new NodeLoad.Room((100 - used) * GB, daysLeft, busyPercent)));
  }

  private void node(String center, String zone, int weight, NodeLoad load) {
    int number = members.size() + 1;
    int position = members.stream().mapToInt(Member::weight).sum();
    members.add(new Member(new NodeId(number), "n" + number, 1, 1, 1, "host", 1, 2, zone, center, weight,
        MemberState.NORMAL, 1, position, load, 2, Member.ClientPorts.NONE, Member.Service.SERVING, MemberAccess.NONE));
  }

  private void nodes(int count, int used) {
    for (int i = 0; i < count; i++) {
      node("a", 1, used, 0, 0);
    }
  }

  private List<Advice> advice(boolean isMoving) {
    var ring = Ring.of(members.stream().map(Member::ringMember).toList(), copies, PositionTable.EMPTY);
    var parts = Balance.of(Topology.first(ring), new Target(), List.of(0)).parts();
    return Advice.of(members, copies, new Balance(parts, isMoving ? 1 : 0));
  }

  private List<String> texts() {
    return advice(false).stream().map(Advice::text).toList();
  }

  @Test
  void aClusterWithRoomNeedsNothing() {
    nodes(3, 69);
    assertThat(texts()).isEmpty();
    assertThat(Advice.wantedNodes(members, advice(false))).isEqualTo(3);
  }

  @Test
  void ifADiskIsFullSoManyNodesAreAddedThatAllAreWellFilled() {
    nodes(5, 72);
    node("a", 1, 90, 0, 0);
    assertThat(texts()).containsExactly("disk of n6 is 90 % full: add 2 nodes");
    assertThat(Advice.wantedNodes(members, advice(false))).isEqualTo(8);
  }

  @Test
  void aDiskThatIsSoonFullIsNamedInTime() {
    nodes(2, 50);
    node("a", 1, 55, 14, 0);
    assertThat(texts()).containsExactly("disk of n3 is 55 % full, 85 % in 14 days: add 1 node");
    members.removeLast();
    node("a", 1, 55, 15, 0);
    assertThat(texts()).isEmpty();
  }

  @Test
  void aNodeThatDoesNotKnowItsDiskIsNotFull() {
    nodes(3, 100);
    assertThat(texts()).isEmpty();
  }

  @Test
  void busyStorageNeedsAnotherNode() {
    nodes(2, 10);
    node("a", 1, 10, 0, 61);
    assertThat(texts()).containsExactly("storage of n3 was busy for 61 % of the last hour: add 1 node");
  }

  @Test
  void twoNodesNeedAThirdOneAndASingleNodeIsAChoice() {
    nodes(1, 10);
    assertThat(texts()).isEmpty();
    nodes(1, 10);
    assertThat(texts()).singleElement().satisfies(text -> assertThat(text).endsWith("add 1 node"));
  }

  @Test
  void twoZonesNeedAThirdOneAndASingleZoneIsAChoice() {
    nodes(2, 10);
    node("b", 1, 10, 0, 0);
    assertThat(advice(false)).extracting(Advice::reason).containsExactly(Advice.Reason.ZONES);
    node("c", 1, 10, 0, 0);
    assertThat(texts()).isEmpty();
  }

  @Test
  void aNodeOffItsShareIsNamedWhenNoSlotMoves() {
    node("a", 1_000_000, 10, 0, 0);
    node("a", 1_000_000, 10, 0, 0);
    node("a", 400_000, 10, 0, 0);
    assertThat(texts()).containsExactly("n3 holds 50 % fewer keys than its share: change its weight");
    assertThat(advice(true)).isEmpty();
  }

  @Test
  void aNodeOfADataCentreWithFewerReplicasIsComparedWithItsNeighbours() {
    copies = Copies.of(List.of(new Copies.OfCenter("east", 3, false), new Copies.OfCenter("west", 1, false)));
    for (int i = 0; i < 3; i++) {
      node("east", "a", 1, new NodeLoad(900_000, 0, 1));
      node("west", "a", 1, new NodeLoad(300_000, 0, 1));
    }
    assertThat(texts()).isEmpty();
    members.removeLast();
    node("west", "a", 1, new NodeLoad(900_000, 0, 1));
    assertThat(texts()).satisfiesExactly(text -> assertThat(text).startsWith("n2 ").contains("fewer"),
        text -> assertThat(text).startsWith("n4 ").contains("fewer"),
        text -> assertThat(text).startsWith("n6 ").contains("more"));
  }

  /** With N = 3 and three zones, a node that is alone in its zone holds each key. No weight changes that. */
  @Test
  void aNodeThatIsAloneInItsZoneHasAGreaterShare() {
    node("dc", "a", 1, new NodeLoad(500_000, 0, 1));
    node("dc", "a", 1, new NodeLoad(500_000, 0, 1));
    node("dc", "b", 1, new NodeLoad(1_000_000, 0, 1));
    node("dc", "c", 1, new NodeLoad(1_000_000, 0, 1));
    assertThat(texts()).isEmpty();
  }

  /** A node holds a key once, however great its weight is. */
  @Test
  void aNodeOfGreatWeightHoldsNoMoreThanAllKeys() {
    node("dc", "a", 4, new NodeLoad(1_000_000, 0, 1));
    node("dc", "a", 1, new NodeLoad(1_000_000, 0, 1));
    node("dc", "a", 1, new NodeLoad(1_000_000, 0, 1));
    assertThat(texts()).isEmpty();
  }
}
