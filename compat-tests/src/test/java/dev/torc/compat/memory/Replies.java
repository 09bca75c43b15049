package dev.torc.compat.memory;

import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Replies in which a digest stands for each large string, so that the test holds and prints little. */
final class Replies {
  private static final int MAX_TEXT_CHARS = 300;

  private Replies() {}

  static Object call(RespSocket socket, List<String> command) {
    return digest(socket.call(command.toArray(String[]::new)));
  }

  /** Sends all requests as one pipeline. Each request gets the list of the replies to its commands. */
  static List<Object> pipeline(RespSocket socket, List<List<List<String>>> requests) {
    requests.stream().flatMap(List::stream)
        .forEach(command -> socket.send(RespSocket.command(command.toArray(String[]::new))));
    var all = new ArrayList<Object>();
    for (var request : requests) {
      all.add(request.stream().map(command -> digest(socket.read())).toList());
    }
    return all;
  }

  private static Object digest(Object reply) {
    return switch (reply) {
      case null -> "(nil)";
      case List<?> items -> items.stream().map(Replies::digest).toList();
      case String text when text.length() > MAX_TEXT_CHARS -> "(" + text.length() + " bytes #" + text.hashCode() + ")";
      default -> reply;
    };
  }

  static Stream<Object> leaves(Object reply) {
    return reply instanceof List<?> items ? items.stream().flatMap(Replies::leaves) : Stream.of(reply);
  }

  static List<String> errors(Object reply) {
    return leaves(reply).filter(ErrorReply.class::isInstance).map(error -> ((ErrorReply) error).text()).toList();
  }

  static String brief(Object reply) {
    var text = String.valueOf(reply).replaceAll("[^ -~]", "?");
    return text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) + "..." : text;
  }
}
