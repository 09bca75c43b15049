package dev.torc.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What the client knows of a node's clock. */
class KnownNodeTest {
  private static final long MILLI = 1_000_000;

  private final KnownNode node = new KnownNode(null, null, 1);

  /** The node's time at the moment of the answer, as the client estimates it. */
  private long afterAnswer(long timeMillis, long askedMillis, long answeredMillis) throws IOException {
    new ReplyParser(ring -> node.onAnswer(ring, askedMillis * MILLI, answeredMillis * MILLI), push -> {})
        .feed(Buffer.buffer("%1\r\n+time\r\n:" + timeMillis + "\r\n"));
    return node.wallMillis(answeredMillis * MILLI);
  }

  @Test
  void anAnswerThatHasWaitedDoesNotSetTheClockBack() throws IOException {
    afterAnswer(100_000, 0, 1);
    assertThat(afterAnswer(105_000, 5_000, 8_000)).isBetween(107_980L, 108_000L);
  }

  @Test
  void aStepOfTheClockIsFollowedInBothDirections() throws IOException {
    afterAnswer(100_000, 0, 1);
    assertThat(afterAnswer(103_000, 5_000, 5_001)).isEqualTo(103_000);
    assertThat(afterAnswer(120_000, 10_000, 10_001)).isEqualTo(120_000);
  }
}
