package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures what a thread allocates, so that a test finds memory that was allocated for a forged length. */
public final class Allocation {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Allocation() {}

  public static long bytesOf(Runnable work) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    work.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /** Fails if the work allocates more than {@code perByte} for each byte of input, plus a small constant. */
  public static void assertBounded(int inputBytes, int perByte, Runnable work) {
    long most = 32_768 + (long) perByte * inputBytes;
    long bytes = bytesOf(work);
    // The first use of some code also links it. That takes memory once, whatever the input is.
    assertThat(bytes < most ? bytes : bytesOf(work)).isLessThan(most);
  }
}
