package dev.torc.compat.transfer;

import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes the keys of a server in a form that is equal for Redis and for Torc. */
final class Contents {
  /** The keys of this prefix expire while a test runs, and are not described. */
  static final String PASSING = "passing:";
  static final int DATABASES = 2;
  private static final int PIPELINE = 100;

  private Contents() {}

  /** Sends the commands in pipelines, and returns their replies. */
  static List<Object> ask(RespSocket socket, List<List<String>> commands) {
    var replies = new ArrayList<>();
    for (int from = 0; from < commands.size(); from += PIPELINE) {
      var some = commands.subList(from, Math.min(commands.size(), from + PIPELINE));
      socket.send(String.join("", some.stream().map(it -> RespSocket.command(it.toArray(String[]::new))).toList()));
      some.forEach(command -> replies.add(socket.read()));
    }
    return replies;
  }

  /** @param names are read also if the server does not list them */
  static Map<String, Object> of(RespSocket socket, Collection<String> names) {
    var contents = new TreeMap<String, Object>();
    for (int database = DATABASES - 1; database >= 0; database--) {
      socket.call("SELECT", "" + database);
      var listed = texts(socket.call("KEYS", "*")).stream().filter(name -> !name.startsWith(PASSING)).toList();
      for (var name : listed) {
        contents.put(database + " " + name + " is listed", true);
      }
      describe(socket, database, List.copyOf(new TreeSet<>(Stream.concat(names.stream(), listed.stream()).toList())),
          contents);
    }
    contents.put("functions", String.valueOf(socket.call("FUNCTION", "LIST", "WITHCODE")));
    return contents;
  }

  private static void describe(RespSocket socket, int database, List<String> names, Map<String, Object> contents) {
    var types = ask(socket, names.stream().map(name -> List.of("TYPE", name)).toList());
    var questions = IntStream.range(0, names.size()).mapToObj(i -> questions(names.get(i), types.get(i).toString()))
        .flatMap(lines -> lines).map(line -> List.of(line.split(" ", -1))).toList();
    var replies = ask(socket, questions).iterator();
    questions.forEach(it -> contents.put(database + " " + String.join(" ", it), essence(it, replies.next())));
  }

  private static Stream<String> questions(String name, String type) {
    var forms = switch (type) {
      case "none" -> "";
      case "string" -> name.matches(".*p\\d") ? "PFCOUNT K" : "GET K";
      case "hash" -> "HGETALL K; HLEN K; HPEXPIRETIME K FIELDS 9 0 1 2 -7 10 a b ab again";
      case "set" -> "SMEMBERS K; SCARD K";
      case "zset" -> "ZRANGE K 0 -1 WITHSCORES; ZCARD K";
      case "list" -> "LRANGE K 0 -1; LLEN K";
      case "stream" -> "XRANGE K - +; XINFO STREAM K; XINFO GROUPS K; XPENDING K g; XPENDING K gg";
      default -> throw new AssertionError("TYPE " + name + " is " + type);
    };
    return forms.isEmpty()
        ? Stream.empty()
        : Stream.of((forms + "; PEXPIRETIME K").split("; ", -1)).map(form -> form.replace(" K", " " + name));
  }

  private static Object essence(List<String> question, Object reply) {
    if (reply instanceof RespSocket.ErrorReply) {
      return reply;
    }
    return switch (question.getFirst().equals("XINFO") ? question.get(1) : question.getFirst()) {
      case "SMEMBERS" -> texts(reply).stream().sorted().toList();
      case "HGETALL" -> new TreeMap<>(KvReply.of(reply).fields());
      case "STREAM" -> fields(reply, "length", "last-generated-id", "entries-added", "max-deleted-entry-id");
      case "GROUPS" ->
        ((List<?>) reply).stream().map(group -> fields(group, "name", "pending", "last-delivered-id")).toList();
      default -> reply;
    };
  }

  private static List<Object> fields(Object reply, String... names) {
    return Stream.of(names).map(KvReply.of(reply).fields()::get).toList();
  }

  private static List<String> texts(Object reply) {
    if (!(reply instanceof List<?> items)) {
      throw new AssertionError("no array: " + reply);
    }
    return items.stream().map(String.class::cast).toList();
  }
}
