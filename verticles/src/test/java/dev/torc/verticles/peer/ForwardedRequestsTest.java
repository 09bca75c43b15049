package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.batch.Work;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Asked;
import dev.torc.cluster.message.ChosenLevels;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardedRequestsTest {
  private static final PeerMessage ORDERED = new PeerMessage.Forward(1, 1, 1,
      new Request.Execute(1, 1, List.of(), new Work.Program(Bytes.EMPTY), false, false, 0, Request.Sending.FIRST, 1,
          false, ChosenLevels.MAJORITY, false, Request.Passing.NEVER));
  private static final PeerMessage PLAIN = new PeerMessage.Forward(1, 1, 1,
      Asked.write(Key.of(Bytes.of("a")), Content.TOMBSTONE, Level.QUORUM));
  private static final PeerMessage.Single ANSWER = new PeerMessage.Forwarded(1, 1,
      new Outcome.Executed(Bytes.EMPTY, List.of(), true, 3));

  private final List<Action> timers = new ArrayList<>();
  private boolean lacksCores = true;
  private int writes;
  private final ForwardedRequests requests = new ForwardedRequests(() -> lacksCores, action -> {
    timers.add(action);
    return timers::clear;
  }, () -> writes++);

  @Test
  void theClientsOfABatchShareOneWrite() {
    answer(3);
    assertThat(List.of(writesAfter(ORDERED), writesAfter(ORDERED), writesAfter(ORDERED))).containsExactly(0, 0, 1);
    assertThat(timers).isEmpty();
  }

  @Test
  void aSingleClientDoesNotWait() {
    requests.onReceived(ANSWER);
    assertThat(writesAfter(ORDERED)).isEqualTo(1);
  }

  @Test
  void nothingWaitsWhileCoresAreFree() {
    answer(3);
    lacksCores = false;
    requests.onReceived(ANSWER);
    assertThat(writesAfter(ORDERED)).isEqualTo(1);
  }

  @Test
  void anyOtherMessageLeavesAtOnce() {
    answer(3);
    assertThat(List.of(writesAfter(ORDERED), writesAfter(PLAIN))).containsExactly(0, 1);
    assertThat(timers).isEmpty();
  }

  @Test
  void clientsThatHaveLeftAreSoonForgotten() {
    answer(4);
    assertThat(writesAfter(ORDERED)).isZero();
    timers.removeFirst().run();
    assertThat(writes).isEqualTo(1);
    assertThat(writesAfter(ORDERED)).isEqualTo(2);
  }

  private void answer(int clients) {
    requests.onReceived(new PeerMessage.Together(Collections.nCopies(clients, ANSWER)));
  }

  private int writesAfter(PeerMessage message) {
    requests.onQueued(message);
    return writes;
  }
}
