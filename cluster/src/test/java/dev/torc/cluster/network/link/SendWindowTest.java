package dev.torc.cluster.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** A sender that always has data, on a line whose queue has no limit. */
class SendWindowTest {
  private static final long SECOND = 1_000_000;
  private static final int CHUNK = 64 << 10;

  private final SendWindow window = new SendWindow();
  /** When the pongs arrive. */
  private final Deque<Long> pongs = new ArrayDeque<>();
  private long now;
  private long freeAt;

  /** @param longestWaitMicros of a small message, behind the chunks that have left the node */
  private record Result(double usedShare, long longestWaitMicros) {}

  /** @param turnMicros the receiver answers only at multiples of this time */
  private Result send(long forMicros, double mbit, long roundTripMicros, long turnMicros) {
    long busy = 0;
    long longestWait = 0;
    for (long end = now + forMicros; now < end;) {
      for (int bytes = window.nextChunkBytes(CHUNK); bytes > 0; bytes = window.nextChunkBytes(CHUNK)) {
        long micros = (long) (8 * bytes / mbit);
        busy += micros;
        freeAt = Math.max(freeAt, now) + micros;
        window.onPing(bytes, now);
        pongs.add(Math.ceilDiv(freeAt + roundTripMicros, turnMicros) * turnMicros);
      }
      longestWait = Math.max(longestWait, freeAt - now);
      now = Math.max(now, pongs.peek());
      while (!pongs.isEmpty() && pongs.peek() <= now) {
        pongs.remove();
        window.onPong(now);
      }
    }
    return new Result((double) busy / forMicros, longestWait);
  }

  private void assertFullWithAShortQueue(double mbit, long roundTripMicros) {
    send(15 * Math.max(roundTripMicros, SECOND / 10), mbit, roundTripMicros, 1);
    var steady = send(10 * SECOND, mbit, roundTripMicros, 1);
    long chunkMicros = (long) (8 * SendWindow.MIN_CHUNK_BYTES / mbit);
    assertThat(steady.usedShare).isGreaterThan(0.9);
    assertThat(steady.longestWaitMicros).isLessThan(roundTripMicros + SendWindow.SLACK_MICROS + 3 * chunkMicros);
  }

  @Test
  void aThinLineIsFullAndHoldsOnlyAFewShortChunks() {
    assertFullWithAShortQueue(1, 2_000);
  }

  @Test
  void aThinLongLineHoldsOneRoundTrip() {
    assertFullWithAShortQueue(1, 300_000);
  }

  @Test
  void aFastLongLineIsFull() {
    assertFullWithAShortQueue(1_000, 300_000);
  }

  @Test
  void theWindowFollowsALineThatBecomesThinnerOrLonger() {
    assertFullWithAShortQueue(100, 2_000);
    assertFullWithAShortQueue(10, 2_000);
    send(5 * SECOND, 100, 200_000, 1);
    assertFullWithAShortQueue(100, 200_000);
  }

  @Test
  void aReceiverThatWaitsForACoreDoesNotCloseTheWindow() {
    send(SECOND, 1_000, 200, 1);
    send(SECOND, 1_000, 200, 100_000);
    assertThat(send(10 * SECOND, 1_000, 200, 100_000).usedShare).isGreaterThan(0.9);
  }
}
