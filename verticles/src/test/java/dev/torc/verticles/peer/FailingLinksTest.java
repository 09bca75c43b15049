package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.MemberDigest;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailingLinksTest {
  private final FailingLinks links = new FailingLinks();

  /** For each second, whether the peer is reported. */
  private List<Boolean> looks(long... heartbeats) {
    return LongStream.of(heartbeats)
        .mapToObj(beat -> !links.look(List.of(new MemberDigest(new NodeId(2), 1, 0, beat))).isEmpty()).toList();
  }

  @Test
  void aPeerThatBeatsWithoutALinkIsReportedUntilTheLinkIsOpen() {
    assertThat(looks(1, 2, 3, 4, 5)).containsExactly(false, false, false, true, true);
    assertThat(links.look(List.of())).isEmpty();
    assertThat(looks(7, 8)).containsOnly(false);
  }

  @Test
  void aPeerThatHasDiedIsLeftToGossip() {
    assertThat(looks(1, 2, 2, 2, 2, 2, 2)).containsOnly(false);
  }
}
