package dev.torc.compat.extreme;

import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The syntax of a command or of one argument, as COMMAND DOCS describes it. So a new command is tried without a change
 * here.
 *
 * @param type the group of a command, or the type of an argument
 * @param token the words before the value; empty if there are none
 */
record Syntax(String name, String type, String token, List<?> flags, List<Syntax> parts) {
  /** All commands and subcommands of a node, by name. */
  static List<Syntax> ofCommands(RespSocket node) {
    var all = new ArrayList<Syntax>();
    add(node.call("COMMAND", "DOCS"), all);
    return all;
  }

  private static void add(Object commands, List<Syntax> all) {
    map(commands).forEach((name, docs) -> {
      var fields = map(docs);
      all.add(new Syntax(name, (String) fields.get("group"), name.replace('|', ' '), List.of(), parts(fields)));
      add(fields.getOrDefault("subcommands", List.of()), all);
    });
  }

  private static List<Syntax> parts(Map<String, Object> fields) {
    return ((List<?>) fields.getOrDefault("arguments", List.of())).stream().map(Syntax::map)
        .map(it -> new Syntax((String) it.get("name"), (String) it.get("type"), (String) it.getOrDefault("token", ""),
            (List<?>) it.getOrDefault("flags", List.of()), parts(it)))
        .toList();
  }

  private static Map<String, Object> map(Object reply) {
    var pairs = (List<?>) reply;
    var map = new TreeMap<String, Object>();
    for (int i = 0; i < pairs.size(); i += 2) {
      map.put((String) pairs.get(i), pairs.get(i + 1));
    }
    return map;
  }

  boolean is(String flag) {
    return flags.contains(flag);
  }
}
