package dev.torc.verticles.admission;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs the questions to several nodes at the same time. */
public final class AtOnce {
  private AtOnce() {}

  /** Blocks. The results are in the order of the questions. Those that fail or come too late are left out. */
  public static <T> List<T> results(List<Callable<T>> questions, long timeoutMillis) {
    // Not closed, because close would wait for threads that still look up a host name.
    var threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      return threads.invokeAll(questions, timeoutMillis, TimeUnit.MILLISECONDS).stream()
          .filter(asked -> asked.state() == Future.State.SUCCESS).map(Future::resultNow).toList();
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
      return List.of();
    } finally {
      threads.shutdownNow();
    }
  }
}
