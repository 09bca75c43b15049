package dev.torc.commands.run;

import java.util.OptionalInt;

/**
 * When a string that is changed in place gets segments.
 *
 * @param aboveBytes a shorter string stays whole
 * @param segmentBytes the least size of a segment
 * @param roomBytes how much the command may still write
 */
public record Segmentation(int aboveBytes, int segmentBytes, long roomBytes) {
  public static final Segmentation NEVER = new Segmentation(Integer.MAX_VALUE, 1, Long.MAX_VALUE);

  /** Each command of a pipeline may write another segment, so they are small. */
  public static final Segmentation USUAL = new Segmentation(32 << 10, 1 << 10, Long.MAX_VALUE);

  /** One command writes no more segments. */
  private static final int MOST_SEGMENTS = 16_384;

  /** What a segment counts in a batch, beside its bytes. */
  private static final int EACH_BYTES = 200;

  public Segmentation within(long bytes) {
    return new Segmentation(aboveBytes, segmentBytes, bytes);
  }

  /** The size of the segments for a string of this length; empty if it stays whole. */
  OptionalInt segmentBytes(int length) {
    for (long size = segmentBytes; length > aboveBytes && size < length; size *= 2) {
      if (allows(length, (int) size)) {
        return OptionalInt.of((int) size);
      }
    }
    return OptionalInt.empty();
  }

  /** Whether the command may write so many bytes in segments of this size. */
  boolean allows(long bytes, int size) {
    long segments = Math.ceilDiv(bytes, size) + 2;
    return segments <= MOST_SEGMENTS && bytes + 2L * size + segments * EACH_BYTES <= roomBytes;
  }
}
