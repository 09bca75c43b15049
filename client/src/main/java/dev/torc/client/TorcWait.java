package dev.torc.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** A command that may block, such as {@code BLPOP}. Any thread may cancel it. */
public final class TorcWait {
  private final Dispatcher dispatcher;
  final Promise<TorcReply> result = NodeSocket.promise();
  private volatile boolean isCancelled;
  /** Null before the first one. */
  private volatile ClientCall part;

  TorcWait(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** The reply. It fails with a {@link CancellationException} if the command was cancelled, and has taken nothing. */
  public Future<TorcReply> reply() {
    return result.future();
  }

  /** Ends the wait. If a node has served the command a moment before, {@link #reply} still gets that element. */
  public void cancel() {
    isCancelled = true;
    Optional.ofNullable(part).ifPresent(dispatcher::cancel);
  }

  boolean isCancelled() { return isCancelled; }

  void onSubmitted(ClientCall call) {
    part = call;
    if (isCancelled) {
      dispatcher.cancel(call);
    }
  }
}
