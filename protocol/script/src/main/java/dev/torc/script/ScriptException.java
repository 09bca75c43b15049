package dev.torc.script;

import dev.torc.protocol.resp.RespValue;

/** A text that is no script. The message is that of Redis, and begins with {@code ERR}. */
public final class ScriptException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isAtLimit;

  ScriptException(String message) {
    this(message, false);
  }

  ScriptException(String message, boolean isAtLimit) {
    super("ERR " + message, null, false, false);
    this.isAtLimit = isAtLimit;
  }

  public RespValue reply() {
    return isAtLimit ? RespValue.Error.atLimit(getMessage()) : RespValue.error(getMessage());
  }
}
