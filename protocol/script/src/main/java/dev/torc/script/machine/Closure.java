package dev.torc.script.machine;

import dev.torc.script.code.Prototype;
import dev.torc.script.value.LiveValues;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.Memory;

/** A function of the script with the variables that it has from outside. */
public final class Closure extends LuaFunction {
  private static final int OVERHEAD = 56;
  private static final int UPVALUE = 64;

  final Prototype prototype;
  final Upvalue[] upvalues;

  public Closure(Prototype prototype, Memory memory) {
    super(memory);
    memory.charge(OVERHEAD + (long) prototype.upvalueCount() * UPVALUE);
    this.prototype = prototype;
    this.upvalues = new Upvalue[prototype.upvalueCount()];
  }

  @Override
  protected long footprint() {
    return OVERHEAD + (long) upvalues.length * Integer.BYTES;
  }

  @Override
  protected void reach(LiveValues live) {
    live.add(prototype);
    for (var upvalue : upvalues) {
      live.add(upvalue);
    }
  }
}
