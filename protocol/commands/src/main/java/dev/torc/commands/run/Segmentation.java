package dev.torc.commands.run;

/**
 * When a string gets segments.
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

  /** Whether the command may write so many segments of a string. It always may if the whole string is no smaller. */
  boolean allows(int segments, int size, int length) {
    return segments < MOST_SEGMENTS && bytes(segments, size) <= Math.max(roomBytes, length);
  }

  /** What so many segments count in a batch, with the head and the key. */
  static long bytes(int segments, int size) {
    return (long) segments * size + (segments + 2L) * EACH_BYTES;
  }
}
