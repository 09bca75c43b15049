package dev.torc.script.library;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.host.ScriptHost;
import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.Machine;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.Memory;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** All that a script finds when it starts. */
public final class Libraries {
  private static final LuaString ALL = LuaString.constant("_G");
  private static final LuaString KEYS = LuaString.constant("KEYS");
  private static final LuaString ARGUMENTS = LuaString.constant("ARGV");

  private static final LuaTable STRING_FUNCTIONS = StringLibrary.table();
  private static final LuaTable OF_STRINGS = new LibraryTable("string.metatable", 1).set("__index", STRING_FUNCTIONS)
      .build();
  private static final List<LuaTable> GLOBALS = forEachVersion(version -> globals(version, true));
  /** For functions, which get their keys and arguments as parameters. */
  private static final List<LuaTable> GLOBALS_OF_FUNCTIONS = forEachVersion(version -> globals(version, false));
  /** For the code that registers functions. */
  private static final List<LuaTable> GLOBALS_OF_LOADING = forEachVersion(
      version -> protect(new LibraryTable("_G", 0).set("redis", protect(RedisLibrary.loading(version)))));

  private Libraries() {}

  private static List<LuaTable> forEachVersion(Function<RedisVersion, LuaTable> globals) {
    return Stream.of(RedisVersion.values()).map(globals).toList();
  }

  private static LuaTable chosen(List<LuaTable> globals, Machine machine) {
    return globals.get(machine.host().version().ordinal());
  }

  /** @param hasKeys whether there are KEYS and ARGV */
  private static LuaTable globals(RedisVersion version, boolean hasKeys) {
    var globals = new LibraryTable("_G", 2);
    globals.set("_G", false);
    BaseLibrary.addTo(globals);
    globals.set("coroutine", CoroutineLibrary.table())
        .set("table", TableLibrary.table())
        .set("string", STRING_FUNCTIONS)
        .set("math", MathLibrary.table())
        .set("os", new LibraryTable("os", 1).add("clock", Libraries::clock).build())
        .set("cjson", JsonLibrary.table())
        .set("struct", StructLibrary.table())
        .set("cmsgpack", MessagePackLibrary.table())
        .set("bit", BitLibrary.table())
        .set("redis", RedisLibrary.table(version));
    if (hasKeys) {
      globals.set("KEYS", false).set("ARGV", false);
    }
    return protect(globals);
  }

  /** In seconds, with the resolution of C's {@code clock}. */
  private static Object clock(Arguments in) {
    return Math.floorDiv(in.machine().host().nanos(), 1_000) / 1e6;
  }

  /** A table whose missing fields are errors. */
  private static LuaTable protect(LibraryTable filled) {
    var table = filled.build();
    table.setMetatable(new LibraryTable("_G.metatable", 1).add("__index", Libraries::refuseUnknown).build());
    return table;
  }

  private static Object refuseUnknown(Arguments in) {
    if (in.size() != 2) {
      throw in.error("Wrong number of arguments to luaProtectedTableError");
    }
    var name = in.machine().operators().toText(in.at(2));
    if (name == null) {
      throw in.error("Second argument to luaProtectedTableError must be a string or number");
    }
    in.memory().checkMessage(name.size());
    throw in.error("Script attempted to access nonexistent global variable '" + name.cText() + "'");
  }

  /** A machine that is ready to run a script. */
  public static Machine machine(ScriptHost host, long memoryBytes, long seed, List<Bytes> keys, List<Bytes> arguments) {
    var machine = machine(host, memoryBytes, seed);
    var globals = chosen(GLOBALS, machine).copy(machine.memory());
    globals.put(ALL, globals);
    globals.put(KEYS, list(keys, machine.memory()));
    globals.put(ARGUMENTS, list(arguments, machine.memory()));
    machine.setGlobals(globals.makeReadOnly());
    return machine;
  }

  private static Machine machine(ScriptHost host, long memoryBytes, long seed) {
    return new Machine(host, new RunState(seed), memoryBytes, OF_STRINGS, BaseLibrary.NEXT, BaseLibrary.NEXT_INDEX);
  }

  /** A machine for code that only registers functions. */
  public static Machine loader(ScriptHost host, long memoryBytes, long seed) {
    var machine = machine(host, memoryBytes, seed);
    machine.setGlobals(chosen(GLOBALS_OF_LOADING, machine));
    return machine;
  }

  /** Returns the functions that were registered. From now on they can use everything but that. */
  public static List<Registration> endLoading(Machine machine) {
    var globals = chosen(GLOBALS_OF_FUNCTIONS, machine).copy(machine.memory());
    globals.put(ALL, globals);
    machine.setGlobals(globals.makeReadOnly());
    var session = (RunState) machine.state();
    session.isLoaded = true;
    return session.functions;
  }

  public static LuaTable list(List<Bytes> items, Memory memory) {
    var table = new LuaTable(memory, items.size(), 0);
    for (int i = 0; i < items.size(); i++) {
      table.put(i + 1, LuaString.of(items.get(i).array(), memory));
    }
    return table;
  }

  /** The reply for a value that a script has returned. */
  public static RespValue reply(Object value, Machine machine) {
    return Replies.fromLua(value, ((RunState) machine.state()).replies, machine.memory());
  }

  /** The text of an error that a script has not caught, without the place where it was raised. */
  public static String message(LuaError error, Machine machine) {
    Object value = error.value();
    if (value instanceof LuaTable) {
      var text = machine.operators().toText(errorField(value, machine));
      return text == null ? "ERR unknown error" : Replies.errorLine(text, machine.memory());
    }
    var text = machine.operators().toText(value);
    return "ERR "
        + (text != null ? Replies.errorLine(text, machine.memory()) : String.valueOf(value == null ? "nil" : value));
  }

  private static Object errorField(Object table, Machine machine) {
    try {
      return machine.operators().index(table, BaseLibrary.ERROR_FIELD);
    } catch (LuaError failed) {
      return null; // The metatable of the error raises another one.
    }
  }
}
