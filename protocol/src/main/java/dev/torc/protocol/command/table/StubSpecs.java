package dev.torc.protocol.command.table;

import dev.torc.protocol.command.Command.Answered;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/**
 * Commands about features that Torc does not have, which some clients send anyway. Their answers are correct.
 */
final class StubSpecs {
  static final String LATENCY = "admin noscript loading stale tip:request_policy:all_nodes";
  static final String SPECIAL = " tip:nondeterministic_output tip:response_policy:special";

  private StubSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("server");
    group.container("MODULE", "4.0.0", "A container for module commands.",
        module -> module.row("LIST", 2, "admin noscript tip:nondeterministic_output_order", KeyRange.NONE, "4.0.0",
            "O(1)", "Returns the module of Redis whose commands Torc has: JSON.",
            words -> new ServerCommand.ModuleList()));
    return group.rows();
  }

  static void latencyEvents(CommandGroup latency) {
    latency.row("LATEST", 2, LATENCY + SPECIAL, KeyRange.NONE, "2.8.13", "O(1)",
        "Returns no events.",
        words -> new Answered(RespValue.EMPTY_ARRAY));
    latency.row("HISTORY event", 3, LATENCY + SPECIAL, KeyRange.NONE, "2.8.13", "O(1)",
        "Returns no events.", words -> new Answered(RespValue.EMPTY_ARRAY));
    latency.row("RESET [event [event ...]]", -2, LATENCY + " tip:response_policy:all_succeeded", KeyRange.NONE,
        "2.8.13", "O(1)",
        "Returns 0.", words -> new Answered(RespValue.ZERO));
    latency.row("DOCTOR", 2, LATENCY + SPECIAL, KeyRange.NONE, "2.8.13", "O(1)",
        "Says that nothing is recorded.",
        words -> new Answered(new RespValue.Verbatim("Torc does not record latency events; see KV.SLOWLOG.\n")));
  }
}
