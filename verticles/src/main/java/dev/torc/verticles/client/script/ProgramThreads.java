package dev.torc.verticles.client.script;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeBatch;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramInput;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.loop.CommandScope;
import dev.torc.verticles.loop.Programs;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs scripts and transactions in as many threads as the cores and the heap have room for. */
public final class ProgramThreads implements Programs {
  private static final long MOST_MILLIS = 500;
  /** Java loads and compiles the interpreter during the first runs of a process. */
  private static final int FIRST_RUNS = 20;
  private static final long MOST_MILLIS_AT_FIRST = 5_000;
  /** The time for all programs of a batch but the first. */
  private static final long BATCH_MILLIS = 50;
  private static final int MOST_WAITING = 10_000;
  private static final RespValue BUSY = ErrorCode.BUSY.error("more than " + MOST_WAITING + " scripts are waiting");

  private final ProgramRunner runner;
  private final ThreadPoolExecutor threads;

  public ProgramThreads(NodeState node, Scripts scripts) {
    this.runner = new ProgramRunner(node, scripts);
    int count = node.config().memory().heap().scriptThreads();
    this.threads = new ThreadPoolExecutor(count, count, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MOST_WAITING),
        Thread.ofPlatform().daemon().name("torc-script-", 1).factory());
    threads.allowCoreThreadTimeOut(true);
  }

  Functions functions() {
    return runner.functions();
  }

  /**
   * Runs the programs one after the other. Only the first one of a batch may be slow. Another one that has not ended
   * when the time of the batch is over is left out, and later runs as the first one.
   */
  @Override
  public void run(ChangeBatch changes, Consumer<List<ChangeBatch.Applied>> done) {
    run(changes, List.of(), done);
  }

  @Override
  public void run(Effect.Run run, Consumer<List<ChangeBatch.Applied>> done) {
    run(run.changes(), run.repeated(), done);
  }

  private void run(ChangeBatch changes, List<Bytes> repeated, Consumer<List<ChangeBatch.Applied>> done) {
    submit(() -> {
      long endNanos = SystemClock.nanos() + 1_000_000 * BATCH_MILLIS;
      done.accept(changes.apply((encoded, current, place) -> {
        var program = Program.decode(encoded);
        long leftNanos = place == 0 ? mostNanos(program) : endNanos - SystemClock.nanos();
        if (leftNanos <= 0) {
          return Optional.empty();
        }
        try (var keys = new PrivateKeys(ProgramInput.of(program.keys(), List.of(current)), changes.wallMillis())) {
          var ended = runner.run(program, repeated.contains(encoded), keys, leftNanos);
          return place > 0 && ended.isOverLimit() ? Optional.empty() : Optional.of(applied(ended, keys));
        }
      }));
    }, () -> done.accept(
        changes.apply((encoded, current, place) -> Optional
            .of(new Change.Applied(Optional.empty(), refused(Program.decode(encoded)))))));
  }

  private static ChangeResult refused(Program program) {
    return ProgramRunner.Ended.without(BUSY, program).result();
  }

  /** If the program needs more than its key, the client's node sends it again as a transaction. */
  private static Change.Applied applied(ProgramRunner.Ended ended, PrivateKeys keys) {
    return keys.isComplete()
        ? new Change.Applied(keys.written().getFirst(), ended.result())
        : new Change.Applied(Optional.empty(), new ChangeResult.Lacks(keys.first()));
  }

  @Override
  public void run(Effect.RunOnKeys effect, Consumer<ProgramResult> done) {
    var first = Program.decode(effect.programs().getFirst());
    submit(
        () -> done.accept(runner.run(effect, mostNanos(first), 1_000_000 * BATCH_MILLIS)),
        () -> done.accept(new ProgramResult.Ran(Collections.nCopies(effect.input().keys().size(), Optional.empty()),
            List.of(new ProgramResult.Done(refused(first), false)))));
  }

  /**
   * Runs a script that declares no key.
   *
   * @param result called on the event loop
   */
  void run(Program program, Context loop, Consumer<ChangeResult> result) {
    submit(loop, () -> {
      try (var keys = new PrivateKeys(ProgramInput.of(List.of(), List.of()), SystemClock.wallMillis())) {
        var ended = runner.run(program, false, keys, mostNanos(program));
        return () -> result.accept(ended.result());
      }
    }, () -> result.accept(refused(program)));
  }

  /**
   * Runs a step of the current command that is too long for an event loop. An exception ends the command.
   *
   * @param step returns the next step, which runs on the event loop
   */
  void submit(Context loop, Supplier<Runnable> step, Runnable refused) {
    var command = CommandScope.current();
    var back = CommandScope.backOn(loop);
    submit(() -> {
      try {
        back.execute(step.get());
      } catch (RuntimeException | StackOverflowError fault) {
        back.execute(() -> command.onFault(fault));
      }
    }, refused);
  }

  private void submit(Runnable task, Runnable refused) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException full) {
      refused.run();
    }
  }

  /** A transaction has some more time for each of its steps, which may be scripts. */
  private long mostNanos(Program program) {
    long millis = runner.started() >= FIRST_RUNS ? MOST_MILLIS : MOST_MILLIS_AT_FIRST;
    return 1_000_000 * (millis + program.steps().size() - 1);
  }

  /** Ends all scripts that run now. False if none does. */
  boolean kill() {
    return runner.kill();
  }
}
