package dev.torc.engine.table;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;

/** How long a thread was ready to run and had no core, as Linux counts it. */
final class RunQueue {
  /** Three numbers: the nanoseconds on a core, those in the run queue, and the time slices. */
  private static final File FIGURES = new File("/proc/thread-self/schedstat");
  private static final int MOST_BYTES = 64;
  private static final boolean EXISTS = FIGURES.canRead();

  private RunQueue() {}

  /** The sum for the calling thread; 0 if the system does not report it. */
  static long waitedNanos() {
    if (!EXISTS) {
      return 0;
    }
    try (var in = new FileInputStream(FIGURES)) {
      var line = new byte[MOST_BYTES];
      return waitedNanos(new String(line, 0, Math.max(0, in.read(line)), US_ASCII));
    } catch (IOException unread) {
      return 0;
    }
  }

  static long waitedNanos(String line) {
    int from = line.indexOf(' ') + 1;
    try {
      return Long.parseLong(line, from, Math.max(from, line.indexOf(' ', from)), 10);
    } catch (NumberFormatException unknownForm) {
      return 0;
    }
  }
}
