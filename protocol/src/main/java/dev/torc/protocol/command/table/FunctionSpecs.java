package dev.torc.protocol.command.table;

import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.parse.server.FunctionParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The functions of the table's group {@code scripting}. */
final class FunctionSpecs {
  private static final String RUN = "noscript stale skip_monitor no_mandatory_keys movablekeys @scripting ";
  private static final String ALL = " tip:request_policy:all_shards tip:response_policy:all_succeeded";
  private static final String CHANGE = "write denyoom noscript @scripting" + ALL;
  private static final String REMOVAL = "write noscript @scripting" + ALL;
  private static final String DEPENDS = "Depends on the function that is executed.";

  private FunctionSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("scripting");
    group.row("FCALL function numkeys [key [key ...]] [arg [arg ...]]", -3, RUN + "key:RW+access+update",
        KeyRange.COUNTED_SECOND, "7.0.0", DEPENDS, "Calls a function.", FunctionParsing.call(false));
    group.row("FCALL_RO function numkeys [key [key ...]] [arg [arg ...]]", -3, "readonly " + RUN + "key:RO+access",
        KeyRange.COUNTED_SECOND, "7.0.0", DEPENDS, "Calls a function that only reads.", FunctionParsing.call(true));
    group.container("FUNCTION", "7.0.0", "A container for function commands.", FunctionSpecs::libraries);
    return group.rows();
  }

  private static void libraries(CommandGroup function) {
    function.row("LOAD [REPLACE] function-code", -3, CHANGE, KeyRange.NONE, "7.0.0", "O(1)",
        "Creates a library on all nodes.", FunctionParsing::load);
    function.row("DELETE library-name", 3, REMOVAL, KeyRange.NONE, "7.0.0", "O(1)",
        "Deletes a library and its functions.", words -> new FunctionCommand.Delete(words.get(2)));
    function.row("LIST [LIBRARYNAME library-name-pattern] [WITHCODE]", -2,
        "noscript @scripting tip:nondeterministic_output_order", KeyRange.NONE, "7.0.0",
        "O(N) with N being the number of functions.", "Returns the libraries and their functions.",
        FunctionParsing::libraries);
    function.row("DUMP", 2, "noscript @scripting", KeyRange.NONE, "7.0.0",
        "O(N) with N being the number of functions.", "Returns all libraries as a binary payload.",
        words -> new FunctionCommand.Dump());
    function.row("RESTORE serialized-value [FLUSH | APPEND | REPLACE]", -3, CHANGE, KeyRange.NONE, "7.0.0",
        "O(N) with N being the number of functions in the payload.", "Restores the libraries of a payload.",
        FunctionParsing::restore);
    function.row("FLUSH [ASYNC | SYNC]", -2, REMOVAL, KeyRange.NONE, "7.0.0",
        "O(N) with N being the number of functions.", "Deletes all libraries.", FunctionParsing::flush);
    function.row("STATS", 2,
        "noscript allow_busy @scripting tip:nondeterministic_output tip:request_policy:all_shards "
            + "tip:response_policy:special",
        KeyRange.NONE, "7.0.0", "O(1)", "Returns how many libraries and functions there are.",
        words -> new FunctionCommand.Stats());
    function.row("KILL", 2,
        "noscript allow_busy @scripting tip:request_policy:all_shards tip:response_policy:one_succeeded",
        KeyRange.NONE, "7.0.0", "O(1)", "Ends the long functions on all nodes.", words -> new FunctionCommand.Kill());
  }
}
