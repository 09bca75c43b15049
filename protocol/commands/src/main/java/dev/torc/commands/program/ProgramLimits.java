package dev.torc.commands.program;

import dev.torc.commands.run.CommandLimits;

/**
 * The limits of one program. A program that passes one writes nothing.
 *
 * @param command of each of its commands. Its reply, with its events and messages, may be as large as their reads
 * @param scriptBytes the memory of a script
 * @param scriptMillis the CPU time of a script. The scripts of a transaction share it, and each step adds a millisecond
 * @param commandsMillis the further time of the other commands of a transaction
 */
public record ProgramLimits(int maxKeyBytes, CommandLimits command, long scriptBytes, long scriptMillis,
    long commandsMillis) {
  /** The keys and elements that any program may write. A script may have more, as far as the memory allows. */
  public static final int MOST_RECORDS = 100_000;
  /** The elements that a single command copies in one batch. It spills its writes if it changes more. */
  public static final int MOST_ELEMENTS_ALONE = 10_000;
  /** What any program may write, unless a single value may be larger. */
  public static final long MOST_WRITTEN_BYTES = 32 << 20;
  private static final long BESIDE_VALUE_BYTES = 1 << 20;

  /** A node with little memory for replies gives scripts and transactions as little for their writes. */
  long writtenBytes(boolean isSingleCommand) {
    long bytes = isSingleCommand ? MOST_WRITTEN_BYTES : Math.min(MOST_WRITTEN_BYTES, command.maxReadBytes());
    return Math.max(bytes, command.maxValueBytes() + BESIDE_VALUE_BYTES);
  }
}
