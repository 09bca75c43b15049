package dev.torc.compat.ordered;

import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** A connection on which each error is a failure of the test. A word of a command is any object, as its text. */
record Client(RespSocket socket) implements AutoCloseable {
  static Client at(int port) {
    return new Client(RespSocket.connect(port));
  }

  /** A name that no other test uses. */
  static String freshKey() {
    return UUID.randomUUID().toString();
  }

  Object call(Object... words) {
    return pipeline(List.of(Arrays.asList(words))).getFirst();
  }

  long number(Object... words) {
    return Long.parseLong(call(words).toString());
  }

  /** Returns an error as a reply. */
  Object attempt(Object... words) {
    return socket.send(encoded(Arrays.asList(words))).read();
  }

  /** Sends all commands in one write, and returns their replies. */
  List<Object> pipeline(List<? extends List<?>> commands) {
    socket.send(commands.stream().map(Client::encoded).collect(Collectors.joining()));
    var replies = new ArrayList<Object>();
    for (var command : commands) {
      replies.add(socket.read());
      if (replies.getLast() instanceof ErrorReply error) {
        throw new AssertionError(command.getFirst() + " has failed: " + error.text());
      }
    }
    return replies;
  }

  /** Returns the reply of EXEC. */
  List<?> transaction(List<? extends List<?>> commands) {
    var all = new ArrayList<List<?>>(commands);
    all.addFirst(List.of("MULTI"));
    all.add(List.of("EXEC"));
    return (List<?>) pipeline(all).getLast();
  }

  private static String encoded(List<?> words) {
    return RespSocket.command(words.stream().map(String::valueOf).toArray(String[]::new));
  }

  @Override
  public void close() {
    socket.close();
  }
}
