package dev.torc.script.machine;

import dev.torc.script.value.LiveValues;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.Memory;

/** A function of a library. */
public final class NativeFunction extends LuaFunction {
  private static final int OVERHEAD = 64;
  private static final Object[] NOTHING = {};

  /** The code of the function. */
  @FunctionalInterface
  public interface Body {
    /** The result, or an {@code Object[]} of results. */
    Object apply(Arguments arguments);
  }

  final Body body;
  private final Object[] state;

  /** A function of a library that all runs share. */
  public NativeFunction(String name, Body body) {
    super(name);
    this.body = body;
    this.state = NOTHING;
  }

  /** @param state the values that the function keeps */
  public NativeFunction(Memory memory, Body body, Object... state) {
    super(memory);
    memory.charge(OVERHEAD);
    this.body = body;
    this.state = state;
  }

  @Override
  protected long footprint() {
    return OVERHEAD;
  }

  @Override
  protected void reach(LiveValues live) {
    live.addAll(state);
  }
}
