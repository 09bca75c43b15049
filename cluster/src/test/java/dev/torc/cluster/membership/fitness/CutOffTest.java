package dev.torc.cluster.membership.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CutOffTest {
  private final List<Member> members = IntStream.rangeClosed(1, 6).mapToObj(
      i -> Member.founding(new NodeId(i), "n" + i, 1, "host", 7_000, 17_000, "z", i <= 3 ? "east" : "west", 1))
      .toList();

  private boolean isCutOff(boolean hasLocalLevels, int... unconnected) {
    return CutOff.applies(members.getFirst(), members, IntStream.of(unconnected).mapToObj(NodeId::new).toList(),
        hasLocalLevels);
  }

  @Test
  void aNodeIsCutOffWithoutMostOfItsPeers() {
    assertThat(isCutOff(false, 4, 5)).isFalse();
    assertThat(isCutOff(false, 4, 5, 6)).isTrue();
  }

  @Test
  void withLocalLevelsOnlyItsOwnDataCenterCounts() {
    assertThat(isCutOff(true, 3, 4, 5, 6)).isFalse();
    assertThat(isCutOff(true, 2, 3)).isTrue();
  }
}
