package dev.torc.commands.run;

/**
 * @param maxValueBytes the greatest size to which a command may extend a string
 * @param maxReadBytes the memory for all that one command reads or makes
 */
public record CommandLimits(int maxValueBytes, long maxReadBytes) {
  /** The same with at most so much memory. */
  public CommandLimits within(long mostBytes) {
    return mostBytes >= maxReadBytes ? this : new CommandLimits(maxValueBytes, mostBytes);
  }

  /** For a command that needs more memory. */
  public String error() {
    return "ERR the command needs more than the " + maxReadBytes
        + " bytes of memory that client.reply-limit leaves for it";
  }
}
