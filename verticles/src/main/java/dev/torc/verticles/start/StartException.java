package dev.torc.verticles.start;

/**
 * The node cannot start, for a reason that an operator can correct. The message is one line, and is printed without a
 * stack trace.
 */
public final class StartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public StartException(String line) {
    super(line);
  }

  public StartException(String line, Throwable cause) {
    super(line, cause);
  }
}
