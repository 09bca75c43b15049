package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyExamples;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Changes of a cluster of one node. */
class TopologyCommandsTest extends SharedNode {

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("name", "n1"));
  }

  @Test
  void aChangeIsANewEpochAndOneThatIsThereAlreadyIsNot() {
    assertThat(client.askAll("KV.TOPOLOGY PACE 1000000", "KV.TOPOLOGY WEIGHT n1 1", "KV.TOPOLOGY PACE 1000000"))
        .containsOnly("+OK");
    assertThat(client.ask("KV.TOPOLOGY")).contains("epoch 2, 1 member, N = 1, council n1");
  }

  @Test
  void theLastNodeDoesNotLeave() {
    assertThat(client.ask("KV.TOPOLOGY LEAVE n1")).startsWith("-ERR only 0 nodes would stay").contains("FORCE");
  }

  @Test
  void aNodeThatIsUpIsNeitherRemovedNorLost() {
    assertThat(client.ask("KV.TOPOLOGY REMOVE n1")).startsWith("-ERR n1 is up");
    assertThat(client.ask("KV.TOPOLOGY RECOVER n1")).startsWith("-ERR n1 is up").doesNotContain("FORCE");
  }

  @Test
  void aForcedRecoveryNeedsNoNames() {
    assertThat(client.ask("KV.TOPOLOGY RECOVER FORCE")).contains("no recovery is needed").doesNotContain("FORCE");
  }

  @Test
  void aRecoveryNamesTheAcceptedLossUnlessItCountsAllSlots() {
    assertThat(TopologyCommands.recovery(7, Optional.of("9 slots")))
        .isEqualTo(RespValue.bulk("7 of 16384 slots may have lost writes. This loss is accepted too: 9 slots"));
    assertThat(TopologyCommands.recovery(16_384, Optional.of("9 slots")))
        .isEqualTo(RespValue.bulk("16384 of 16384 slots may have lost writes"));
  }

  @Test
  void theRefusalOfAnImpossibleChangeDoesNotSuggestForce() {
    assertThat(client.askAll("KV.TOPOLOGY REPLICAS nowhere 1", "KV.TOPOLOGY PLACEMENT zones"))
        .allSatisfy(reply -> assertThat(reply).startsWith("-ERR").doesNotContain("FORCE"));
  }

  @Test
  void theNameOfTwoMembersMeansTheOneThatStays() {
    var ids = List.of(new NodeId(1), new NodeId(2));
    var members = ids.stream().map(id -> Member.founding(id, "n1", 1, "127.0.0.1", 7_001, 17_001, "zone", "dc", 1))
        .toList();
    for (var standing : List.of(Standing.OUT, Standing.DEAD)) {
      for (int i = 0; i < ids.size(); i++) {
        var topology = new OperatorChange.Stand(ids.get(i), standing).on(TopologyExamples.cluster(2, 2)).orElseThrow();
        assertThat(TopologyCommands.find("n1", members, topology)).contains(ids.get(1 - i));
        assertThat(TopologyCommands.find(ids.get(i).toString(), members, topology)).contains(ids.get(i));
      }
    }
  }

  @Test
  void aMemberWithoutAnEntryInGossipIsFoundByItsId() {
    var id = new NodeId(2);
    assertThat(TopologyCommands.find(id.toString(), List.of(), TopologyExamples.cluster(2, 2))).contains(id);
  }

  @Test
  void anUnknownNodeIsRefusedWithTheNamesOfAll() {
    assertThat(client.ask("KV.TOPOLOGY LEAVE n9")).isEqualTo("-ERR no node has the name 'n9'; the nodes are n1");
  }
}
