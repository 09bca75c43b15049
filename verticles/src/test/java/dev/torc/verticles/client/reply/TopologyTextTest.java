package dev.torc.verticles.client.reply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Target;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopologyTextTest {
  private static final Ring FOUNDERS = Ring.of(IntStream.rangeClosed(1, 3).mapToObj(TopologyTextTest::place).toList(),
      3);
  private static final Topology FIRST = Topology.first(FOUNDERS);

  private static RingMember place(int number) {
    return new RingMember(new NodeId(number), number - 1, 1, "", "");
  }

  private static String text(Ring ring) {
    return text(ring, 0);
  }

  /** @param diskBytes of each node */
  private static String text(Ring ring, long diskBytes) {
    return text(ring, diskBytes, 4);
  }

  /** @param up so many of the nodes, from the first one on */
  private static String text(Ring ring, long diskBytes, int up) {
    var members = IntStream.rangeClosed(1, 4).mapToObj(
        i -> Member.founding(new NodeId(i), "n" + i, 1, "host", 7_000 + i, 17_000 + i, "", "", 1)
            .withStanding(MemberState.NORMAL, 1, i - 1).withLoad(new NodeLoad(0, diskBytes, 0)))
        .toList();
    var balance = ring.topology().map(it -> Balance.of(it, new Target(), List.of(0))).orElse(Balance.NONE);
    return TopologyText.of(
        new ClusterView(members.getFirst(), members, ring, members.stream().limit(up).map(Member::id).toList(), true,
            PolicyTable.EMPTY, new HealthReport(List.of(), List.of()), () -> balance, UserTable.OPEN),
        Optional.empty(), 10_000_000);
  }

  private static List<String> lines(OperatorChange... changes) {
    var topology = FIRST;
    for (var change : changes) {
      topology = change.on(topology).orElseThrow();
    }
    return text(Ring.of(topology, FOUNDERS)).lines().toList();
  }

  @Test
  void aClusterWithoutChangesHasItsEpochItsMembersAndItsCouncil() {
    assertThat(lines()).containsExactly("epoch 1, 3 members, N = 3, council n1 n2 n3",
        "all slots are where they belong");
  }

  @Test
  void withoutATopologyTheStateOfTheClusterIsNamed() {
    assertThat(text(Ring.empty())).isEqualTo("the cluster is forming\n");
    assertThat(text(FOUNDERS)).isEqualTo("epoch 1, 3 members\n");
  }

  @Test
  void eachChangeInProgressAndEachAdviceHasALine() {
    var lines = lines(new OperatorChange.Join(place(4), Optional.empty()),
        new OperatorChange.Stand(new NodeId(1), Standing.OUT), new OperatorChange.Stand(new NodeId(2), Standing.DEAD));
    assertThat(lines).hasSize(6);
    assertThat(lines.get(0)).startsWith("epoch 4, 4 members");
    assertThat(lines.get(1)).isEqualTo("n1 leaves: it still holds 16,384 slots");
    assertThat(lines.get(2)).isEqualTo("n2 is replaced: 16,384 of its slots have no new node yet");
    assertThat(lines.get(3)).isEqualTo("n4 joins: it holds 0 of 16,384 slots");
    assertThat(lines.get(4)).startsWith("advice: each key has 2 of 3 replicas");
    assertThat(lines.get(5)).isEqualTo("16,384 of 16,384 slots are still to move");
  }

  /** Four nodes of 30 GB hold three replicas. The new one gets all that one of them has. */
  @Test
  void theRestHasASizeAndATime() {
    var topology = new OperatorChange.Join(place(4), Optional.empty()).on(FIRST).orElseThrow();
    assertThat(text(Ring.of(topology, FOUNDERS), 30_000_000_000L).lines().toList().getLast())
        .matches("[0-9,]+ of 16,384 slots are still to move: [0-9.]+ GB, about [0-9]+ min at full pace");
  }

  @Test
  void aJoiningNodeThatIsDownIsNamed() {
    var topology = new OperatorChange.Join(place(4), Optional.empty()).on(FIRST).orElseThrow();
    assertThat(text(Ring.of(topology, FOUNDERS), 0, 3).lines())
        .contains("n4 is down, so its slots do not move. Start it, or run: torc topology cancel n4");
  }

  @Test
  void aLeavingNodeThatIsDownIsNamedAlthoughItOwnsNoSlot() {
    var topology = new OperatorChange.Join(place(4), Optional.empty()).on(FIRST)
        .flatMap(new OperatorChange.Cancel(new NodeId(4))::on).orElseThrow();

    assertThat(text(Ring.of(topology, FOUNDERS), 0, 3)).contains("Start it, or run: torc remove n4");
  }

  @Test
  void aNodeWithANewWeightChangesItsShare() {
    assertThat(lines(new OperatorChange.Weigh(new NodeId(3), 2))).contains(
        "n3 changes its share: it holds 16,384 of 16,384 slots");
  }

  @Test
  void aNodeWhoseChangeIsTakenBackReturnsToItsShare() {
    var leaving = new OperatorChange.Stand(new NodeId(3), Standing.OUT);
    var cancel = OperatorChange.Restore.cancelling(leaving.on(FIRST).orElseThrow().member(new NodeId(3)).orElseThrow());
    assertThat(lines(leaving, cancel)).contains("n3 returns to its earlier share: it holds 16,384 of 16,384 slots");
  }
}
