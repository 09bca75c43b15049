package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DistancesTest {
  @Test
  void aLargeClusterIsReportedBySomePeersOfEachZone() {
    var peers = IntStream.range(0, 3_000)
        .mapToObj(i -> Member.founding(new NodeId(i), "n", 1, "h", 1, 2, "z" + i / 500 % 3, "d" + i / 1_500, 1));
    var reported = Distances.ofAllZones(peers.toList());
    assertThat(reported).hasSize(Distances.MAX_PEERS);
    assertThat(reported.stream().map(peer -> peer.value() / 500).distinct()).hasSize(6);
  }
}
