package dev.torc.verticles.loop;

import dev.torc.cluster.membership.fitness.Saturation;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures the executors of a node for its {@link Saturation}. Any thread may use it. */
public final class ExecutorLoad {
  private final Saturation saturation;
  private final int loops;
  private volatile int executors = 1;

  // Of the loops that have reported in the present second.
  private final List<Long> requests = new ArrayList<>(Collections.nCopies(Fitness.ALL_QUARTERS, 0L));
  private int reports;
  private double busy;

  /** The busier of an event loop and its executor limits both. It is used on that loop. */
  final class Meter {
    private long nanos = SystemClock.nanos();
    private long loopNanos = SystemClock.threadCpuNanos();
    private long executorNanos;

    /** @param arrived for each quarter of the anchors */
    void onSecond(int loop, long executorCpuNanos, List<Long> arrived) {
      long now = SystemClock.nanos();
      long loopCpuNanos = SystemClock.threadCpuNanos();
      report(loop, Math.max(loopCpuNanos - loopNanos, executorCpuNanos - executorNanos) / Math.max(1.0, now - nanos),
          arrived);
      nanos = now;
      loopNanos = loopCpuNanos;
      executorNanos = executorCpuNanos;
    }
  }

  ExecutorLoad(int loops) {
    this.loops = loops;
    this.saturation = new Saturation(loops);
  }

  /** As {@link Saturation#executors}. */
  int executors() {
    return executors;
  }

  private synchronized void report(int loop, double ofLoop, List<Long> arrived) {
    busy += loop < executors ? ofLoop / executors : 0;
    for (int quarter = 0; quarter < requests.size(); quarter++) {
      requests.set(quarter, requests.get(quarter) + arrived.get(quarter));
    }
    if (++reports == loops) {
      saturation.onSecond(busy, requests);
      executors = saturation.executors();
      Collections.fill(requests, 0L);
      reports = 0;
      busy = 0;
    }
  }

  /** As {@link Saturation#limit}. */
  public synchronized Fitness limit(Fitness fitness) {
    return saturation.limit(fitness);
  }
}
