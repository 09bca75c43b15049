package dev.torc.script.library;

import static dev.torc.script.library.RedisLibrary.raised;

import dev.torc.protocol.Bytes;
import dev.torc.script.host.ScriptFlag;
import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A function that a library has registered with {@code redis.register_function}. */
public record Registration(String name, Optional<Bytes> description, Set<ScriptFlag> flags, LuaFunction body) {
  /** Redis says this of the names of functions, too. */
  public static final String WRONG_NAME = "Library names can only contain letters, numbers, or underscores(_) and must "
      + "be at least one character long";

  public static boolean isName(String name) {
    return !name.isEmpty()
        && name.chars().allMatch(c -> c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_');
  }

  /** The body of {@code redis.register_function}. */
  static Object register(Arguments in) {
    if (RunState.of(in).isLoaded) {
      throw raised(in, "redis.register_function can only be called on FUNCTION LOAD command");
    }
    if (in.size() < 1 || in.size() > 2) {
      throw raised(in, "wrong number of arguments to redis.register_function");
    }
    var made = in.size() == 1 ? named(in) : placed(in);
    if (!isName(made.name)) {
      throw raised(in, WRONG_NAME);
    }
    var all = RunState.of(in).functions;
    in.machine().spendOnBytes((long) all.size() * made.name.length());
    if (all.stream().anyMatch(other -> other.name.equals(made.name))) {
      throw raised(in, "Function already exists in the library");
    }
    all.add(made);
    return Arguments.results();
  }

  private static Registration placed(Arguments in) {
    var name = text(in, in.at(1), "first argument to redis.register_function must be a string");
    if (!(in.at(2) instanceof LuaFunction body)) {
      throw raised(in, "second argument to redis.register_function must be a function");
    }
    return new Registration(name.text(), Optional.empty(), EnumSet.noneOf(ScriptFlag.class), body);
  }

  private static Registration named(Arguments in) {
    if (!(in.at(1) instanceof LuaTable table)) {
      throw raised(in, "calling redis.register_function with a single argument is only applicable to Lua table "
          + "(representing named arguments).");
    }
    LuaString name = null;
    Optional<Bytes> description = Optional.empty();
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    LuaFunction body = null;
    for (int at = table.next(-1); at >= 0; at = table.next(at)) {
      Object value = table.valueAt(at);
      var key = text(in, table.keyAt(at), "named argument key given to redis.register_function is not a string");
      switch (key.text().toLowerCase(Locale.ROOT)) {
        case "function_name" ->
          name = text(in, value, "function_name argument given to redis.register_function must be a string");
        case "description" -> description = Optional.of(
            text(in, value, "description argument given to redis.register_function must be a string").toBytes());
        case "callback" -> {
          if (!(value instanceof LuaFunction function)) {
            throw raised(in, "callback argument given to redis.register_function must be a function");
          }
          body = function;
        }
        case "flags" -> flags = flags(in, value);
        default -> throw raised(in, "unknown argument given to redis.register_function");
      }
    }
    if (name == null) {
      throw raised(in, "redis.register_function must get a function name argument");
    }
    if (body == null) {
      throw raised(in, "redis.register_function must get a callback argument");
    }
    return new Registration(name.text(), description, flags, body);
  }

  private static Set<ScriptFlag> flags(Arguments in, Object value) {
    if (!(value instanceof LuaTable words)) {
      throw raised(in, "flags argument to redis.register_function must be a table representing function flags");
    }
    var flags = EnumSet.noneOf(ScriptFlag.class);
    for (int i = 1; words.get(i) != null; i++) {
      in.machine().spend(1);
      flags.add(ScriptFlag.find(text(in, words.get(i), "unknown flag given").text(), false)
          .orElseThrow(() -> raised(in, "unknown flag given")));
    }
    return flags;
  }

  private static LuaString text(Arguments in, Object value, String otherwise) {
    var text = value instanceof LuaString || value instanceof Double ? in.machine().operators().toText(value) : null;
    if (text == null) {
      throw raised(in, otherwise);
    }
    return text;
  }
}
