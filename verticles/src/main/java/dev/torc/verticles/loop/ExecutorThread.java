package dev.torc.verticles.loop;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.RocksEngine;
import dev.torc.verticles.config.memory.JavaMemory;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.time.ThreadWaits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the rounds of one event loop's executor. Scripts and reads from the disk must not hold up the loop. */
final class ExecutorThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ExecutorThread.class);
  private static final StoreAnswer UNANSWERED = new StoreAnswer.Failed(StoreAnswer.Cause.LOST,
      "no replica has answered");
  private static final long MAX_WAIT_MILLIS = 230;

  private final RocksEngine engine;
  private final Interpreter interpreter;
  private final BiConsumer<StoreStep.Look, Consumer<StoreAnswer>> replicas;
  private final ExecutorService thread;
  /** The executor limits the number of its long requests. */
  private final ExecutorService aside;

  /** Null before the first round. */
  private volatile Thread started;

  /** @param replicas passes a look to other nodes, from any thread */
  ExecutorThread(int number, RocksEngine engine, Interpreter interpreter,
      BiConsumer<StoreStep.Look, Consumer<StoreAnswer>> replicas) {
    this.replicas = replicas;
    this.engine = engine;
    this.interpreter = interpreter;
    this.thread = Executors.newSingleThreadExecutor(work -> {
      started = Thread.ofPlatform().daemon().name("torc-executor-" + number).unstarted(work);
      return started;
    });
    this.aside = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("torc-aside-" + number).factory());
  }

  /** @param ended gets the fault that has ended the round, if any, on the executor's thread */
  void run(Round<?> round, Consumer<Optional<String>> ended) {
    // A node that is halted still has requests in its last turn.
    if (thread.isShutdown()) {
      return;
    }
    if (round.lane().isAside()) {
      JavaMemory.postponeCollection(TimeUnit.MILLISECONDS.toNanos(round.lane().mostMillis()));
      aside.execute(() -> ended.accept(run(round)));
    } else {
      thread.execute(() -> ended.accept(run(round)));
    }
  }

  /** The CPU time of the short rounds. */
  long cpuNanos() {
    return started == null ? 0 : SystemClock.cpuNanos(started);
  }

  private Optional<String> run(Round<?> round) {
    try {
      engine.ledger().beforeRound();
      round.run(interpreter,
          look -> round.isRemote(look.key()) ? askReplicas(look, round.lane().mostMillis()) : readOwn(look),
          key -> engine.shardOf(key.slot()).isCold(key), endOf(round));
      return Optional.empty();
    } catch (RuntimeException | StackOverflowError fault) {
      LOG.error("a round of ordered commands ended with an exception, and wrote nothing", fault);
      return Optional.of(fault.toString());
    }
  }

  private StoreAnswer readOwn(StoreStep.Look look) {
    engine.ledger().beforeLook(look);
    return engine.shardOf(look.key().slot()).performNow(List.of(look)).getFirst();
  }

  /** A short round counts CPU time. Otherwise a busy node would run one request for each batch, however many wait. */
  private BooleanSupplier endOf(Round<?> round) {
    var lane = round.lane();
    long startNanos = SystemClock.nanos();
    var waits = ThreadWaits.begin();
    return () -> {
      long lateNanos = SystemClock.nanos() - startNanos - TimeUnit.MILLISECONDS.toNanos(round.maxMillis());
      return thread.isShutdown() || (lateNanos > 0 && (lane.isAside() || lateNanos > waits.nanos(MAX_WAIT_MILLIS)));
    };
  }

  /** The event loop of a node that stops gives no answer. */
  private StoreAnswer askReplicas(StoreStep.Look look, long timeoutMillis) {
    var answer = new CompletableFuture<StoreAnswer>();
    replicas.accept(look, answer::complete);
    return answer.completeOnTimeout(UNANSWERED, timeoutMillis, TimeUnit.MILLISECONDS).join();
  }

  @Override
  public void close() {
    thread.shutdown();
    aside.shutdown();
  }
}
