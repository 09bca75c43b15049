package dev.torc.client;

import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * The result of a request of {@link Torc}. It completes on a virtual thread, so its stages may block.
 *
 * @param <T> the type of the result
 */
public final class TorcFuture<T> extends CompletableFuture<T> {
  private final Runnable endWait;

  TorcFuture(Future<T> request) {
    this(request, () -> {});
  }

  TorcFuture(Future<T> request, Runnable endWait) {
    this.endWait = endWait;
    request.onComplete(result -> Thread.startVirtualThread(() -> complete(result)),
        failure -> Thread.startVirtualThread(() -> completeExceptionally(failure)));
  }

  /**
   * Blocks until the request has ended. An interrupt {@linkplain #cancel cancels} it, and stays set.
   *
   * @throws TorcException or the exception of a codec, a resolver or an update
   * @throws CancellationException if a command that blocks was cancelled
   */
  public T await() {
    checkMayBlock();
    try {
      return get();
    } catch (InterruptedException interrupted) {
      cancel(true);
      Thread.currentThread().interrupt();
      return await();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : new CompletionException(failed.getCause());
    }
  }

  /**
   * Ends the wait of a command that blocks, and waits for its node to confirm that. Other requests run to their end.
   *
   * @return true if the command has taken nothing. Otherwise this future has its result, which must not be dropped
   */
  @Override
  public boolean cancel(boolean mayInterrupt) {
    checkMayBlock();
    endWait.run();
    return handle((result, failure) -> isCancelled()).join();
  }

  private void checkMayBlock() {
    if (!isDone() && Context.isOnEventLoopThread()) {
      throw new IllegalStateException("an event loop must not wait, as in a subscriber or an update; use thenAccept");
    }
  }
}
