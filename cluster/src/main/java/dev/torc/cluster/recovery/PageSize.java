package dev.torc.cluster.recovery;

import dev.torc.cluster.storage.SlotAnswer;
import java.util.function.IntSupplier;

/**
 * How many bytes of records a {@link Stretch} asks for at a time. A stretch gets one page after the other. So the pages
 * must be larger if the rate is high or few stretches are open. They are no larger than that, because requests of
 * clients wait while a store reads or writes a page. After a lost answer they are smaller, because a thin line may not
 * carry a large page in time.
 */
final class PageSize {
  /** A stretch needs about this time to fetch and store a page, with its pauses. */
  private static final double ROUND_SECONDS = 0.05;
  private static final int MOST_RECORDS = 256;
  /** Approximate bytes of a record without its key and values. */
  private static final int RECORD_BYTES = 40;
  /** The weight of the latest record or page in an average. */
  private static final double WEIGHT = 0.1;

  private final CatchUpConfig config;
  private final IntSupplier stretches;
  private double recordBytes;
  private double countedBytes;
  private int maxBytes;

  /** @param stretches how many stretches are open */
  PageSize(CatchUpConfig config, IntSupplier stretches) {
    this.config = config;
    this.stretches = stretches;
    this.maxBytes = config.largestPageBytes();
  }

  /** Returns how many bytes the page counts for the pace. */
  long onPage(SlotAnswer.Records page) {
    long counted = 0;
    for (var kept : page.records()) {
      int bytes = RECORD_BYTES + kept.key().bytes().size() + kept.record().size();
      recordBytes += WEIGHT * (bytes - recordBytes);
      counted += bytes;
    }
    countedBytes += WEIGHT * (counted - countedBytes);
    maxBytes = Math.min(config.largestPageBytes(), maxBytes + (int) (WEIGHT * maxBytes));
    return counted;
  }

  /** No answer has come for a page of this size. */
  void onLost(int bytes) {
    maxBytes = Math.max(config.pageBytes(), Math.min(maxBytes, bytes / 4));
  }

  /** The average of that over the last pages. */
  long usuallyCounted() {
    return (long) countedBytes;
  }

  int bytes(double bytesPerSecond) {
    double counted = bytesPerSecond * ROUND_SECONDS / Math.max(1, stretches.getAsInt());
    double records = Math.min(MOST_RECORDS, counted / Math.max(RECORD_BYTES, recordBytes));
    return Math.clamp((long) (records * recordBytes), config.pageBytes(), maxBytes);
  }
}
