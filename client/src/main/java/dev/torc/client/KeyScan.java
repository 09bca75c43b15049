package dev.torc.client;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** The pages of KV.SCAN as a stream. It asks for a page when the last one is consumed. Any node continues a cursor. */
final class KeyScan implements ReadStream<String> {
  private static final int PAGE_KEYS = 500;

  private final Dispatcher dispatcher;
  private final String pattern;
  private final Duration timeout;
  private final ContextInternal context;
  private final Deque<String> page = new ArrayDeque<>();
  private final AtomicLong demand = new AtomicLong(Long.MAX_VALUE);
  private volatile Handler<String> onKey;
  private volatile Handler<Throwable> onFailure;
  private volatile Handler<Void> onEnd;
  /** Null after the last page. */
  private String cursor = "0";
  private boolean isAsking;
  private boolean hasEnded;

  KeyScan(Dispatcher dispatcher, String pattern, Duration timeout) {
    this.dispatcher = dispatcher;
    this.pattern = pattern;
    this.timeout = timeout;
    this.context = Vertx.currentContext() instanceof ContextInternal own ? own : dispatcher.context;
  }

  @Override
  public ReadStream<String> handler(Handler<String> handler) {
    onKey = handler;
    return fetch(0);
  }

  @Override
  public ReadStream<String> exceptionHandler(Handler<Throwable> handler) {
    onFailure = handler;
    return this;
  }

  /** Another thread may set it after the stream has ended. */
  @Override
  public ReadStream<String> endHandler(Handler<Void> handler) {
    onEnd = handler;
    return fetch(0);
  }

  @Override
  public ReadStream<String> pause() {
    demand.set(0);
    return this;
  }

  @Override
  public ReadStream<String> resume() {
    return fetch(Long.MAX_VALUE);
  }

  @Override
  public ReadStream<String> fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("amount = " + amount + " is not allowed; allowed: 0 and more");
    }
    demand.updateAndGet(before -> before + amount < 0 ? Long.MAX_VALUE : before + amount);
    context.runOnContext(nothing -> emit());
    return this;
  }

  private void emit() {
    for (var handler = onKey; handler != null && !page.isEmpty() && takeDemand(); handler = onKey) {
      context.dispatch(page.remove(), handler);
    }
    if (!page.isEmpty() || isAsking || hasEnded || onKey == null || demand.get() == 0) {
      return;
    }
    var end = onEnd;
    if (cursor != null) {
      ask();
    } else if (end != null) {
      hasEnded = true;
      end.handle(null);
    }
  }

  private boolean takeDemand() {
    return demand.getAndUpdate(before -> before == 0 || before == Long.MAX_VALUE ? before : before - 1) > 0;
  }

  private void ask() {
    isAsking = true;
    var call = new ClientCall(TorcCommand.words("KV.SCAN", cursor, "MATCH", pattern, "COUNT", PAGE_KEYS), null,
        ClientCall.Safety.READ, timeout);
    // A scan waits for all earlier commands of its connection, and delays all later ones.
    call.lane = ClientCall.Lane.EXCLUSIVE;
    dispatcher.submit(call).onComplete((reply, failure) -> {
      isAsking = false;
      if (failure != null) {
        hasEnded = true;
        Objects.<Handler<Throwable>>requireNonNullElse(onFailure, context::reportException).handle(failure);
        return;
      }
      var next = reply.asList().getFirst().asText();
      cursor = next.equals("0") ? null : next;
      reply.asList().getLast().asList().forEach(key -> page.add(key.asText()));
      emit();
    });
  }
}
