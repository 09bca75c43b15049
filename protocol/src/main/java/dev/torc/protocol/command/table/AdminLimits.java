package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.spec.CommandSpec;
import java.util.List;

/**
 * The limits of each command with the flag {@code admin}. Such a command runs on an event loop in one piece, and its
 * arguments may reach the log and the other nodes.
 */
final class AdminLimits {
  private static final int MAX_ARGUMENTS = 10_000;
  /** Enough for the names of 1,000 nodes. */
  private static final int MAX_ARGUMENT_BYTES = 64 << 10;
  private static final int MAX_BYTES = UserTable.MOST_BYTES;

  private AdminLimits() {}

  static void check(CommandSpec spec, List<Bytes> words) {
    if (words.size() - 1 > MAX_ARGUMENTS) {
      throw refusal((words.size() - 1) + " arguments in '" + spec.name() + "'", MAX_ARGUMENTS);
    }
    long bytes = 0;
    for (var word : words) {
      if (word.size() > MAX_ARGUMENT_BYTES) {
        throw refusal("an argument of '" + spec.name() + "' has " + word.size() + " bytes", MAX_ARGUMENT_BYTES);
      }
      bytes += word.size();
    }
    if (bytes > MAX_BYTES) {
      throw refusal("the arguments of '" + spec.name() + "' have " + bytes + " bytes", MAX_BYTES);
    }
  }

  private static RefusedException refusal(String excess, int limit) {
    return new RefusedException("ERR " + excess + "; allowed: " + limit);
  }
}
