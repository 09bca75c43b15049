package dev.torc.client;

import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The locks, subscriptions and connections that end with their client. Any thread may use it. */
final class Belongings {
  private final Map<Object, Supplier<Future<?>>> ends = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  /** After {@link #close}, the thing ends at once. */
  void add(Object thing, Supplier<Future<?>> end) {
    ends.put(thing, end);
    if (isClosed) {
      close();
    }
  }

  void remove(Object thing) {
    ends.remove(thing);
  }

  /** Complete when all have ended, or have failed to. */
  Future<?> close() {
    isClosed = true;
    return Future
        .join(ends.keySet().stream().map(ends::remove).filter(Objects::nonNull).<Future<?>>map(Supplier::get).toList());
  }
}
