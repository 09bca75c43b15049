package dev.torc.script.library;

import dev.torc.script.code.CodeLimit;
import dev.torc.script.code.Parser;
import dev.torc.script.code.SyntaxError;
import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Closure;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.Machine;
import dev.torc.script.machine.NativeFunction;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.Identified;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NullPointer;
import dev.torc.script.value.TextBuilder;
import java.util.List;

/** The global functions, as far as Redis offers them. */
final class BaseLibrary {
  /** The functions behind {@code pairs} and {@code ipairs}. The machine knows them, and runs them without a call. */
  static final NativeFunction NEXT = new NativeFunction("next", BaseLibrary::next);
  static final NativeFunction NEXT_INDEX = new NativeFunction("ipairs.next", BaseLibrary::nextIndex);

  static final LuaString ERROR_FIELD = LuaString.constant("err");
  private static final LuaString PROTECTION = LuaString.constant("__metatable");
  private static final LuaString TEXT = LuaString.constant("__tostring");
  /** The number of values that a library function may have in C. */
  static final int MAX_VALUES = 8000;
  /**
   * The depth of values that a library reads. Each level needs some of Java's stack. If the stack overflows while Java
   * initialises a class, that class stays unusable for the whole node.
   */
  static final int MAX_NESTING = 1000;
  private static final int MAX_HANDLER_ERRORS = 20;
  private static final int COMPILATION_STEPS = 50;
  /** What the code of a text needs at most, for each byte of the text. */
  private static final int CODE_BYTES = 32;
  private static final int LEAST_CODE_BYTES = 500;
  private static final List<String> GARBAGE_OPTIONS = List.of("stop", "restart", "collect", "count", "step", "setpause",
      "setstepmul");

  private BaseLibrary() {}

  static void addTo(LibraryTable globals) {
    globals.add("assert", BaseLibrary::assertTrue)
        .add("collectgarbage", BaseLibrary::collectGarbage)
        .add("error", BaseLibrary::error)
        .add("gcinfo", in -> (double) (in.memory().used() >> 10))
        .add("getmetatable", BaseLibrary::metatable)
        .add("ipairs", in -> Arguments.results(NEXT_INDEX, in.table(1), 0.0))
        .add("load", BaseLibrary::load)
        .add("loadstring", in -> compile(in, in.text(1), in.text(2, in.text(1))))
        .set("next", NEXT)
        .add("pairs", in -> Arguments.results(NEXT, in.table(1), null))
        .add("pcall", BaseLibrary::callProtected)
        .add("rawequal", in -> Operators.isSame(in.value(1), in.value(2)))
        .add("rawget", in -> in.table(1).get(in.value(2)))
        .add("rawset", BaseLibrary::setRaw)
        .add("select", BaseLibrary::select)
        .add("setmetatable", BaseLibrary::setMetatable)
        .add("tonumber", BaseLibrary::toNumber)
        .add("tostring", in -> text(in, in.value(1)))
        .add("type", in -> in.string(Operators.typeName(in.value(1))))
        .add("unpack", BaseLibrary::unpack)
        .add("xpcall", BaseLibrary::callWithHandler)
        .set("_VERSION", LuaString.constant("Lua 5.1"));
  }

  // ---- errors

  private static Object assertTrue(Arguments in) {
    if (Operators.isTrue(in.value(1))) {
      return in.from(1);
    }
    throw in.error(in.at(2) == null ? "assertion failed!" : in.text(2).forMessage(in.memory()).cText());
  }

  private static Object error(Arguments in) {
    int level = in.int32(2, 1);
    Object value = in.at(1);
    if (level > 0 && (value instanceof LuaString || value instanceof Double)) {
      throw in.error(in.text(1).forMessage(in.memory()).text(), level);
    }
    throw new LuaError(value);
  }

  static Object[] withFirst(Object first, Object result) {
    if (!(result instanceof Object[] all)) {
      return new Object[] {first, result};
    }
    return Machine.withFirst(first, all, 0, all.length);
  }

  /** As in Redis, the error of a command is its text here, not a table. */
  private static Object callProtected(Arguments in) {
    if (in.size() == 0) {
      return Arguments.results(false, in.string("attempt to call a boolean value"));
    }
    try {
      return withFirst(true, in.machine().callProtected(in.at(1), in.from(2)));
    } catch (LuaError error) {
      Object value = error.value();
      if (value instanceof LuaTable) {
        Object text = in.machine().operators().index(value, ERROR_FIELD);
        value = text instanceof LuaString || text instanceof Double ? text : value;
      }
      return Arguments.results(false, value);
    }
  }

  private static Object callWithHandler(Arguments in) {
    in.value(2);
    try {
      return withFirst(true, in.machine().callProtected(in.at(1)));
    } catch (LuaError error) {
      in.machine().keep(new Object[] {error.value()});
      Object result = handled(in, error);
      in.machine().dropKept();
      return Arguments.results(false, result);
    }
  }

  private static Object handled(Arguments in, LuaError first) {
    Object value = first.value();
    for (int i = 0; i < MAX_HANDLER_ERRORS; i++) {
      try {
        return Machine.first(in.machine().callProtected(in.at(2), value));
      } catch (LuaError next) {
        value = next.value();
      }
    }
    return in.string("error in error handling");
  }

  // ---- tables

  private static Object next(Arguments in) {
    var table = in.table(1);
    int position = table.position(in.at(2));
    if (position < -1) {
      throw in.fault("invalid key to 'next'");
    }
    position = table.next(position);
    return position < 0 ? null : Arguments.results(table.keyAt(position), table.valueAt(position));
  }

  private static Object nextIndex(Arguments in) {
    int index = in.int32(2) + 1;
    Object value = in.table(1).get(index);
    return value == null ? Arguments.results() : Arguments.results((double) index, value);
  }

  private static Object setRaw(Arguments in) {
    var table = in.table(1);
    in.machine().operators().storeRaw(table, in.value(2), in.value(3));
    return table;
  }

  private static Object metatable(Arguments in) {
    var metatable = in.machine().operators().metatable(in.value(1));
    if (metatable == null) {
      return null;
    }
    Object shown = metatable.get(PROTECTION);
    return shown == null ? metatable : shown;
  }

  private static Object setMetatable(Arguments in) {
    Object metatable = in.at(2);
    var table = in.table(1);
    in.refuseIf(in.size() < 2 || metatable != null && !(metatable instanceof LuaTable), 2, "nil or table expected");
    if (table.metatable() != null && table.metatable().get(PROTECTION) != null) {
      throw in.error("cannot change a protected metatable");
    }
    if (table.isReadOnly()) {
      throw in.fault("Attempt to modify a readonly table");
    }
    table.setMetatable((LuaTable) metatable);
    return table;
  }

  private static Object unpack(Arguments in) {
    var table = in.table(1);
    int from = in.int32(2, 1);
    int to = in.at(3) == null ? table.length() : in.int32(3);
    if (from > to) {
      return Arguments.results();
    }
    long count = (long) to - from + 1;
    if (count + in.size() > MAX_VALUES) {
      throw in.error("too many results to unpack");
    }
    var values = new Object[(int) count];
    for (int i = 0; i < values.length; i++) {
      values[i] = table.get(from + i);
    }
    return values;
  }

  private static Object select(Arguments in) {
    if (in.at(1) instanceof LuaString text && text.size() > 0 && text.at(0) == '#') {
      return (double) (in.size() - 1);
    }
    int index = in.int32(1);
    if (index < 0) {
      index += in.size();
    }
    in.refuseIf(index < 1, 1, "index out of range");
    return in.from(Math.min(index, in.size()) + 1);
  }

  // ---- conversions

  /** As {@code tostring} shows a value. */
  static Object text(Arguments in, Object value) {
    Object handler = in.machine().operators().handler(value, TEXT);
    if (handler != null) {
      return in.machine().callForOne(handler, value);
    }
    return switch (value) {
      case null -> in.string("nil");
      case LuaString text -> text;
      case Double number -> in.machine().operators().toText(number);
      case Boolean truth -> in.string(truth.toString());
      case Identified object -> in.string(Operators.typeName(value) + ": " + object.address());
      case NullPointer pointer -> in.string("userdata: (nil)");
      default -> throw new IllegalStateException("no value of Lua: " + value);
    };
  }

  private static Object toNumber(Arguments in) {
    int base = in.int32(2, 10);
    if (base == 10) {
      return Operators.toNumber(in.value(1));
    }
    var text = in.text(1);
    in.refuseIf(base < 2 || base > 36, 2, "base out of range");
    return IntegerText.parse(text, base);
  }

  // ---- compiling

  private static Object compile(Arguments in, LuaString text, LuaString name) {
    in.machine().spend(COMPILATION_STEPS + text.size());
    in.memory().charge(LEAST_CODE_BYTES + (long) text.size() * CODE_BYTES + name.size());
    try {
      var prototype = Parser.parse(text.array(), name.cText(), CodeLimit.NEW);
      return new Closure(prototype, in.memory());
    } catch (SyntaxError error) {
      return Arguments.results(null, in.string(error.getMessage()));
    }
  }

  private static Object load(Arguments in) {
    var name = in.text(2, LuaString.constant("=(load)"));
    var reader = in.function(1);
    var text = new TextBuilder(in.memory());
    try {
      while (true) {
        Object part = Machine.first(in.machine().callProtected(reader));
        if (part == null || part instanceof LuaString string && string.size() == 0) {
          return compile(in, text.build(), name);
        }
        var piece = in.machine().operators().toText(part);
        if (piece == null) {
          throw in.error("reader function must return a string");
        }
        text.add(piece);
      }
    } catch (LuaError error) {
      return Arguments.results(null, error.value());
    }
  }

  // ---- memory

  /** Java collects garbage by itself. So only the count has a meaning. */
  private static Object collectGarbage(Arguments in) {
    var option = in.at(1) == null ? "collect" : in.text(1).forMessage(in.memory()).cText();
    in.int32(2, 0);
    return switch (option) {
      case "count" -> in.memory().used() / 1024.0;
      case "step" -> true;
      case "setpause", "setstepmul" -> 200.0;
      default -> {
        if (!GARBAGE_OPTIONS.contains(option)) {
          throw in.wrong(1, "invalid option '" + option + "'");
        }
        yield 0.0;
      }
    };
  }
}
