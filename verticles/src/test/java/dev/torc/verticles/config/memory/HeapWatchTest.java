package dev.torc.verticles.config.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.MemoryUsage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapWatchTest {
  @ParameterizedTest
  @CsvSource({"10, 95, true", "95, 96, true", "95, 95, false", "95, 10, false", "10, 89, false"})
  void onlyALaterCollectionThatFreesTooLittleStopsAScript(long before, long after, boolean isFull) {
    var used = new AtomicLong(before);
    var watch = new HeapWatch(() -> new MemoryUsage(0, used.get(), 100, 100));
    used.set(after);

    assertThat(watch.isNearlyFull(1_000_000_000)).isEqualTo(isFull);
  }
}
