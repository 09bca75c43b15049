package dev.torc.verticles.client.script;

import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Compiles scripts and loads libraries outside of the event loops. Any thread may use it. */
final class ScriptThreads {
  private static final int MOST_WAITING = 10_000;

  private final ThreadPoolExecutor threads;

  ScriptThreads(int count) {
    this.threads = new ThreadPoolExecutor(count, count, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MOST_WAITING),
        Thread.ofPlatform().daemon().name("torc-script-", 1).factory());
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs a step of the current command that is too long for an event loop. An exception ends the command.
   *
   * @param step returns the next step, which runs on the event loop
   */
  void submit(Context loop, Supplier<Runnable> step, Runnable refused) {
    var command = Scopes.current();
    var back = Scopes.backOn(loop);
    try {
      threads.execute(() -> {
        try {
          back.execute(step.get());
        } catch (RuntimeException | StackOverflowError fault) {
          back.execute(() -> command.onFault(fault));
        }
      });
    } catch (RejectedExecutionException full) {
      refused.run();
    }
  }
}
