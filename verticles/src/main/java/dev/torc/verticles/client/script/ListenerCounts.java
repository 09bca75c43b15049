package dev.torc.verticles.client.script;

import dev.torc.protocol.resp.RespValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits how long short scripts wait for the listeners of other nodes. Meanwhile their executors run no other command.
 * Any thread may use it.
 */
final class ListenerCounts {
  private static final long MAX_WAIT_MILLIS = 200;

  private volatile CompletableFuture<RespValue> late = CompletableFuture.completedFuture(RespValue.ZERO);

  /** Empty if this count is late, or if an earlier one still is. All counts ask the same nodes. */
  Optional<RespValue> ifQuick(Supplier<CompletableFuture<RespValue>> ask) {
    if (!late.isDone()) {
      return Optional.empty();
    }
    var count = ask.get();
    var reply = count.copy().completeOnTimeout(null, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    if (reply == null) {
      late = count;
    }
    return Optional.ofNullable(reply);
  }
}
