package dev.torc.protocol.command.table;

import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code transactions}. */
final class TransactionSpecs {
  private static final String FAST = "noscript loading stale fast allow_busy @transaction";

  private TransactionSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("transactions");
    group.row("MULTI", 1, FAST, KeyRange.NONE, "1.2.0", "O(1)", "Starts a transaction.",
        words -> new TransactionCommand.Multi());
    group.row("EXEC", 1, "noscript loading stale skip_slowlog @transaction", KeyRange.NONE, "1.2.0",
        "Depends on commands in the transaction.", "Executes all commands in a transaction.",
        words -> new TransactionCommand.Exec(List.of(), List.of()));
    group.row("DISCARD", 1, FAST, KeyRange.NONE, "2.0.0", "O(N), when N is the number of queued commands.",
        "Discards a transaction.", words -> new TransactionCommand.Discard());
    group.row("WATCH key [key ...]", -2, FAST + " key:RO", KeyRange.REST, "2.2.0", "O(1) for every key.",
        "Lets the next transaction fail if the keys change before it.",
        words -> new TransactionCommand.Watch(Words.from(words, 1)));
    group.row("UNWATCH", 1, FAST, KeyRange.NONE, "2.2.0", "O(1)", "Forgets about watched keys.",
        words -> new TransactionCommand.Unwatch());
    return group.rows();
  }
}
