package dev.torc.protocol.command.parse;

/**
 * Ends the parsing of a command that cannot run. {@code CommandParser} catches it, and
 * {@link dev.torc.protocol.command.parse.server.FunctionParsing} where another error comes first. It has no stack
 * trace, because clients cause it.
 */
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** @param error with its code */
  public RefusedException(String error) {
    super(error, null, false, false);
  }
}
