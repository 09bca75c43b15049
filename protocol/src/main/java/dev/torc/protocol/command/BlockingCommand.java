package dev.torc.protocol.command;

import java.util.OptionalLong;

/** A command that can wait for an element of a list, a sorted set or a stream. */
public interface BlockingCommand {
  /** How long it waits; 0 without a limit. Empty if it does not wait. */
  OptionalLong waitMillis();

  /** The interpreter never waits. In a transaction, BLMOVE also has the empty reply of LMOVE. */
  static Command inTransaction(Command command) {
    return command instanceof ListCommand.Move it
        ? new ListCommand.Move(it.source(), it.destination(), it.from(), it.to(), OptionalLong.empty())
        : command;
  }

  static boolean waits(Command command) {
    return command instanceof BlockingCommand blocking && blocking.waitMillis().isPresent();
  }
}
