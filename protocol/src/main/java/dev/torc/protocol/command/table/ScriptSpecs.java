package dev.torc.protocol.command.table;

import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.server.ScriptParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The scripts of the table's group {@code scripting}. */
final class ScriptSpecs {
  private static final String RUN = "noscript stale skip_monitor no_mandatory_keys movablekeys @scripting ";
  private static final String ALL_NODES = " tip:request_policy:all_nodes tip:response_policy:all_succeeded";
  private static final String DEPENDS = "Depends on the script that is executed.";

  private ScriptSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("scripting");
    group.row("EVAL script numkeys [key [key ...]] [arg [arg ...]]", -3, RUN + "key:RW+access+update",
        KeyRange.COUNTED_SECOND, "2.6.0", DEPENDS, "Executes a Lua script.", ScriptParsing.eval(false, false));
    group.row("EVALSHA sha1 numkeys [key [key ...]] [arg [arg ...]]", -3, RUN + "key:RW+access+update",
        KeyRange.COUNTED_SECOND, "2.6.0", DEPENDS, "Executes a Lua script by its SHA-1 digest.",
        ScriptParsing.eval(true, false));
    group.row("EVAL_RO script numkeys [key [key ...]] [arg [arg ...]]", -3, "readonly " + RUN + "key:RO+access",
        KeyRange.COUNTED_SECOND, "7.0.0", DEPENDS, "Executes a read-only Lua script.",
        ScriptParsing.eval(false, true));
    group.row("EVALSHA_RO sha1 numkeys [key [key ...]] [arg [arg ...]]", -3, "readonly " + RUN + "key:RO+access",
        KeyRange.COUNTED_SECOND, "7.0.0", DEPENDS, "Executes a read-only Lua script by its SHA-1 digest.",
        ScriptParsing.eval(true, true));
    group.container("SCRIPT", "2.6.0", "A container for Lua scripts management commands.", ScriptSpecs::texts);
    return group.rows();
  }

  private static void texts(CommandGroup script) {
    script.row("LOAD script", 3, "noscript stale @scripting" + ALL_NODES, KeyRange.NONE, "2.6.0",
        "O(N) with N being the length in bytes of the script body.", "Makes a script known to all nodes.",
        words -> new ScriptCommand.Load(words.get(2)));
    script.row("EXISTS sha1 [sha1 ...]", -3,
        "noscript @scripting tip:request_policy:all_shards tip:response_policy:agg_logical_and", KeyRange.NONE, "2.6.0",
        "O(N) with N being the number of scripts to check.", "Tells which scripts are known.",
        words -> new ScriptCommand.Exists(Words.from(words, 2)));
    script.row("FLUSH [ASYNC | SYNC]", -2, "noscript @scripting" + ALL_NODES, KeyRange.NONE, "2.6.0",
        "O(N) with N being the number of scripts.", "Makes all nodes forget all scripts.", ScriptParsing::flush);
    script.row("KILL", 2,
        "noscript allow_busy @scripting tip:request_policy:all_shards tip:response_policy:one_succeeded",
        KeyRange.NONE, "2.6.0", "O(1)", "Ends the long scripts on all nodes.", words -> new ScriptCommand.Kill());
  }
}
