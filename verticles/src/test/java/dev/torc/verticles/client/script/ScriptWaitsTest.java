package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.time.SystemClock;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ScriptWaitsTest {
  private static final long NANOS = 50_000_000;

  @Test
  void timeWithoutTheCpuCountsAndTimeWithItDoesNot() {
    long startNanos = SystemClock.nanos();
    var waits = ScriptWaits.begin();
    long endNanos = SystemClock.nanos() + 2 * NANOS;
    while (SystemClock.nanos() - endNanos < 0) {
      LockSupport.parkNanos(2 * NANOS);
    }
    long endCpuNanos = SystemClock.threadCpuNanos() + NANOS;
    while (SystemClock.threadCpuNanos() < endCpuNanos) {
      Thread.onSpinWait();
    }

    assertThat(waits.nanos(500)).isBetween(NANOS, SystemClock.nanos() - startNanos - NANOS / 2);
  }
}
