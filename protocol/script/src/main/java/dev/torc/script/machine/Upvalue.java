package dev.torc.script.machine;

import dev.torc.script.value.LiveValues;
import dev.torc.script.value.Tracked;

/** A local variable that closures share. It stays in the registers of its call until its scope ends. */
final class Upvalue extends Tracked {
  private static final int OVERHEAD = 56;

  /** The next one of the same call. */
  Upvalue next;
  /** Null after the scope has ended. Until then the variable holds all registers of this call. */
  private Frame call;
  private Object[] registers;
  private int index;

  Upvalue(Frame call, int index, Upvalue next) {
    this.call = call;
    this.registers = call.registers;
    this.index = index;
    this.next = next;
  }

  Object value() {
    return registers[index];
  }

  void set(Object value) {
    registers[index] = value;
  }

  int register() {
    return index;
  }

  void close() {
    registers = new Object[] {registers[index]};
    index = 0;
    next = null;
    call = null;
  }

  @Override
  protected long footprint() {
    return OVERHEAD;
  }

  @Override
  protected void reach(LiveValues live) {
    live.add(value());
    live.add(call);
  }
}
