package dev.torc.script.machine;

import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import dev.torc.script.host.ScriptHost;
import dev.torc.script.value.LiveValues;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.Memory;
import java.util.ArrayList;
import java.util.List;

/**
 * One run of a script. A call from the script to a function of the script adds a {@link Frame}, and
 * {@link InstructionLoop#execute} continues there. Only library functions, metatables and iterators that call the
 * script need Java's stack. Their number is limited, as in Lua.
 *
 * <p>
 * While Java calls the script, the function and its arguments count as live. Any other value in a variable of Java
 * needs {@link #keep}, even if the variable is not read again.
 */
public final class Machine {
  private static final int STEPS_BETWEEN_CHECKS = 4000;
  private static final int BYTES_PER_STEP = 256;
  private static final int VALUES_PER_STEP = 32;
  /** Most operations read only a part of a large value. So its size counts less than bytes that are surely read. */
  private static final int OPERAND_BYTES_PER_STEP = 4096;
  private static final int MAX_OPERAND_STEPS = STEPS_BETWEEN_CHECKS / 16;
  private static final int MAX_FRAMES = 19_998;
  private static final int MAX_NESTED_CALLS = 200;
  private static final LuaString ARGUMENT_COUNT = LuaString.constant("n");

  private final ScriptHost host;
  private final Memory memory;
  private final Operators operators;
  private final Faults faults = new Faults(this);
  private final InstructionLoop interpreter;
  private final LibraryState state;
  /** The values that Java's stack holds while it calls the script. The script may drop its own references. */
  private final List<Object[]> kept = new ArrayList<>();
  private LuaTable globals;
  private int steps = STEPS_BETWEEN_CHECKS;

  /** The innermost call of a function of the script. */
  private Frame frame;
  /** The library function that runs, or null while the script runs. */
  private Arguments running;
  private int nestedCalls;
  private Coroutine coroutine;
  /** The number of calls that wait for the coroutine. */
  private int levelOfCoroutine;
  /** What {@code coroutine.yield} hands over, until {@link InstructionLoop#execute} has returned. */
  private Object[] yielded;

  /**
   * @param state for the libraries
   * @param memoryBytes the limit of the live values
   * @param ofStrings the metatable of all strings
   * @param next the function behind {@code pairs}, which a loop runs without a call
   * @param nextIndex the function behind {@code ipairs}
   */
  public Machine(ScriptHost host, LibraryState state, long memoryBytes, LuaTable ofStrings, LuaFunction next,
      LuaFunction nextIndex) {
    this.host = host;
    this.state = state;
    this.memory = new Memory(memoryBytes, this::roots, this::spendOnBytes);
    this.operators = new Operators(this, ofStrings);
    this.interpreter = new InstructionLoop(this, next, nextIndex);
  }

  public void setGlobals(LuaTable table) { globals = table; }

  public LuaTable globals() {
    return globals;
  }

  public ScriptHost host() {
    return host;
  }

  public LibraryState state() {
    return state;
  }

  public Memory memory() {
    return memory;
  }

  public Operators operators() {
    return operators;
  }

  private void roots(LiveValues live) {
    steps = 0; // Counting all values may take long.
    state.reach(live);
    live.add(globals);
    live.add(coroutine);
    live.add(frame);
    for (var values : kept) {
      live.addBytes((long) values.length * Integer.BYTES);
      live.addAll(values);
    }
  }

  /** The values count as live until {@link #dropKept}, or until an error ends the library function. */
  public void keep(Object... values) {
    kept.add(values);
  }

  /** Ends the latest {@link #keep}. */
  public void dropKept() {
    kept.removeLast();
  }

  // ---- time

  /** Counts some work. Asks now and then whether the time is over. */
  public void spend(int work) {
    steps -= work;
    if (steps < 0) {
      steps = STEPS_BETWEEN_CHECKS;
      if (host.isOver()) {
        throw new RunStopped(End.TIME, "script ran too long and was stopped");
      }
    }
  }

  /** Counts the work of reading or copying bytes. */
  public void spendOnBytes(long bytes) {
    spend((int) Math.min(bytes / BYTES_PER_STEP, STEPS_BETWEEN_CHECKS));
  }

  /** Counts the work of passing arguments or results. */
  void spendOnValues(int count) {
    spend(1 + count / VALUES_PER_STEP);
  }

  /** Counts an operation that may pass over the whole value. */
  void spendOnOperand(Object value) {
    long bytes = value instanceof LuaString text ? text.size() : value instanceof LuaTable it ? it.footprint() : 0;
    if (bytes >= OPERAND_BYTES_PER_STEP) {
      spend((int) Math.min(bytes / OPERAND_BYTES_PER_STEP, MAX_OPERAND_STEPS));
    }
  }

  // ---- calls

  /** The result of a function, or an {@code Object[]} of results. */
  public Object call(Object function, Object... arguments) {
    if (++nestedCalls >= MAX_NESTED_CALLS) {
      throw faults.of("C stack overflow");
    }
    keep(function);
    keep(arguments);
    var outer = running;
    Object result;
    if (function instanceof Closure closure) {
      running = null;
      memory.pauseBuilding();
      enter(closure, frame, arguments, 0, arguments.length);
      frame.isEntry = true;
      frame.isFromLibrary = outer != null;
      result = interpreter.execute();
      running = outer;
      if (outer != null) {
        memory.beginBuilding();
      }
    } else if (function instanceof NativeFunction library) {
      result = invoke(library, outer == null ? frame : null, arguments, 0, arguments.length);
    } else {
      result = call(callHandler(function, Faults.NO_REGISTER), withFirst(function, arguments, 0, arguments.length));
    }
    dropKept();
    dropKept();
    nestedCalls--;
    return result;
  }

  /** The first result of a function. */
  public Object callForOne(Object function, Object... arguments) {
    return first(call(function, arguments));
  }

  public static Object first(Object result) {
    return result instanceof Object[] all ? all.length == 0 ? null : all[0] : result;
  }

  Object invoke(NativeFunction function, Frame caller, Object[] values, int from, int count) {
    var outer = running;
    long outerBuilding = memory.beginBuilding();
    running = new Arguments(this, caller, values, from, count);
    spendOnValues(count);
    for (int i = 0; i < count; i++) {
      spendOnOperand(values[from + i]);
    }
    Object result = function.body.apply(running);
    spendOnOperand(first(result));
    running = outer;
    memory.endBuilding(outerBuilding);
    return result;
  }

  /** What a call of a value that is no function runs. */
  Object callHandler(Object value, int register) {
    Object handler = operators.handler(value, Event.CALL);
    if (handler instanceof LuaFunction) {
      return handler;
    }
    throw faults.ofType("call", value, register);
  }

  public static Object[] withFirst(Object first, Object[] values, int from, int count) {
    var all = new Object[count + 1];
    all[0] = first;
    System.arraycopy(values, from, all, 1, count);
    return all;
  }

  Frame enter(Closure closure, Frame caller, Object[] values, int from, int count) {
    spendOnValues(count);
    var prototype = closure.prototype;
    var registers = new Object[prototype.registers()];
    int parameters = prototype.parameters();
    System.arraycopy(values, from, registers, 0, Math.min(count, parameters));
    var further = Frame.NOTHING;
    if (prototype.isVararg() && count > parameters) {
      memory.charge((long) (count - parameters) * Frame.REGISTER);
      further = new Object[count - parameters];
      System.arraycopy(values, from + parameters, further, 0, further.length);
    }
    int level = 1 + (caller == null ? levelOfCoroutine : caller.level);
    if (level > MAX_FRAMES) {
      throw faults.of("stack overflow");
    }
    var entered = new Frame(closure, registers, further, caller, level);
    if (frame != null) {
      frame.charge(memory);
    }
    entered.charge(memory);
    if (prototype.hasArgumentTable()) {
      registers[parameters] = argumentTable(further);
    }
    frame = entered;
    return entered;
  }

  void leave(Frame left) {
    frame = left.caller;
    left.release(memory);
  }

  private LuaTable argumentTable(Object[] further) {
    var table = new LuaTable(memory, further.length, 1);
    for (int i = 0; i < further.length; i++) {
      table.put(i + 1, further[i]);
    }
    table.put(ARGUMENT_COUNT, (double) further.length);
    return table;
  }

  /** The same place in the chain of calls, for another function. */
  Frame replace(Frame replaced, Closure closure, Object[] values, int from, int count) {
    if (replaced.hasUpvalues()) {
      replaced.close(0);
    }
    var entered = enter(closure, replaced.caller, values, from, count);
    replaced.release(memory);
    entered.isEntry = replaced.isEntry;
    entered.isFromLibrary = replaced.isFromLibrary;
    entered.lostCalls = replaced.lostCalls + 1;
    return entered;
  }

  // ---- protected calls

  /** The state to which the machine returns after an error. */
  private record Mark(Frame frame, Arguments running, int nestedCalls, long held, int keptCount) {}

  private Mark mark() {
    return new Mark(frame, running, nestedCalls, memory.held(), kept.size());
  }

  /** After an error: closures keep only their own variables of the calls that it has ended. */
  private void closeCallsAfter(Mark mark) {
    for (var call = frame; call != null && call != mark.frame; call = call.caller) {
      call.close(0);
    }
  }

  private void returnTo(Mark mark) {
    frame = mark.frame;
    running = mark.running;
    nestedCalls = mark.nestedCalls;
    kept.subList(mark.keptCount, kept.size()).clear();
    memory.releaseDownTo(mark.held);
    memory.beginBuilding();
  }

  /**
   * Calls a function, and catches its error. The script can continue after it.
   *
   * @throws LuaError the error; the machine is as before the call
   */
  public Object callProtected(Object function, Object... arguments) {
    memory.charge((long) arguments.length * Integer.BYTES);
    var mark = mark();
    try {
      return call(function, arguments);
    } catch (LuaError error) {
      closeCallsAfter(mark);
      returnTo(mark);
      throw error;
    }
  }

  // ---- coroutines

  public Coroutine newCoroutine(Closure function) {
    return new Coroutine(function, memory);
  }

  /** The coroutine that runs, or null. */
  public Coroutine coroutine() {
    return coroutine;
  }

  /**
   * Runs a suspended coroutine until it pauses or ends.
   *
   * @throws LuaError the error that ended the coroutine
   */
  public Object resume(Coroutine resumed, Object[] values) {
    if (nestedCalls >= MAX_NESTED_CALLS) {
      throw faults.withoutPosition("C stack overflow");
    }
    memory.charge((long) values.length * Integer.BYTES);
    var mark = mark();
    keep(values);
    int outerLevel = levelOfCoroutine;
    levelOfCoroutine = frame.level;
    if (coroutine != null) {
      coroutine.state = Coroutine.State.NORMAL;
    }
    resumed.waiting = coroutine;
    resumed.waitingFrame = frame;
    resumed.state = Coroutine.State.RUNNING;
    resumed.depth = ++nestedCalls;
    coroutine = resumed;
    running = null;
    memory.pauseBuilding();
    try {
      switchTo(resumed, values);
      Object result = interpreter.execute();
      resumed.state = Coroutine.State.DEAD;
      resumed.frame = null;
      if (yielded != null) {
        resumed.state = Coroutine.State.SUSPENDED;
        resumed.frame = frame;
        result = yielded;
        yielded = null;
      }
      return result;
    } catch (LuaError error) {
      closeCallsAfter(mark);
      resumed.state = Coroutine.State.DEAD;
      resumed.frame = null;
      throw error;
    } finally {
      coroutine = resumed.waiting;
      resumed.waiting = null;
      resumed.waitingFrame = null;
      levelOfCoroutine = outerLevel;
      if (coroutine != null) {
        coroutine.state = Coroutine.State.RUNNING;
      }
      returnTo(mark);
    }
  }

  private void switchTo(Coroutine resumed, Object[] values) {
    if (resumed.frame == null) {
      enter(resumed.function, null, values, 0, values.length);
      frame.isEntry = true;
      return;
    }
    frame = resumed.frame;
    resumed.frame = null;
    frame.deliver(values);
  }

  /** Pauses the coroutine after the library function that runs has returned. */
  public void pause(Object[] values) {
    if (coroutine == null || nestedCalls != coroutine.depth || running.caller() == null) {
      throw faults.of("attempt to yield across metamethod/C-call boundary");
    }
    frame.charge(memory);
    yielded = values;
  }

  /** Whether {@link #pause} ends the execution. */
  boolean hasPaused() {
    return yielded != null;
  }

  // ---- errors

  Faults faults() {
    return faults;
  }

  Frame frame() {
    return frame;
  }

  Arguments running() {
    return running;
  }

  /** The source and the line of an error that nothing has caught. */
  public record SourceLine(String source, int line) {}

  /** Where the last error was raised, if nothing has caught it. Null if no function of the script runs. */
  public SourceLine lineOfError() {
    if (running != null && running.caller() == null) {
      return new SourceLine("=[C]", -1);
    }
    return frame == null ? null : new SourceLine(frame.prototype.source(), frame.prototype.line(frame.at - 1));
  }
}
