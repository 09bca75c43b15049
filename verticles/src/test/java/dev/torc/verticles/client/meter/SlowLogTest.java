package dev.torc.verticles.client.meter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Spent;
import dev.torc.protocol.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  @Test
  void thePartsOfATimeAddUpAndTheRestIsTheWaitForReplicas() {
    var spent = new Spent(1, 2, 3, 4, 1);
    assertThat(SlowCommand.Times.of(20_000, 500, spent, true))
        .isEqualTo(new SlowCommand.Times(1_500, 2_000, 9_500, 3_000, 4_000, 1));
    assertThat(SlowCommand.Times.of(6_000, 500, spent, true))
        .isEqualTo(new SlowCommand.Times(1_500, 500, 0, 0, 4_000, 1));
    assertThat(SlowCommand.Times.of(6_000, 500, Spent.NOTHING, false))
        .isEqualTo(new SlowCommand.Times(500, 5_500, 0, 0, 0, 0));
  }

  @Test
  void anOverloadedNodeFillsTheLogOnceInATenthOfASecond() {
    var log = new SlowLog();
    long slowNanos = 10_000_000;
    assertThat(log.takes(slowNanos - 1, 0)).isFalse();
    for (int i = 0; i < log.mostEntries(); i++) {
      assertThat(log.takes(slowNanos, i)).isTrue();
      add(log, slowNanos / 1_000, 0);
    }
    assertThat(log.takes(slowNanos, 99_000_000)).isFalse();
    assertThat(log.takes(400 * slowNanos, 99_000_000)).as("a command that stands out").isTrue();
    assertThat(log.takes(slowNanos, 100_000_000)).isTrue();
    log.thresholdMicros(0);
    assertThat(log.takes(0, 99_000_000)).isTrue();
  }

  @Test
  void theSlowestCommandOutlastsManyLaterOnesForFifteenMinutes() {
    var log = new SlowLog();
    add(log, 4_000_000, 0);
    for (int i = 1; i <= 1_000; i++) {
      add(log, 20_000 + i, i);
    }
    assertThat(log.slowest(2, 900_000)).extracting(it -> it.times().micros()).containsExactly(4_000_000L, 21_000L);
    assertThat(log.slowest(1, 900_001)).extracting(it -> it.times().micros()).containsExactly(21_000L);
    log.clear();
    assertThat(log.slowest(10, 1_000)).isEmpty();
  }

  private static void add(SlowLog log, long micros, long nowMillis) {
    log.add("ping", List.of(Bytes.of("PING")), SlowCommand.Times.of(micros, 0, Spent.NOTHING, true), "a", Bytes.EMPTY,
        nowMillis, 0);
  }

  @Test
  void longEntriesLeaveBeforeTheLogHasItsNumberOfThem() {
    var log = new SlowLog();
    log.limitTo(SlowLog.MOST_ENTRIES);
    var words = Collections.nCopies(100, Bytes.of("x".repeat(1_000)));
    for (int i = 0; i < 2_000; i++) {
      log.add("mget", words, SlowCommand.Times.of(1, 0, Spent.NOTHING, true), "a", Bytes.EMPTY, 0, 0);
    }
    assertThat(log.size()).isBetween(500, 1_000);
    assertThat(log.latest(1).getFirst().id()).isEqualTo(1_999);
  }
}
