package dev.torc.compat.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Free ports, below those that the system gives to outgoing connections. Client ports begin at 11,750. The other ports
 * of a node are 1,000, 2,000, 10,000 and 20,000 above. So they never are the client port of another node.
 */
public final class Ports {
  private static final int LOWEST = 11_750;
  private static final int HIGHEST = 12_750;
  private static final int[] OF_ONE_NODE = {0, 1_000, 2_000, 10_000, 20_000};
  /** More than the number of processes that run tests at the same time. */
  private static final int RANGES = 4;
  private static final int EACH = (HIGHEST - LOWEST) / RANGES;
  /**
   * The range of this process, so that no other process takes a port that this one has just found free. It is held
   * until the process ends.
   */
  private static final FileLock RANGE = takeRange();
  private static final int FIRST = LOWEST + (int) RANGE.position() * EACH;
  private static int next = ThreadLocalRandom.current().nextInt(EACH);

  private Ports() {}

  private static FileLock takeRange() {
    try {
      var file = FileChannel.open(Torc.scratch().resolve("ports.lock"), StandardOpenOption.CREATE,
          StandardOpenOption.WRITE);
      for (int range = 0; range < RANGES; range++) {
        var lock = file.tryLock(range, 1, false);
        if (lock != null) {
          return lock;
        }
      }
      throw new IllegalStateException("more than " + RANGES + " processes run tests in " + Torc.scratch());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * The first client port of so many nodes with consecutive client ports. All of their ports are free. Ports are taken
   * in turn, so a call does not return a port of the calls before it, which may not be bound yet.
   */
  public static synchronized int base(int nodes) {
    for (int attempt = 0; attempt < EACH; attempt++) {
      int base = FIRST + (next + attempt) % EACH;
      if (base + nodes <= FIRST + EACH && allFree(base, nodes)) {
        next = base + nodes - FIRST;
        return base;
      }
    }
    throw new IllegalStateException("no free ports between " + FIRST + " and " + (FIRST + EACH));
  }

  private static boolean allFree(int base, int nodes) {
    return IntStream.range(base, base + nodes)
        .allMatch(port -> Arrays.stream(OF_ONE_NODE).allMatch(above -> isFree(port + above)));
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
