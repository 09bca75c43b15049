package dev.torc.cluster.sim.kernel;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.Loop;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** An event loop whose turns are events of the kernel. */
public final class KernelLoop implements Loop {
  private static final long NANOS_OF_MILLI = 1_000_000;

  private final SimKernel kernel;
  private final Supplier<Moment> clock;
  private final RandomGenerator random;
  private final Executor process;
  private final CommandScope.Current scopes = new CommandScope.Current(fault -> {
    throw new AssertionError("work without a command has failed", fault);
  });

  /** @param process runs an event when its process is awake, and drops it if the process has ended */
  public KernelLoop(SimKernel kernel, Supplier<Moment> clock, RandomGenerator random, Executor process) {
    this.kernel = kernel;
    this.clock = clock;
    this.random = random;
    this.process = process;
  }

  @Override
  public long nanos() {
    return clock.get().steadyMillis() * NANOS_OF_MILLI;
  }

  @Override
  public long wallMillis() {
    return clock.get().wallMillis();
  }

  @Override
  public long wallMicros() {
    return 1_000 * wallMillis();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public CommandScope.Current scopes() {
    return scopes;
  }

  @Override
  public void atEnd(Action action) {
    after(0, action);
  }

  @Override
  public void aside(Action action) {
    after(NANOS_OF_MILLI, action);
  }

  @Override
  public void later(Action action) {
    after(0, action);
  }

  @Override
  public Action after(long nanos, Action action) {
    var isCancelled = new boolean[1];
    kernel.after(Math.ceilDiv(nanos, NANOS_OF_MILLI), () -> process.execute(() -> {
      if (!isCancelled[0]) {
        action.run();
      }
    }));
    return () -> isCancelled[0] = true;
  }
}
