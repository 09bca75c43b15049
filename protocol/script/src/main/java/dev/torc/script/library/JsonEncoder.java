package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NullPointer;
import dev.torc.script.value.NumberText;
import dev.torc.script.value.TextBuilder;
import java.util.Locale;

/** The function {@code cjson.encode}. A table with the keys 1 to n only is an array. An empty table is an object. */
final class JsonEncoder {
  private static final String[] ESCAPES = escapes();

  private final Arguments in;
  private final JsonSettings settings;
  private final TextBuilder result;

  private JsonEncoder(Arguments in, JsonSettings settings) {
    this.in = in;
    this.settings = settings;
    this.result = new TextBuilder(in.memory());
  }

  static Object apply(Arguments in, JsonSettings settings) {
    in.refuseIf(in.size() != 1, 1, "expected 1 argument");
    var encoder = new JsonEncoder(in, settings);
    if (in.at(1) instanceof LuaTable table) {
      encoder.addTable(table, 1);
    } else {
      encoder.addScalar(in.at(1));
    }
    return encoder.result.build();
  }

  private static String[] escapes() {
    var escapes = new String[256];
    for (int i = 0; i < ' '; i++) {
      escapes[i] = String.format(Locale.ROOT, "\\u%04x", i);
    }
    escapes['\b'] = "\\b";
    escapes['\t'] = "\\t";
    escapes['\n'] = "\\n";
    escapes['\f'] = "\\f";
    escapes['\r'] = "\\r";
    escapes['"'] = "\\\"";
    escapes['/'] = "\\/";
    escapes['\\'] = "\\\\";
    escapes[127] = "\\u007f";
    return escapes;
  }

  private RuntimeException refused(Object value, String reason) {
    return in.error("Cannot serialise " + Operators.typeName(value) + ": " + reason);
  }

  private void addScalar(Object value) {
    in.machine().spend(1);
    switch (value) {
      case null -> result.add("null");
      case LuaString text -> addText(text);
      case Double number -> addNumber(number);
      case Boolean truth -> result.add(truth.toString());
      case NullPointer pointer -> result.add("null");
      default -> throw refused(value, "type not supported");
    }
  }

  private void addText(LuaString text) {
    in.machine().spendOnBytes(text.size());
    result.add('"');
    int done = 0;
    for (int i = 0; i < text.size(); i++) {
      var escape = ESCAPES[text.at(i)];
      if (escape != null) {
        result.add(text.array(), done, i).add(escape);
        done = i + 1;
      }
    }
    result.add(text.array(), done, text.size()).add('"');
  }

  private void addNumber(double number) {
    boolean isValid = !Double.isNaN(number) && !Double.isInfinite(number);
    if (isValid || settings.encodesInvalidNumbers == JsonSettings.ON && !Double.isNaN(number)) {
      result.add(NumberText.general(number, settings.precision));
    } else if (settings.encodesInvalidNumbers == JsonSettings.OFF) {
      throw refused(number, "must not be NaN or Inf");
    } else {
      result.add(settings.encodesInvalidNumbers == JsonSettings.ON ? "nan" : "null");
    }
  }

  /** The largest key if all keys are whole numbers from 1 on that fit an int, else -1. */
  private int arrayLength(LuaTable table) {
    double largest = 0;
    long items = 0;
    for (int at = table.next(-1); at >= 0; at = table.next(at)) {
      if (!(table.keyAt(at) instanceof Double key) || key < 1 || (int) (double) key != key) {
        return -1;
      }
      largest = Math.max(largest, key);
      items++;
    }
    if (settings.sparseRatio > 0 && largest > items * settings.sparseRatio && largest > settings.safeSize) {
      if (!settings.convertsSparse) {
        throw refused(table, "excessively sparse array");
      }
      return -1;
    }
    return (int) largest;
  }

  private void addTable(LuaTable table, int depth) {
    if (depth > Math.min(settings.encodingDepth, BaseLibrary.MAX_NESTING)) {
      throw in.error("Cannot serialise, excessive nesting (" + depth + ")");
    }
    in.machine().spend(1);
    int length = arrayLength(table);
    boolean isArray = length > 0;
    result.add(isArray ? '[' : '{');
    int at = isArray ? 0 : table.next(-1);
    for (boolean isFirst = true; isArray ? at < length : at >= 0; isFirst = false) {
      if (!isFirst) {
        result.add(',');
      }
      Object value;
      if (isArray) {
        value = table.get(++at);
      } else {
        addKey(table.keyAt(at));
        value = table.valueAt(at);
        at = table.next(at);
      }
      if (value instanceof LuaTable inner) {
        addTable(inner, depth + 1);
      } else {
        addScalar(value);
      }
    }
    result.add(isArray ? ']' : '}');
  }

  private void addKey(Object key) {
    switch (key) {
      case Double number -> {
        result.add('"');
        addNumber(number);
        result.add("\":");
      }
      case LuaString text -> {
        addText(text);
        result.add(':');
      }
      default -> throw refused(key, "table key must be a number or string");
    }
  }
}
