package dev.torc.compat.extreme;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/** Another client, which reads a key all the time and notes its longest wait. */
final class Bystander implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final RespSocket socket;
  private final Optional<ProcessHandle> node;
  private final Thread thread;
  private volatile boolean isEnding;
  private long longestMillis;
  private long busyMillis;
  private String failure = "";

  Bystander(int port, long pid) {
    this.node = ProcessHandle.of(pid);
    this.socket = RespSocket.connect("127.0.0.1", port, 60_000);
    this.thread = Thread.ofPlatform().start(this::ask);
  }

  private void ask() {
    try {
      while (!isEnding) {
        long startCpuMillis = cpuMillis();
        long startNanos = System.nanoTime();
        if (socket.call("GET", "bystander") instanceof RespSocket.ErrorReply error) {
          failure = error.text();
        }
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        if (millis > longestMillis) {
          longestMillis = millis;
          busyMillis = cpuMillis() - startCpuMillis;
        }
        Eventually.pass(PAUSE);
      }
    } catch (UncheckedIOException broken) {
      failure = broken.toString();
    }
  }

  private long cpuMillis() {
    return node.flatMap(it -> it.info().totalCpuDuration()).orElse(Duration.ZERO).toMillis();
  }

  /** The CPU time of the node during the longest wait. Little of it points to the disk, or to a busy machine. */
  long busyMillis() {
    return busyMillis;
  }

  /** After {@link #close}. */
  long longestMillis() {
    return longestMillis;
  }

  /** After {@link #close}: the last error, or the end of the connection; empty if there was none. */
  String failure() {
    return failure;
  }

  @Override
  public void close() {
    isEnding = true;
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    } finally {
      socket.close();
    }
  }
}
