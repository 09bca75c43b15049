package dev.torc.script.machine;

import dev.torc.script.code.Instruction;
import dev.torc.script.code.Prototype;
import dev.torc.script.value.LiveValues;
import dev.torc.script.value.Memory;
import dev.torc.script.value.Tracked;
import java.util.Arrays;

/** One call of a function of the script. */
final class Frame extends Tracked {
  static final Object[] NOTHING = {};
  private static final int OVERHEAD = 96;
  /** A reference and a number. */
  static final int REGISTER = 20;

  final Closure closure;
  final Prototype prototype;
  final Object[] registers;
  /** The arguments beyond the parameters. */
  final Object[] further;
  /** The call to which this one returns. */
  final Frame caller;
  final int level;
  /** The next instruction. */
  int at;
  /** Whether the return ends {@code Machine.execute}. */
  boolean isEntry;
  /** Whether a library function made this call, not the script. */
  boolean isFromLibrary;
  /** The calls that this one has replaced. */
  int lostCalls;
  /** The results of a call whose number was open. The next instruction uses them, after those in registers. */
  Object[] open = NOTHING;
  int openAt;
  private Upvalue upvalues;
  private long chargedBytes;

  Frame(Closure closure, Object[] registers, Object[] further, Frame caller, int level) {
    this.closure = closure;
    this.prototype = closure.prototype;
    this.registers = registers;
    this.further = further;
    this.caller = caller;
    this.level = level;
  }

  /** Gives the results to the instruction that called. */
  void deliver(Object result) {
    int call = prototype.code()[at - 1];
    int a = Instruction.a(call);
    int wanted = Instruction.c(call) - 1;
    if (wanted == 1 && !(result instanceof Object[])) {
      registers[a] = result;
    } else if (wanted != 0) {
      deliver(result instanceof Object[] all ? all : new Object[] {result}, a, wanted);
    }
  }

  void deliver(Object[] results, int from, int wanted) {
    if (wanted < 0) {
      open = results;
      openAt = from;
      return;
    }
    int given = Math.min(wanted, results.length);
    System.arraycopy(results, 0, registers, from, given);
    Arrays.fill(registers, from + given, from + wanted, null);
  }

  /** The values in the registers from {@code from} on, and the open results after them. */
  Object[] valuesFrom(int from) {
    int fixed = openAt - from;
    if (fixed == 0) {
      return open;
    }
    var values = new Object[fixed + open.length];
    System.arraycopy(registers, from, values, 0, fixed);
    System.arraycopy(open, 0, values, fixed, open.length);
    open = values; // So that the memory counts them as long as the call runs.
    openAt = from;
    return values;
  }

  Upvalue share(int register) {
    for (var upvalue = upvalues; upvalue != null; upvalue = upvalue.next) {
      if (upvalue.register() == register) {
        return upvalue;
      }
    }
    upvalues = new Upvalue(this, register, upvalues);
    return upvalues;
  }

  boolean hasUpvalues() {
    return upvalues != null;
  }

  /** The variables in this register and above are gone. Closures keep their values. */
  void close(int from) {
    Upvalue kept = null;
    for (var upvalue = upvalues; upvalue != null;) {
      var next = upvalue.next;
      if (upvalue.register() >= from) {
        upvalue.close();
      } else {
        upvalue.next = kept;
        kept = upvalue;
      }
      upvalue = next;
    }
    upvalues = kept;
  }

  /** The source and line of the current instruction. */
  String position() {
    return prototype.position(at - 1);
  }

  /** Charges the change of the size. A call must do so before it waits, because any number of calls can wait. */
  void charge(Memory memory) {
    long more = footprint() - chargedBytes;
    chargedBytes += more;
    memory.charge(more);
  }

  /** The call has ended. Java's stack may still refer to it, so it drops its values. */
  void release(Memory memory) {
    Arrays.fill(registers, null);
    open = NOTHING;
    memory.charge(-chargedBytes);
  }

  @Override
  protected long footprint() {
    return OVERHEAD + (long) (registers.length + further.length + open.length) * REGISTER;
  }

  @Override
  protected void reach(LiveValues live) {
    chargedBytes = footprint();
    live.add(caller);
    live.add(closure);
    live.addAll(registers);
    live.addAll(further);
    live.addAll(open);
  }
}
