package dev.torc.script.code;

import dev.torc.script.code.Operand.Kind;
import dev.torc.script.value.LuaString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The function that is being read: its instructions, constants, variables and registers. Local variables have the first
 * registers, and the values of an expression those above. Jumps to a place that is not yet known form a chain: each one
 * holds the place of the one before.
 */
final class FunctionBuilder {
  static final int NO_JUMP = -1;

  private static final int MAX_VARIABLES = 200;
  private static final int MAX_UPVALUES = 60;
  private static final int MAX_REGISTERS = 250;
  private static final int INSTRUCTION_BYTES = 24;
  /** A constant or a variable. */
  private static final int ENTRY_BYTES = 100;
  private static final int FUNCTION_BYTES = 500;
  private static final Object NIL = new Object();

  /** A part of the text with variables of its own. */
  static final class Scope {
    private final Scope outer;
    private final boolean isLoop;
    private final int variables;
    private boolean hasUpvalues;
    private int breaks = NO_JUMP;

    private Scope(Scope outer, boolean isLoop, int variables) {
      this.outer = outer;
      this.isLoop = isLoop;
      this.variables = variables;
    }

    boolean hasUpvalues() {
      return hasUpvalues;
    }
  }

  /** A variable of the function around, seen from this function. */
  private record Upvalue(String name, Kind kind, int info) {}

  final FunctionBuilder outer;
  final Lexer lexer;
  final int firstLine;
  final List<Prototype> functions = new ArrayList<>();
  int parameters;
  boolean isVararg;
  boolean needsArgumentTable;
  int registers = 2;
  /** The first register above all values. */
  int free;
  int size;

  private int[] code = new int[16];
  private int[] lines = new int[16];
  private final List<Object> constants = new ArrayList<>();
  private final Map<Object, Integer> constantIndexes = new LinkedHashMap<>();
  /** Apart from the numbers, because a map searches colliding keys of different classes one by one. */
  private final Map<Object, Integer> stringIndexes = new LinkedHashMap<>();
  /** In {@link #main}: how many variables of each name exist in all open functions. Other names are global. */
  private final Map<String, Integer> activeNames = new LinkedHashMap<>();
  private final List<LocalVariable> variables = new ArrayList<>();
  /** The local variables that exist here, as indexes of {@link #variables}. The place in the list is the register. */
  private final List<Integer> active = new ArrayList<>();
  private final List<Integer> declared = new ArrayList<>();
  private final List<Upvalue> upvalues = new ArrayList<>();
  private Scope scope;
  /** The chain of jumps to the next instruction. */
  private int jumpsToHere = NO_JUMP;
  private int lastTarget = -1;
  /** The outermost function, which counts the memory of all. */
  private final FunctionBuilder main;
  private final CodeLimit limit;
  long bytes;

  FunctionBuilder(FunctionBuilder outer, Lexer lexer, int firstLine, CodeLimit limit) {
    this.limit = limit;
    this.outer = outer;
    this.lexer = lexer;
    this.firstLine = firstLine;
    this.main = outer == null ? this : outer.main;
  }

  private void charge(int more) {
    main.bytes += more;
    if (!limit.allows(main.bytes)) {
      throw new SyntaxError(lexer.error(limit.error(), 0).getMessage(), true);
    }
  }

  Prototype build() {
    endVariables(0);
    emit(Opcode.RETURN, 0, 1, 0);
    return new Prototype(this);
  }

  LuaString source() {
    return lexer.source();
  }

  int[] code() {
    return Arrays.copyOf(code, size);
  }

  int[] lines() {
    return Arrays.copyOf(lines, size);
  }

  Object[] constants() {
    return constants.toArray();
  }

  List<LocalVariable> variables() {
    return variables;
  }

  List<String> upvalueNames() {
    return upvalues.stream().map(Upvalue::name).toList();
  }

  // ---- instructions

  int emit(int opcode, int a, int b, int c) {
    return emit(Instruction.of(opcode, a, b, c));
  }

  int emitBx(int opcode, int a, int bx) {
    return emit(Instruction.withBx(opcode, a, bx));
  }

  int emit(int instruction) {
    charge(INSTRUCTION_BYTES);
    int arriving = jumpsToHere;
    jumpsToHere = NO_JUMP;
    patch(arriving, size, Instruction.NO_REGISTER, size);
    if (size == code.length) {
      code = Arrays.copyOf(code, size * 2);
      lines = Arrays.copyOf(lines, size * 2);
    }
    code[size] = instruction;
    lines[size] = lexer.lastLine();
    return size++;
  }

  int instruction(int at) {
    return code[at];
  }

  void replace(int at, int instruction) {
    code[at] = instruction;
  }

  void removeLast() {
    size--;
  }

  /** The last instruction belongs to another line than the last token. */
  void fixLine(int line) {
    lines[size - 1] = line;
  }

  void emitNil(int from, int count) {
    if (size > lastTarget) {
      if (size == 0) {
        if (from >= active.size()) {
          return; // The registers are still clean.
        }
      } else {
        int last = code[size - 1];
        int to = Instruction.b(last);
        if (Instruction.opcode(last) == Opcode.LOAD_NIL && Instruction.a(last) <= from && from <= to + 1) {
          code[size - 1] = Instruction.setB(last, Math.max(to, from + count - 1));
          return;
        }
      }
    }
    emit(Opcode.LOAD_NIL, from, from + count - 1, 0);
  }

  /** @param stored the number of values in the registers above the table, or -1 if it is open */
  void emitList(int table, int total, int stored) {
    int batch = (total - 1) / Parser.ITEMS_IN_BATCH + 1;
    int count = stored < 0 ? 0 : stored;
    if (batch <= Instruction.MAX_C) {
      emit(Opcode.SET_LIST, table, count, batch);
    } else {
      emit(Opcode.SET_LIST, table, count, 0);
      emit(batch);
    }
    free = table + 1;
  }

  // ---- constants

  int constant(Object value) {
    Object key = value == null ? NIL : value instanceof Double number && number == 0 ? (Object) 0.0 : value;
    var indexes = value instanceof LuaString ? stringIndexes : constantIndexes;
    var known = indexes.get(key);
    if (known != null) {
      return known;
    }
    if (constants.size() > Instruction.MAX_BX) {
      throw lexer.error("constant table overflow");
    }
    charge(ENTRY_BYTES + (value instanceof LuaString it ? it.size() : 0));
    constants.add(value);
    indexes.put(key, constants.size() - 1);
    return constants.size() - 1;
  }

  int constantCount() {
    return constants.size();
  }

  // ---- jumps

  int jump() {
    int arriving = jumpsToHere;
    jumpsToHere = NO_JUMP;
    int jump = emitOpenJump(Opcode.JUMP, 0);
    return join(jump, arriving);
  }

  int emitOpenJump(int opcode, int a) {
    return emit(Instruction.setSbx(Instruction.of(opcode, a, 0, 0), NO_JUMP));
  }

  /** A place that jumps can lead to. */
  int label() {
    lastTarget = size;
    return size;
  }

  private int before(int jump) {
    int offset = Instruction.sbx(code[jump]);
    return offset == NO_JUMP ? NO_JUMP : jump + 1 + offset;
  }

  private void setTarget(int jump, int target) {
    int offset = target - (jump + 1);
    if (Math.abs(offset) > Instruction.MAX_SBX) {
      throw lexer.error("control structure too long");
    }
    code[jump] = Instruction.setSbx(code[jump], offset);
  }

  /** Both chains as one. If {@code second} is shorter, it comes first. So a long chain grows in linear time. */
  int join(int first, int second) {
    if (second == NO_JUMP) {
      return first;
    }
    if (first == NO_JUMP) {
      return second;
    }
    int last = first;
    int lastOfSecond = second;
    while (before(last) != NO_JUMP) {
      if (before(lastOfSecond) == NO_JUMP) {
        setTarget(lastOfSecond, first);
        return second;
      }
      last = before(last);
      lastOfSecond = before(lastOfSecond);
    }
    setTarget(last, second);
    return first;
  }

  void patchToHere(int chain) {
    label();
    jumpsToHere = join(jumpsToHere, chain);
  }

  void patchTo(int chain, int target) {
    if (target == size) {
      patchToHere(chain);
    } else {
      patch(chain, target, Instruction.NO_REGISTER, target);
    }
  }

  /**
   * Sets the targets of a chain.
   *
   * @param withValue the target of jumps that leave their value in {@code register}
   * @param without the target of all others
   */
  void patch(int chain, int withValue, int register, int without) {
    int jump = chain;
    while (jump != NO_JUMP) {
      int next = before(jump);
      setTarget(jump, patchTest(jump, register) ? withValue : without);
      jump = next;
    }
  }

  /** The test that decides about the jump, or the jump itself. */
  int testOf(int jump) {
    return jump >= 1 && Opcode.isTest(Instruction.opcode(code[jump - 1])) ? jump - 1 : jump;
  }

  /** Whether a jump of the chain does not leave its value in a register. */
  boolean needsValue(int chain) {
    for (int jump = chain; jump != NO_JUMP; jump = before(jump)) {
      if (Instruction.opcode(code[testOf(jump)]) != Opcode.TEST_SET) {
        return true;
      }
    }
    return false;
  }

  void dropValues(int chain) {
    for (int jump = chain; jump != NO_JUMP; jump = before(jump)) {
      patchTest(jump, Instruction.NO_REGISTER);
    }
  }

  private boolean patchTest(int jump, int register) {
    int at = testOf(jump);
    int test = code[at];
    if (Instruction.opcode(test) != Opcode.TEST_SET) {
      return false;
    }
    code[at] = register != Instruction.NO_REGISTER && register != Instruction.b(test)
        ? Instruction.setA(test, register)
        : Instruction.of(Opcode.TEST, Instruction.b(test), 0, Instruction.c(test));
    return true;
  }

  // ---- registers

  void checkRegisters(int more) {
    int needed = free + more;
    if (needed > registers) {
      if (needed >= MAX_REGISTERS) {
        throw lexer.error("function or expression too complex");
      }
      registers = needed;
    }
  }

  int reserve(int count) {
    checkRegisters(count);
    free += count;
    return free - count;
  }

  /** Frees a register or a constant, unless it belongs to a variable. */
  void release(int register) {
    if ((register & Instruction.CONSTANT) == 0 && register >= active.size()) {
      free--;
    }
  }

  boolean isVariable(int register) {
    return register < active.size();
  }

  // ---- variables and scopes

  int variableCount() {
    return active.size();
  }

  /** A variable that exists after {@link #beginVariables}. */
  void declare(String name) {
    checkLimit(active.size() + declared.size() + 1, MAX_VARIABLES, "local variables");
    charge(ENTRY_BYTES + name.length());
    variables.add(new LocalVariable(name, 0, 0));
    declared.add(variables.size() - 1);
  }

  /** The first {@code count} declared variables exist from here on. */
  void beginVariables(int count) {
    for (int i = 0; i < count; i++) {
      int index = declared.removeFirst();
      active.add(index);
      main.activeNames.merge(variables.get(index).name(), 1, Integer::sum);
      variables.set(index, new LocalVariable(variables.get(index).name(), size, 0));
    }
  }

  /** Errors name the last variable from here on only. */
  void hideLastVariableUntilHere() {
    int index = active.getLast();
    variables.set(index, new LocalVariable(variables.get(index).name(), size, 0));
  }

  private void endVariables(int remaining) {
    while (active.size() > remaining) {
      int index = active.removeLast();
      var variable = variables.get(index);
      main.activeNames.computeIfPresent(variable.name(), (name, count) -> count == 1 ? null : count - 1);
      variables.set(index, new LocalVariable(variable.name(), variable.start(), size));
    }
  }

  void checkLimit(int value, int limit, String what) {
    if (value > limit) {
      var function = firstLine == 0 ? "main function" : "function at line " + firstLine;
      throw lexer.error(function + " has more than " + limit + " " + what, 0);
    }
  }

  Operand variable(LuaString name) {
    var operand = Operand.nothing();
    var text = name.text();
    if (!main.activeNames.containsKey(text) || !find(text, operand, true)) {
      operand.become(Kind.GLOBAL, constant(name));
    }
    return operand;
  }

  private boolean find(String name, Operand operand, boolean isOwn) {
    for (int register = active.size() - 1; register >= 0; register--) {
      if (variables.get(active.get(register)).name().equals(name)) {
        operand.become(Kind.LOCAL, register);
        if (!isOwn) {
          markUpvalue(register);
        }
        return true;
      }
    }
    // The outer functions do not change while this one is read. So each name is searched there only once.
    for (int i = 0; i < upvalues.size(); i++) {
      if (upvalues.get(i).name.equals(name)) {
        operand.become(Kind.UPVALUE, i);
        return true;
      }
    }
    if (outer == null || !outer.find(name, operand, false)) {
      return false;
    }
    operand.become(Kind.UPVALUE, upvalue(name, operand));
    return true;
  }

  private void markUpvalue(int register) {
    var place = scope;
    while (place != null && place.variables > register) {
      place = place.outer;
    }
    if (place != null) {
      place.hasUpvalues = true;
    }
  }

  private int upvalue(String name, Operand found) {
    checkLimit(upvalues.size() + 1, MAX_UPVALUES, "upvalues");
    charge(ENTRY_BYTES);
    upvalues.add(new Upvalue(name, found.kind, found.info));
    return upvalues.size() - 1;
  }

  /** Makes a closure of an inner function that is complete. */
  Operand closure(FunctionBuilder inner) {
    charge(FUNCTION_BYTES);
    functions.add(inner.build());
    var operand = new Operand(Kind.PENDING, emitBx(Opcode.CLOSURE, 0, functions.size() - 1));
    for (var upvalue : inner.upvalues) {
      emit(upvalue.kind == Kind.LOCAL ? Opcode.MOVE : Opcode.GET_UPVALUE, 0, upvalue.info, 0);
    }
    return operand;
  }

  Scope enter(boolean isLoop) {
    scope = new Scope(scope, isLoop, active.size());
    return scope;
  }

  void leave() {
    var left = scope;
    scope = left.outer;
    endVariables(left.variables);
    if (left.hasUpvalues) {
      emit(Opcode.CLOSE, left.variables, 0, 0);
    }
    free = active.size();
    patchToHere(left.breaks);
  }

  void breakLoop() {
    boolean hasUpvalues = false;
    var loop = scope;
    while (loop != null && !loop.isLoop) {
      hasUpvalues |= loop.hasUpvalues;
      loop = loop.outer;
    }
    if (loop == null) {
      throw lexer.error("no loop to break");
    }
    if (hasUpvalues) {
      emit(Opcode.CLOSE, loop.variables, 0, 0);
    }
    loop.breaks = join(loop.breaks, jump());
  }
}
