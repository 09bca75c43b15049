package dev.torc.compat.chaos;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Random;

/** What a power cut leaves of the bytes of a file that were not synced. The synced bytes always stay. */
enum Tear {
  /** The disk wrote the pages in any order: one is lost, and each later one may be there. */
  HOLES,
  /** The file has its new length, but its pages hold what their blocks held before. */
  GARBAGE,
  /** The file has its new length, but its last pages were not written. */
  ZEROS,
  /** The file has the length of its last sync. */
  CUT;

  static final int PAGE_BYTES = 4_096;

  void apply(FileChannel file, long synced, Random random) throws IOException {
    if (this == CUT) {
      file.truncate(synced);
      return;
    }
    long size = file.size();
    // If the first page was written, a record begins well and ends badly.
    long first = this != GARBAGE && endOfPage(synced) < size ? endOfPage(synced) : synced;
    for (long from = first; from < size; from = endOfPage(from)) {
      var bytes = new byte[(int) (Math.min(size, endOfPage(from)) - from)];
      if (this == GARBAGE) {
        random.nextBytes(bytes);
      }
      if (this != HOLES || from == first || random.nextInt(3) == 0) {
        file.write(ByteBuffer.wrap(bytes), from);
      }
    }
  }

  private static long endOfPage(long position) {
    return (position / PAGE_BYTES + 1) * PAGE_BYTES;
  }
}
