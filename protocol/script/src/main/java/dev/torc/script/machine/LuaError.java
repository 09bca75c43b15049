package dev.torc.script.machine;

import dev.torc.script.value.LuaString;

/** An error that the script can catch. It has no stack trace, because scripts cause it. */
public final class LuaError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Object value;

  /** @param value any value of Lua, most often a string */
  public LuaError(Object value) {
    super(null, null, false, false);
    this.value = value;
  }

  public Object value() {
    return value;
  }

  @Override
  public String getMessage() { return value instanceof LuaString text ? text.text() : String.valueOf(value); }
}
