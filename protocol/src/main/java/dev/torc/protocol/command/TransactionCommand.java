package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import java.util.List;

/** MULTI and its relatives. The connection collects the commands between MULTI and EXEC. */
public sealed interface TransactionCommand extends Command {
  @Override
  default Access access() {
    return Access.BARRIER;
  }

  record Multi() implements TransactionCommand {}

  /**
   * The parser leaves both lists empty.
   *
   * @param words of each command
   */
  record Exec(List<List<Bytes>> words, List<Command> commands) implements TransactionCommand {}

  record Discard() implements TransactionCommand {}

  record Watch(List<Bytes> keys) implements TransactionCommand {}

  record Unwatch() implements TransactionCommand {}
}
