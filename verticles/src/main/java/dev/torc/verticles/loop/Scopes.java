package dev.torc.verticles.loop;

import dev.torc.cluster.path.port.CommandScope;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.Context;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link CommandScope} of the calling event loop, for commands that wait for other threads. */
public final class Scopes {
  private static final Logger LOG = LoggerFactory.getLogger(Scopes.class);
  private static final FastThreadLocal<CommandScope.Current> OF_THREAD = new FastThreadLocal<>() {
    @Override
    protected CommandScope.Current initialValue() {
      return new CommandScope.Current(fault -> LOG.error("work of an event loop ended with an exception", fault));
    }
  };

  private Scopes() {}

  public static CommandScope.Current ofThread() {
    return OF_THREAD.get();
  }

  public static CommandScope current() {
    return ofThread().scope();
  }

  /** Takes next steps of the current command from any thread, and runs them on its event loop. */
  public static Executor backOn(Context loop) {
    var scope = current();
    return step -> loop.runOnContext(nothing -> scope.resume(step::run));
  }

  /** A callback that runs as the next step of the current command. It must be called on the event loop. */
  public static <T> Consumer<T> nextStep(Consumer<T> step) {
    var scope = current();
    return result -> scope.resume(() -> step.accept(result));
  }
}
