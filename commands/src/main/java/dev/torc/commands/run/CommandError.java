package dev.torc.commands.run;

/** Ends a command with an error reply. The interpreter catches it. It has no stack trace, because clients cause it. */
public final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** @param error with its code */
  public CommandError(String error) {
    super(error, null, false, false);
  }

  public static void unless(boolean isAllowed, String error) {
    if (!isAllowed) {
      throw new CommandError(error);
    }
  }
}
