package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.List;

/** Keys of all types and encodings. Each server gets the same commands. */
final class SampleData {
  static final String LIBRARY = "#!lua name=sample\nredis.register_function('answer', function() return 42 end)";
  /** In the year 2100. */
  static final String LATE = "4102444800000";
  /** More than one part of a key, and more than DUMP reads at once. */
  private static final int LARGE = 4_500;

  private SampleData() {}

  static void write(RespSocket server, boolean fieldsExpire) {
    var commands = new ArrayList<List<String>>();
    for (int i = 0; i < 300; i++) {
      var set = List.of("SET", "string:" + i, i % 2 == 0 ? "v".repeat(i) : Integer.toString(i * i * i * (i % 3 - 1)));
      commands.add(set);
      commands.add(List.of(i % 5 == 0 ? "PEXPIREAT" : "APPEND", "string:" + i, i % 5 == 0 ? LATE : ""));
    }
    for (int size : List.of(5, 600, LARGE)) {
      addCollections(size, commands);
      if (fieldsExpire) {
        commands.add(List.of("HPEXPIREAT", "hash:" + size, LATE, "FIELDS", "2", "field 1", "field 4"));
      }
    }
    commands.addAll(List.of(List.of("SET", "\u00ff\n\0", "\0\u00fe"), List.of("PFADD", "visitors", "a", "b"),
        List.of("GEOADD", "places", "13.4", "52.5", "Berlin"),
        List.of("XGROUP", "CREATE", "none", "g", "$", "MKSTREAM"),
        List.of("FUNCTION", "LOAD", LIBRARY), List.of("SELECT", "3"), List.of("SET", "string:1", "of database 3"),
        List.of("RPUSH", "list", "of database 3"), List.of("SELECT", "0")));
    run(server, commands);
  }

  private static void addCollections(int size, List<List<String>> commands) {
    for (int i = 0; i < size; i++) {
      var text = i % 2 == 0 ? Integer.toString(i) : "member " + i + ".".repeat(size == LARGE ? 120 : 0);
      commands.addAll(List.of(List.of("RPUSH", "list:" + size, text), List.of("SADD", "set:" + size, text),
          List.of("SADD", "numbers:" + size, Integer.toString(i)), List.of("HSET", "hash:" + size, "field " + i, text),
          List.of("ZADD", "zset:" + size, Double.toString(i / 3.0), text),
          List.of("XADD", "stream:" + size, (i + 1) + "-1", i % 7 == 0 ? "other" : "usual", text)));
    }
    commands.addAll(List.of(List.of("PEXPIREAT", "set:" + size, LATE), List.of("ZADD", "zset:" + size, "-inf", "least"),
        List.of("XGROUP", "CREATE", "stream:" + size, "group", "0"), List.of("XDEL", "stream:" + size, "5-1"),
        List.of("XREADGROUP", "GROUP", "group", "reader", "COUNT", "3", "STREAMS", "stream:" + size, ">")));
  }

  static void run(RespSocket server, List<List<String>> commands) {
    commands.forEach(words -> server.send(RespSocket.command(words.toArray(String[]::new))));
    commands
        .forEach(words -> assertThat(server.read()).as(words.getFirst()).isNotInstanceOf(RespSocket.ErrorReply.class));
  }
}
