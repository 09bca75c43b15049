package dev.torc.script.code;

import dev.torc.script.value.LiveValues;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.Tracked;
import java.util.Arrays;
import java.util.List;

/** The code of a function. It never changes. */
public final class Prototype extends Tracked {
  private static final int OVERHEAD = 500;
  private static final int INSTRUCTION = 8;
  private static final int CONSTANT = 24;
  private static final int NAME = 80;

  private final LuaString source;
  private final long codeBytes;
  private final int[] code;
  private final int[] lines;
  private final Object[] constants;
  private final Prototype[] functions;
  private final List<LocalVariable> variables;
  private final List<String> upvalues;
  private final int registers;
  private final int parameters;
  private final boolean isVararg;
  private final boolean hasArgumentTable;

  Prototype(FunctionBuilder builder) {
    source = builder.source();
    codeBytes = builder.bytes;
    code = builder.code();
    lines = builder.lines();
    constants = builder.constants();
    functions = builder.functions.toArray(Prototype[]::new);
    variables = List.copyOf(builder.variables());
    upvalues = builder.upvalueNames();
    registers = builder.registers;
    parameters = builder.parameters;
    isVararg = builder.isVararg;
    hasArgumentTable = builder.needsArgumentTable;
  }

  /** The code belongs to no run from now on: any number of them can use it. */
  public Prototype shared() {
    share();
    Arrays.setAll(constants, i -> constants[i] instanceof LuaString it ? LuaString.constant(it.array()) : constants[i]);
    for (var function : functions) {
      function.shared();
    }
    return this;
  }

  /** The estimated memory of the whole text; 0 for an inner function. */
  public long codeBytes() {
    return codeBytes;
  }

  @Override
  protected long footprint() {
    long bytes = OVERHEAD + (long) code.length * INSTRUCTION + (long) constants.length * CONSTANT;
    for (var variable : variables) {
      bytes += NAME + (long) variable.name().length();
    }
    for (var name : upvalues) {
      bytes += NAME + (long) name.length();
    }
    return bytes;
  }

  @Override
  protected void reach(LiveValues live) {
    live.add(source);
    live.addAll(constants);
    live.addAll(functions);
  }

  public int[] code() {
    return code;
  }

  public Object[] constants() {
    return constants;
  }

  public Prototype function(int index) {
    return functions[index];
  }

  public int registers() {
    return registers;
  }

  public int parameters() {
    return parameters;
  }

  public boolean isVararg() { return isVararg; }

  /** Whether the further arguments are in the variable {@code arg}, as in Lua 5.0. */
  public boolean hasArgumentTable() {
    return hasArgumentTable;
  }

  public int upvalueCount() {
    return upvalues.size();
  }

  String upvalue(int index) {
    return upvalues.get(index);
  }

  /** The line of an instruction. */
  public int line(int at) {
    return lines[at];
  }

  /** With a mark in front: {@code @user_script}, or {@code =(load)}, or the text itself. */
  public String source() {
    return source.text();
  }

  /** The source and line of an instruction, as errors name them: {@code user_script:3}. */
  public String position(int at) {
    return SourceName.of(source()) + ":" + line(at);
  }

  /** The name of the local variable in a register, or null. */
  String variable(int register, int at) {
    int left = register;
    for (var variable : variables) {
      if (variable.start() > at) {
        return null;
      }
      if (at < variable.end() && left-- == 0) {
        return variable.name();
      }
    }
    return null;
  }
}
