package dev.torc.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.engine.table.BlobCleaning.Files;
import org.junit.jupiter.api.Test;

/** A table with 800 blob files of 100 bytes. */
class BlobCleaningTest {
  private static final long AMPLE = 1_000_000;

  private static BlobCleaning with(long garbagePercent, long sortedBytes, long roomBytes) {
    return BlobCleaning.of(new Files(800, 80_000, 800 * garbagePercent, sortedBytes), roomBytes, 100);
  }

  @Test
  void nothingIsCopiedWhileThereIsLittleGarbage() {
    assertThat(with(40, 1, AMPLE)).isEqualTo(BlobCleaning.OFF);
    assertThat(BlobCleaning.of(new Files(0, 100, 100, 1), 0, 100)).isEqualTo(BlobCleaning.OFF);
    assertThat((int) (800 * with(41, 1, AMPLE).cutoff())).isEqualTo(100);
  }

  @Test
  void aFullDiskToleratesLessGarbageAndCopiesOnlyWhatFits() {
    assertThat((int) (800 * with(5, 1, 1_000).cutoff())).isEqualTo(8);
    assertThat(with(90, 1, 100)).isEqualTo(BlobCleaning.OFF);
    assertThat(with(90, 1, -100)).isEqualTo(BlobCleaning.OFF);
  }

  @Test
  void noCompactionBeginsThatRewritesMoreThanItCanFree() {
    assertThat(with(50, 39_000, AMPLE).isForced()).isTrue();
    assertThat(with(50, 41_000, AMPLE).isForced()).isFalse();
  }
}
