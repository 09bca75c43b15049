package dev.torc.commands.run;

import dev.torc.protocol.resp.RespValue;

/** Ends a command with an error reply. The interpreter catches it. It has no stack trace, because clients cause it. */
public final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient RespValue.Error reply;

  /** @param error with its code */
  public CommandError(String error) {
    this(new RespValue.Error(error));
  }

  public CommandError(RespValue.Error reply) {
    super(reply.text(), null, false, false);
    this.reply = reply;
  }

  public RespValue.Error reply() {
    return reply;
  }

  public static void unless(boolean isAllowed, String error) {
    if (!isAllowed) {
      throw new CommandError(error);
    }
  }

  /** For a limit that Redis does not have. */
  public static void unlessWithinLimit(boolean fits, String error) {
    if (!fits) {
      throw new CommandError(RespValue.Error.atLimit(error));
    }
  }
}
