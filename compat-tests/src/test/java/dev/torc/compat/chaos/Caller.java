package dev.torc.compat.chaos;

import dev.torc.compat.history.Outcomes;
import dev.torc.compat.history.RovingSocket;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** One client that counts the outcomes of its requests. After a failure it goes to the next node. */
final class Caller {
  private static final ErrorReply LOST = new ErrorReply("connection lost or timed out");

  private final RovingSocket socket;
  private final Outcomes outcomes;

  private Caller(RovingSocket socket, Outcomes outcomes) {
    this.socket = socket;
    this.outcomes = outcomes;
  }

  /** Repeats a step of one request until {@code goesOn} is false. */
  static void repeat(int name, IntFunction<RespSocket> connect, Outcomes outcomes, BooleanSupplier goesOn,
      Consumer<Caller> step) {
    try (var socket = new RovingSocket(name, Stage.NODES, connect)) {
      var caller = new Caller(socket, outcomes);
      while (goesOn.getAsBoolean()) {
        if (socket.isConnected()) {
          step.accept(caller);
        }
      }
    }
  }

  /** For the time before and after the faults. The command may be applied more than once. */
  static Object insist(IntFunction<RespSocket> connect, String... words) {
    var replies = new ArrayList<Object>();
    Eventually.that(List.of(words) + " is answered", Duration.ofSeconds(60), () -> {
      try (var socket = connect.apply(0)) {
        replies.add(socket.call(words));
        if (replies.getLast() instanceof ErrorReply error) {
          throw new IllegalStateException(error.text());
        }
        return true;
      }
    });
    return replies.getLast();
  }

  /** Returns the reply. A lost connection is an {@link ErrorReply} too. */
  Object call(String kind, String... words) {
    return send(kind, List.of(List.of(words)));
  }

  Object transaction(String kind, List<List<String>> commands) {
    var all = new ArrayList<>(commands);
    all.addFirst(List.of("MULTI"));
    all.add(List.of("EXEC"));
    return send(kind, all);
  }

  /** Ends at the first error. */
  private Object send(String kind, List<List<String>> commands) {
    Object reply = null;
    try {
      for (var command : commands) {
        reply = socket.call(command.toArray(String[]::new));
        if (reply instanceof ErrorReply error) {
          return fail(kind, error.text().split(" ")[0], error);
        }
      }
    } catch (UncheckedIOException broken) {
      return fail(kind, LOST.text(), LOST);
    }
    outcomes.ok(kind);
    return reply;
  }

  private ErrorReply fail(String kind, String how, ErrorReply error) {
    outcomes.failed(kind, how);
    socket.leave();
    return error;
  }
}
