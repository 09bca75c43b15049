package dev.torc.engine.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.HeldWrites;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A writer beside a model of RocksDB's {@code WriteController}. It repeats a refused write as a shard does. */
class WritePaceTest {
  private static final long BYTES_PER_SECOND = 5_000_000;
  private static final long NANOS_OF_BYTE = 1_000_000_000 / BYTES_PER_SECOND;
  private static final long SECONDS = 10;

  private long nowNanos;
  private long paidUntilNanos;
  private long lastBytes = 100_000;

  @ParameterizedTest
  @ValueSource(ints = {1_000, 100_000, 1_000_000})
  void aWriterAtFullSpeedGetsMostOfTheSlowedRate(int maxBytes) {
    var pace = new WritePace(() -> nowNanos);
    var random = new SplittableRandom(maxBytes);
    long writtenBytes = 0;
    while (nowNanos < SECONDS * 1_000_000_000) {
      long bytes = 1 + random.nextInt(maxBytes);
      while (!attempt(pace, bytes) && nowNanos < SECONDS * 1_000_000_000) {
        nowNanos += HeldWrites.RETRY_MILLIS * 1_000_000;
      }
      writtenBytes += bytes;
    }

    assertThat(writtenBytes).isGreaterThan(SECONDS * BYTES_PER_SECOND * 8 / 10);
    assertThat(pace.reserve(maxBytes, () -> 0)).as("after the end of the slowdown").isZero();
  }

  private boolean attempt(WritePace pace, long bytes) {
    long waitNanos = pace.reserve(bytes, () -> BYTES_PER_SECOND);
    if (waitNanos > WritePace.MAX_WAIT_NANOS) {
      return false;
    }
    nowNanos += waitNanos;
    paidUntilNanos += NANOS_OF_BYTE * lastBytes;
    lastBytes = bytes;
    if (paidUntilNanos > nowNanos) {
      pace.onRefused(BYTES_PER_SECOND);
    }
    return paidUntilNanos <= nowNanos;
  }
}
