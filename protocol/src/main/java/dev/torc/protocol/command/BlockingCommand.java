package dev.torc.protocol.command;

import java.util.OptionalLong;

/** A command that can wait for an element of a list, a sorted set or a stream. */
public interface BlockingCommand {
  /** A time limit that stands for a command that does not wait. */
  long NO_WAIT = -1;

  /** How long it waits; 0 without a limit. Empty if it does not wait. */
  OptionalLong waitMillis();

  /** The same command without waiting. */
  Command atOnce();

  /** A transaction never waits. */
  static Command inTransaction(Command command) {
    return command instanceof BlockingCommand blocking ? blocking.atOnce() : command;
  }

  static boolean waits(Command command) {
    return command instanceof BlockingCommand blocking && blocking.waitMillis().isPresent();
  }
}
