package dev.torc.script.machine;

import dev.torc.script.code.Arithmetic;
import dev.torc.script.code.Instruction;
import dev.torc.script.code.Opcode;
import dev.torc.script.code.Prototype;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.Memory;
import java.util.Arrays;

/**
 * Executes the instructions of the script. The common cases, such as the sum of two numbers, are here.
 * {@link Operators} has all others.
 */
final class InstructionLoop {
  private static final int ITEMS_IN_BATCH = 50;
  private static final int INSTRUCTIONS_PER_STEP = 16;

  private final Machine machine;
  private final Operators operators;
  private final Memory memory;
  private final LuaFunction next;
  private final LuaFunction nextIndex;

  /**
   * @param next the function behind {@code pairs}, which a loop runs without a call
   * @param nextIndex the function behind {@code ipairs}
   */
  InstructionLoop(Machine machine, LuaFunction next, LuaFunction nextIndex) {
    this.machine = machine;
    this.operators = machine.operators();
    this.memory = machine.memory();
    this.next = next;
    this.nextIndex = nextIndex;
  }

  /**
   * Runs the current call and all that it calls in the script, until it returns or a coroutine pauses. The call is no
   * parameter, because Java's stack would hold its values after its end.
   */
  Object execute() {
    var call = machine.frame();
    int executed = 0;
    while (true) {
      Object[] r = call.registers;
      Prototype prototype = call.prototype;
      int[] code = prototype.code();
      Object[] k = prototype.constants();
      int at = call.at;
      boolean isSameCall = true;
      while (isSameCall) {
        if (++executed % INSTRUCTIONS_PER_STEP == 0) {
          machine.spend(1);
        }
        int i = code[at++];
        call.at = at;
        int a = i >>> 6 & 0xff;
        switch (i & 0x3f) {
          case Opcode.MOVE -> r[a] = r[i >>> 23];
          case Opcode.LOAD_CONSTANT -> r[a] = k[i >>> 14];
          case Opcode.LOAD_BOOLEAN -> {
            r[a] = i >>> 23 != 0;
            at += (i >>> 14 & 0x1ff) != 0 ? 1 : 0;
          }
          case Opcode.LOAD_NIL -> {
            for (int x = i >>> 23; x >= a; x--) {
              r[x] = null;
            }
          }
          case Opcode.GET_UPVALUE -> r[a] = call.closure.upvalues[i >>> 23].value();
          case Opcode.GET_GLOBAL -> {
            Object value = machine.globals().get((LuaString) k[i >>> 14]);
            r[a] = value != null ? value : operators.index(machine.globals(), k[i >>> 14]);
          }
          case Opcode.GET_FIELD -> r[a] = field(r[i >>> 23], operand(r, k, i >>> 14 & 0x1ff));
          case Opcode.SET_GLOBAL -> operators.store(machine.globals(), k[i >>> 14], r[a]);
          case Opcode.SET_UPVALUE -> call.closure.upvalues[i >>> 23].set(r[a]);
          case Opcode.SET_FIELD -> {
            Object key = operand(r, k, i >>> 23);
            Object value = operand(r, k, i >>> 14 & 0x1ff);
            if (key instanceof LuaString && r[a] instanceof LuaTable table && table.isPlain()) {
              table.put(key, value);
            } else {
              operators.store(r[a], key, value);
            }
          }
          case Opcode.NEW_TABLE -> r[a] = new LuaTable(memory, Instruction.decodeSize(i >>> 23),
              Instruction.decodeSize(i >>> 14 & 0x1ff));
          case Opcode.SELF -> {
            Object self = r[i >>> 23];
            r[a + 1] = self;
            r[a] = field(self, operand(r, k, i >>> 14 & 0x1ff));
          }
          case Opcode.ADD -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            r[a] = b instanceof Double x && c instanceof Double y
                ? (Object) (x + y)
                : operators.arithmetic(Opcode.ADD, b, c);
          }
          case Opcode.SUBTRACT -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            r[a] = b instanceof Double x && c instanceof Double y
                ? (Object) (x - y)
                : operators.arithmetic(Opcode.SUBTRACT, b, c);
          }
          case Opcode.MULTIPLY, Opcode.DIVIDE, Opcode.MODULO, Opcode.POWER -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            r[a] = b instanceof Double x && c instanceof Double y
                ? (Object) Arithmetic.apply(i & 0x3f, x, y)
                : operators.arithmetic(i & 0x3f, b, c);
          }
          case Opcode.NEGATE -> r[a] = operators.arithmetic(Opcode.NEGATE, r[i >>> 23], r[i >>> 23]);
          case Opcode.NOT -> r[a] = !Operators.isTrue(r[i >>> 23]);
          case Opcode.LENGTH -> r[a] = operators.length(r[i >>> 23]);
          case Opcode.CONCAT -> r[a] = operators.concat(r, i >>> 23, i >>> 14 & 0x1ff);
          case Opcode.JUMP -> at = jump(at, i);
          case Opcode.EQUAL -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            at = operators.isEqual(b, c) == (a != 0) ? jump(at + 1, code[at]) : at + 1;
          }
          case Opcode.LESS -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            at = operators.isLess(b, c) == (a != 0) ? jump(at + 1, code[at]) : at + 1;
          }
          case Opcode.LESS_OR_EQUAL -> {
            Object b = operand(r, k, i >>> 23);
            Object c = operand(r, k, i >>> 14 & 0x1ff);
            at = operators.isLessOrEqual(b, c) == (a != 0) ? jump(at + 1, code[at]) : at + 1;
          }
          case Opcode.TEST -> at = Operators.isTrue(r[a]) == ((i >>> 14 & 0x1ff) != 0)
              ? jump(at + 1, code[at])
              : at + 1;
          case Opcode.TEST_SET -> {
            Object value = r[i >>> 23];
            if (Operators.isTrue(value) == ((i >>> 14 & 0x1ff) != 0)) {
              r[a] = value;
              at = jump(at + 1, code[at]);
            } else {
              at++;
            }
          }
          case Opcode.CALL, Opcode.TAIL_CALL -> {
            var called = startCall(call, i, a);
            if (machine.hasPaused()) {
              return null;
            }
            isSameCall = called == call;
            call = called;
          }
          case Opcode.RETURN -> {
            Object result = i >>> 23 == 2 ? r[a] : results(call, a, (i >>> 23) - 1);
            if (call.hasUpvalues()) {
              call.close(0);
            }
            machine.leave(call);
            if (call.isEntry) {
              return result;
            }
            call = call.caller;
            call.deliver(result);
            isSameCall = false;
          }
          case Opcode.FOR_LOOP -> {
            double step = (Double) r[a + 2];
            double index = (Double) r[a] + step;
            double limit = (Double) r[a + 1];
            if (step > 0 ? index <= limit : limit <= index) {
              Double boxed = index;
              r[a] = boxed;
              r[a + 3] = boxed;
              at = jump(at, i);
            }
          }
          case Opcode.FOR_PREPARE -> {
            prepareLoop(r, a);
            at = jump(at, i);
          }
          case Opcode.FOR_EACH -> {
            iterate(call, a, i >>> 14 & 0x1ff);
            if (r[a + 3] != null) {
              r[a + 2] = r[a + 3];
              at = jump(at + 1, code[at]);
            } else {
              at++;
            }
          }
          case Opcode.SET_LIST -> {
            int batch = i >>> 14 & 0x1ff;
            storeList(call, a, i >>> 23, batch == 0 ? code[at++] : batch);
          }
          case Opcode.CLOSE -> call.close(a);
          case Opcode.CLOSURE -> at = makeClosure(call, a, prototype.function(i >>> 14), at);
          default -> call.deliver(call.further, a, (i >>> 23) - 1);
        }
      }
    }
  }

  private static Object operand(Object[] r, Object[] k, int index) {
    return (index & Instruction.CONSTANT) != 0 ? k[index & 0xff] : r[index];
  }

  private int jump(int at, int instruction) {
    int offset = Instruction.sbx(instruction);
    if (offset < 0) {
      machine.spend(1);
    }
    return at + offset;
  }

  private Object field(Object container, Object key) {
    if (container instanceof LuaTable table) {
      Object value = table.get(key);
      if (value != null || table.metatable() == null) {
        return value;
      }
    }
    return operators.index(container, key);
  }

  /** The call that continues: the new one, or {@code call} itself if a library function has answered. */
  private Frame startCall(Frame call, int instruction, int a) {
    Object function = call.registers[a];
    Object[] values = call.registers;
    int from = a + 1;
    int count = (instruction >>> 23) - 1;
    if (count < 0) {
      values = call.valuesFrom(from);
      from = 0;
      count = values.length;
    }
    if (!(function instanceof LuaFunction)) {
      Object handler = machine.callHandler(function, a);
      values = Machine.withFirst(function, values, from, count);
      from = 0;
      count++;
      function = handler;
    }
    if (function instanceof Closure closure) {
      return Instruction.opcode(instruction) == Opcode.TAIL_CALL
          ? machine.replace(call, closure, values, from, count)
          : machine.enter(closure, call, values, from, count);
    }
    Object result = machine.invoke((NativeFunction) function, call, values, from, count);
    if (!machine.hasPaused()) {
      call.deliver(result);
    }
    return call;
  }

  /** @param count -1 if it is open */
  private Object results(Frame call, int from, int count) {
    if (count < 0) {
      machine.spendOnValues(call.open.length);
      return call.valuesFrom(from);
    }
    if (count == 0) {
      return Frame.NOTHING;
    }
    return Arrays.copyOfRange(call.registers, from, from + count);
  }

  private void prepareLoop(Object[] r, int a) {
    for (int x = a; x < a + 3; x++) {
      machine.spendOnOperand(r[x]);
    }
    var start = Operators.toNumber(r[a]);
    if (start == null) {
      throw machine.faults().of("'for' initial value must be a number");
    }
    var limit = Operators.toNumber(r[a + 1]);
    if (limit == null) {
      throw machine.faults().of("'for' limit must be a number");
    }
    var step = Operators.toNumber(r[a + 2]);
    if (step == null) {
      throw machine.faults().of("'for' step must be a number");
    }
    r[a] = start - step;
    r[a + 1] = limit;
    r[a + 2] = step;
  }

  private void iterate(Frame call, int a, int wanted) {
    Object[] r = call.registers;
    if (wanted == 2 && r[a + 1] instanceof LuaTable table) {
      if (r[a] == nextIndex && r[a + 2] instanceof Double index) {
        Object value = table.get((int) (index + 1));
        r[a + 3] = value == null ? null : (Object) (index + 1);
        r[a + 4] = value;
        return;
      }
      int position = r[a] == next ? table.position(r[a + 2]) : -2;
      if (position == -1) {
        machine.spendOnOperand(table);
      }
      if (position >= -1) {
        position = table.next(position);
        r[a + 3] = position < 0 ? null : table.keyAt(position);
        r[a + 4] = position < 0 ? null : table.valueAt(position);
        return;
      }
    }
    Object result = machine.call(r[a], r[a + 1], r[a + 2]);
    call.deliver(result instanceof Object[] all ? all : new Object[] {result}, a + 3, wanted);
  }

  private void storeList(Frame call, int a, int stored, int batch) {
    var table = (LuaTable) call.registers[a];
    int first = (batch - 1) * ITEMS_IN_BATCH;
    Object[] values = call.registers;
    int from = a + 1;
    int count = stored;
    if (stored == 0) {
      values = call.valuesFrom(from);
      from = 0;
      count = values.length;
    }
    table.reserve(first + count);
    for (int x = count; x > 0; x--) {
      table.put(first + x, values[from + x - 1]);
    }
  }

  /** Returns the place after the instructions that name the upvalues. */
  private int makeClosure(Frame call, int a, Prototype prototype, int at) {
    var closure = new Closure(prototype, memory);
    int[] code = call.prototype.code();
    for (int x = 0; x < closure.upvalues.length; x++) {
      int source = code[at + x];
      closure.upvalues[x] = Instruction.opcode(source) == Opcode.MOVE
          ? call.share(Instruction.b(source))
          : call.closure.upvalues[Instruction.b(source)];
    }
    call.registers[a] = closure;
    return at + closure.upvalues.length;
  }
}
