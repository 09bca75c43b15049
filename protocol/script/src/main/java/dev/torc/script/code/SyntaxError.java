package dev.torc.script.code;

/** The text is no program of Lua 5.1. The message names the place: {@code user_script:1: '=' expected near 'x'}. */
public final class SyntaxError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isAtLimit;

  SyntaxError(String message) {
    this(message, false);
  }

  SyntaxError(String message, boolean isAtLimit) {
    super(message, null, false, false);
    this.isAtLimit = isAtLimit;
  }

  /** Whether the text may be a program, but its code exceeds the {@link CodeLimit}. */
  public boolean isAtLimit() {
    return isAtLimit;
  }
}
