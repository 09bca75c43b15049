package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.ValueSizes;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OrderedNoticesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final PeerMessage.Notice NOTICE = new PeerMessage.Notice(PeerMessage.Subject.CHANNEL, Bytes.of("c"),
      Bytes.of("m"));

  private final NodeMemory memory = new NodeMemory(new ByteBudget(1 << 20), new ByteBudget(0), new ByteBudget(0),
      new ByteBudget(0), new ValueSizes(0));
  private final OrderedNotices notices = new OrderedNotices(memory, message -> new ByteWriter(new byte[100 << 10]));
  private final AtomicInteger room = new AtomicInteger();
  private final OrderedNotices.Outlet link = (bytes, message) -> room.getAndSet(0) > 0;

  private void sendOneAt(long nanos) {
    room.set(1);
    assertThat(notices.sendWaiting(link)).isTrue();
    notices.dropIfStalled(nanos, 0);
  }

  @Test
  void aFarPeerHasTheTimeToReachItsRate() {
    assertThat(notices.send(NOTICE, link, 0)).isTrue();
    notices.dropIfStalled(3 * SECOND, 300);
    assertThat(notices.isEmpty()).isFalse();
  }

  @Test
  void aSlowPeerPausesPublishersOnlyForAWhileThoughItReadsSteadily() {
    for (int i = 0; i < 15; i++) {
      assertThat(notices.send(NOTICE, link, 0)).isTrue();
    }
    sendOneAt(SECOND);
    sendOneAt(2 * SECOND);
    assertThat(memory.published().isBehind()).isTrue();

    sendOneAt(3 * SECOND);
    assertThat(memory.published().isBehind()).isFalse();
    assertThat(notices.send(NOTICE, link, 3 * SECOND)).isFalse();
    notices.onDrained();
    assertThat(notices.send(NOTICE, link, 4 * SECOND)).isTrue();
  }

  @Test
  void aFrozenPeerPausesPublishersForLessThanHalfASecondAndLosesNothingYet() {
    for (int i = 0; i < 15; i++) {
      assertThat(notices.send(NOTICE, link, 0)).isTrue();
    }
    assertThat(memory.published().isBehind()).isTrue();

    notices.dropIfStalled(4 * SECOND / 10, 0);
    assertThat(notices.send(NOTICE, link, SECOND)).isTrue();
    assertThat(memory.published().isBehind()).isFalse();
    assertThat(notices.isEmpty()).isFalse();
  }
}
