package dev.torc.protocol.command.table;

import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.parse.server.LoadParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** HOTKEYS, of the table's group {@code server}. */
final class HotKeySpecs {
  private static final String ADMIN = "admin noscript tip:request_policy:special";
  private static final String SINCE = "8.6.0";

  private HotKeySpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("server");
    group.container("HOTKEYS", SINCE, "A container for commands that find the busiest keys of a node.", hot -> {
      hot.row("START METRICS count [CPU] [NET] [COUNT k=integer] [DURATION seconds] [SAMPLE ratio=integer] "
          + "[SLOTS count slot [slot ...]]", -2, ADMIN, KeyRange.NONE, SINCE, "O(1)",
          "Begins to count the requests of keys.", LoadParsing::startHotKeys);
      hot.row("STOP", 2, ADMIN, KeyRange.NONE, SINCE, "O(1)", "Ends the counting, and keeps its result.",
          words -> new ServerCommand.HotKeysStop());
      hot.row("GET", 2, ADMIN + StubSpecs.SPECIAL, KeyRange.NONE, SINCE, "O(1)",
          "Returns the keys with the most requests.", words -> new ServerCommand.HotKeysGet());
      hot.row("RESET", 2, ADMIN, KeyRange.NONE, SINCE, "O(1)", "Drops the result.",
          words -> new ServerCommand.HotKeysReset());
    });
    return group.rows();
  }
}
