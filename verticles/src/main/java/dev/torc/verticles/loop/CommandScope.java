package dev.torc.verticles.loop;

import dev.torc.cluster.message.Spent;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Context;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command to which a piece of work on an event loop belongs. A command runs in steps, with waits between them. Each
 * wait notes the {@link #current} scope, and runs the next step in it. So an exception in any step ends the right
 * command, and no other work of the event loop.
 */
public abstract class CommandScope {
  private static final Logger LOG = LoggerFactory.getLogger(CommandScope.class);
  /** For work that no client waits for. */
  private static final CommandScope NONE = new CommandScope() {
    @Override
    public void onFault(Throwable fault) {
      LOG.error("work of an event loop ended with an exception", fault);
    }
  };
  private static final FastThreadLocal<CommandScope[]> CURRENT = new FastThreadLocal<>() {
    @Override
    protected CommandScope[] initialValue() {
      return new CommandScope[] {NONE};
    }
  };

  public static CommandScope current() {
    return CURRENT.get()[0];
  }

  /** Takes next steps of the current command from any thread, and runs them on its event loop. */
  public static Executor backOn(Context loop) {
    var scope = current();
    return step -> loop.runOnContext(nothing -> scope.resume(step));
  }

  /** A callback that runs as the next step of the current command. It must be called on the event loop. */
  public static <T> Consumer<T> nextStep(Consumer<T> step) {
    var scope = current();
    return result -> scope.resume(() -> step.accept(result));
  }

  /** Runs the next step of the command, now or after other clients have had their turn. */
  public void resume(Runnable step) {
    runNow(step);
  }

  /** A request that has waited behind others of the connection leaves now. */
  public void onSent() {}

  /** A request is about to end. */
  public void onSpent(Spent spent) {}

  /** A step has ended with an exception. The command must be answered, unless it is already. */
  public abstract void onFault(Throwable fault);

  protected final void runNow(Runnable step) {
    var current = CURRENT.get();
    var outer = current[0];
    current[0] = this;
    try {
      step.run();
    } catch (RuntimeException | StackOverflowError fault) {
      onFault(fault);
    } finally {
      current[0] = outer;
    }
  }
}
