package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.command.option.Level;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutageTest {
  /** The view of n1, which reaches the first nodes. N is 3. */
  private static ClusterView view(int nodes, int reached, IntFunction<String> center) {
    var members = IntStream.rangeClosed(1, nodes)
        .mapToObj(i -> Member.founding(new NodeId(i), "n" + i, 1, "host", i, 10_000 + i, "z", center.apply(i), 1))
        .toList();
    var ring = Ring.of(IntStream.rangeClosed(1, nodes)
        .mapToObj(i -> new RingMember(new NodeId(i), i - 1, 1, "z", center.apply(i))).toList(), 3);
    return new ClusterView(members.getFirst(), members, ring, members.stream().limit(reached).map(Member::id).toList(),
        true, PolicyTable.EMPTY, new HealthReport(List.of(), List.of()));
  }

  private static String complaint(int nodes, int reached, Level read, Level write) {
    var view = view(nodes, reached, node -> "d");
    return Outage.of(view, read, write).complaint(view).orElse("");
  }

  @Test
  void readsAndWritesFailWithoutAMajority() {
    assertThat(complaint(3, 2, Level.STRONG, Level.STRONG)).isEmpty();
    assertThat(complaint(3, 1, Level.STRONG, Level.STRONG))
        .startsWith("reads and writes fail in 16384 of 16384 slots, because n1 cannot reach n2, n3. Start");
  }

  @Test
  void onlyTheSlotsOfBothDeadNodesFail() {
    var view = view(4, 2, node -> "d");
    assertThat(Outage.of(view, Level.STRONG, Level.STRONG).failing()).isEqualTo(SlotSet.where(
        slot -> view.ring().preferenceList(slot).nodes().containsAll(List.of(new NodeId(3), new NodeId(4)))));
  }

  @Test
  void theLevelsDecideWhatFails() {
    assertThat(complaint(3, 2, Level.ONE, Level.ALL)).startsWith("writes fail");
    assertThat(complaint(3, 2, Level.ALL, Level.ONE)).startsWith("reads fail");
    assertThat(complaint(4, 2, Level.SLOPPY, Level.SLOPPY)).startsWith("scripts, transactions");
    assertThat(complaint(3, 1, Level.SLOPPY, Level.SLOPPY)).startsWith("reads and writes fail");
  }

  @Test
  void aLocalQuorumNeedsNoOtherDataCentre() {
    var view = view(3, 1, node -> "d" + node);
    assertThat(Outage.of(view, Level.LOCAL_QUORUM, Level.EACH_QUORUM).complaint(view)).get().asString()
        .startsWith("writes fail");
  }
}
