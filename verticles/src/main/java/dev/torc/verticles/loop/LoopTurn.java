package dev.torc.verticles.loop;

import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.Loop;
import dev.torc.verticles.time.NodeClock;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Defers work to the end of an event loop's turn if it is cheaper as a batch, such as steps for storage and writes to
 * sockets. A turn reads all sockets that are ready, and their requests leave together.
 */
public final class LoopTurn implements Loop {
  private static final int ASIDE_THREADS = 2;

  private final Context context;
  private final NodeClock clock;
  private final ArrayDeque<Action> tasks = new ArrayDeque<>();

  /** Null before its first use. The admission bounds its queue, and its threads end when they are idle. */
  private ThreadPoolExecutor aside;
  private boolean scheduled;
  private boolean finishing;

  public LoopTurn(Context context) {
    this.context = context;
    this.clock = NodeClock.of(context.owner());
  }

  public NodeClock clock() {
    return clock;
  }

  @Override
  public long nanos() {
    return SystemClock.nanos();
  }

  @Override
  public long wallMillis() {
    return clock.now().wallMillis();
  }

  @Override
  public long wallMicros() {
    return clock.wallMicros();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public CommandScope.Current scopes() {
    return Scopes.ofThread();
  }

  /** The caller must not add the same task twice. */
  @Override
  public void atEnd(Action task) {
    tasks.add(task);
    schedule();
  }

  @Override
  public Action after(long nanos, Action task) {
    var timer = context.owner().timer(nanos, TimeUnit.NANOSECONDS);
    timer.onSuccess(nothing -> task.run());
    return timer::cancel;
  }

  /** Runs the task periodically. The result stops that. */
  public Pulse.Task every(long millis, Pulse.Task task) {
    long timer = context.owner().setPeriodic(millis, due -> task.run());
    return () -> context.owner().cancelTimer(timer);
  }

  private void schedule() {
    if (!scheduled && !finishing) {
      scheduled = true;
      context.runOnContext(nothing -> {
        scheduled = false;
        finish();
      });
    }
  }

  /**
   * Ends the turn now, because a whole batch was handled. Tasks that are added meanwhile run after the others, even if
   * a task calls this method.
   */
  public void finish() {
    if (finishing) {
      return;
    }
    finishing = true;
    try {
      for (var task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
    } finally {
      finishing = false;
      if (!tasks.isEmpty()) {
        schedule();
      }
    }
  }

  @Override
  public void aside(Action task) {
    if (aside == null) {
      aside = new ThreadPoolExecutor(ASIDE_THREADS, ASIDE_THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("torc-merged-", 1).factory());
      aside.allowCoreThreadTimeOut(true);
    }
    aside.execute(task::run);
  }

  @Override
  public void later(Action task) {
    later(context, task::run);
  }

  /**
   * Runs the task on the event loop, from any thread. A node that stops ends its loops first, and then drops the task.
   */
  public static void later(Context loop, Runnable task) {
    try {
      loop.runOnContext(nothing -> task.run());
    } catch (RejectedExecutionException ended) {
      // The operations that waited for the task have ended with the loop.
    }
  }
}
