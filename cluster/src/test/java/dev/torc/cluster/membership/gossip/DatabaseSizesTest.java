package dev.torc.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.network.message.DatabaseSizes;
import dev.torc.cluster.network.message.NodeLoad;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DatabaseSizesTest {
  /** In a cluster of this size, a member announces other changes of its load only twice a minute. */
  @Test
  void allMembersKnowANewDatabaseWithinSeconds() {
    var net = GossipNet.formed(1, 30, 120_000);
    net.loss = 0.05;
    report(net, 0, Map.of(0, 5L));
    report(net, 1, Map.of(0, 7L));
    net.run(2_000);
    report(net, 1, Map.of(0, 7L, 9, 0L));
    net.run(6_000);

    assertThat(net.nodes).allSatisfy(node -> assertThat(DatabaseSizes.NONE.plus(node.gossiper.members()).keys())
        .isEqualTo(Map.of(0, 12L, 9, 0L)));
  }

  @Test
  void eachSlotIsCountedByOneServingReplicaAlsoWithTwoDataCentres() {
    var ring = Ring.of(IntStream.range(0, 6).mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "dc" + i % 2))
        .toList(), 3);
    var serving = ring.members().stream().skip(1).map(RingMember::id).toList();
    var counted = serving.stream().flatMapToInt(node -> DatabaseSizes.countedBy(node, ring, serving).stream()
        .flatMapToInt(range -> IntStream.rangeClosed(range.from(), range.to()))
        .filter(slot -> ring.preferenceList(slot).contains(node)));

    assertThat(counted.sorted().toArray()).isEqualTo(IntStream.range(0, Slot.COUNT).toArray());
  }

  private static void report(GossipNet net, int node, Map<Integer, Long> keys) {
    net.nodes.get(node).gossiper.onLoad(NodeLoad.NONE.with(new DatabaseSizes(new TreeMap<>(keys))));
  }
}
