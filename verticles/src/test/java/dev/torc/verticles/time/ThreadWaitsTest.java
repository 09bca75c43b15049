package dev.torc.verticles.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ThreadWaitsTest {
  private static final long NANOS = 50_000_000;

  @Test
  void timeWithoutTheCpuCountsAndTimeWithItDoesNot() {
    long startNanos = SystemClock.nanos();
    var waits = ThreadWaits.begin();
    long endNanos = SystemClock.nanos() + 2 * NANOS;
    while (SystemClock.nanos() - endNanos < 0) {
      LockSupport.parkNanos(2 * NANOS);
    }
    long endCpuNanos = SystemClock.threadCpuNanos() + NANOS;
    while (SystemClock.threadCpuNanos() < endCpuNanos) {
      Thread.onSpinWait();
    }

    assertThat(waits.nanos(2_500)).isBetween(NANOS, SystemClock.nanos() - startNanos - NANOS / 2);
  }
}
