package dev.torc.protocol.command.parse;

import dev.torc.protocol.resp.RespValue;

/**
 * Ends the parsing of a command that cannot run. {@code CommandParser} catches it, and
 * {@link dev.torc.protocol.command.parse.server.FunctionParsing} where another error comes first. It has no stack
 * trace, because clients cause it.
 */
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient RespValue.Error reply;

  /** @param error with its code */
  public RefusedException(String error) {
    this(new RespValue.Error(error));
  }

  public RefusedException(RespValue.Error reply) {
    super(reply.text(), null, false, false);
    this.reply = reply;
  }

  public RespValue.Error reply() {
    return reply;
  }
}
