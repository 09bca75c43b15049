package dev.torc.verticles.client.script;

import dev.torc.cluster.path.port.CommandScope;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.loop.Scopes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The reads of stored code on one event loop. Each holds a text of unknown size, so few run at once, and calls of one
 * name share a read. A call shares only a read that starts after it, so it finds all code that was loaded.
 *
 * <p>
 * While reads succeed, a call waits for its turn. If a read fails, the calls that have waited for the timeout fail too.
 */
final class ScriptReads<T> {
  static final int MAX_OPEN = 2;
  static final RespValue OVERDUE = ErrorCode.BUSY
      .error("the script has waited for request.timeout behind reads of scripts that fail, try again later");

  /** Calls one of the two consumers, once. */
  interface Reader<T> {
    void read(Bytes name, Consumer<T> next, Consumer<RespValue> failed);
  }

  private record Waiter<T>(CommandScope scope, Consumer<T> next, Consumer<RespValue> failed, long sinceNanos) {}

  private final Reader<T> reader;
  private final LongSupplier nanos;
  private final long timeoutMillis;
  private final SequencedMap<Bytes, List<Waiter<T>>> waiting = new LinkedHashMap<>();
  private int open;
  private boolean isStarting;

  /** For a single name, whose calls wait for at most one other read. */
  ScriptReads(Reader<T> reader) {
    this(reader, () -> 0, Long.MAX_VALUE);
  }

  ScriptReads(Reader<T> reader, LongSupplier nanos, long timeoutMillis) {
    this.nanos = nanos;
    this.timeoutMillis = timeoutMillis;
    this.reader = reader;
  }

  void read(Bytes name, Consumer<T> next, Consumer<RespValue> failed) {
    waiting.computeIfAbsent(name, absent -> new ArrayList<>())
        .add(new Waiter<>(Scopes.current(), next, failed, nanos.getAsLong()));
    startNext();
  }

  /** A read may end at once. The loop then starts the next one, so that the stack does not grow. */
  private void startNext() {
    if (isStarting) {
      return;
    }
    isStarting = true;
    try {
      while (open < MAX_OPEN && !waiting.isEmpty()) {
        var first = waiting.pollFirstEntry();
        open++;
        var read = new SharedRead(first.getValue());
        read.resume(() -> reader.read(first.getKey(), known -> read.end(it -> it.next.accept(known)), read::fail));
      }
    } finally {
      isStarting = false;
    }
  }

  /** The calls of one name have the time of the first one. */
  private void failOverdue() {
    long nowNanos = nanos.getAsLong();
    while (!waiting.isEmpty()
        && (nowNanos - waiting.firstEntry().getValue().getFirst().sinceNanos) / 1_000_000 >= timeoutMillis) {
      waiting.pollFirstEntry().getValue().forEach(it -> it.scope.resume(() -> it.failed.accept(OVERDUE)));
    }
  }

  /** It belongs to no command, so it also ends if a client leaves. */
  private final class SharedRead extends CommandScope {
    private final List<Waiter<T>> waiters;

    SharedRead(List<Waiter<T>> waiters) {
      super(Scopes.ofThread());
      this.waiters = waiters;
    }

    @Override
    public void onFault(Throwable fault) {
      end(it -> it.scope.onFault(fault));
    }

    void fail(RespValue error) {
      if (error instanceof RespValue.Error it && it.cause() == RespValue.Error.Cause.TEMPORARY) {
        failOverdue();
      }
      end(it -> it.failed.accept(error));
    }

    void end(Consumer<Waiter<T>> answer) {
      open--;
      waiters.forEach(it -> it.scope.resume(() -> answer.accept(it)));
      startNext();
    }
  }
}
