package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.NativeFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NullPointer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The table {@code cjson}. */
final class JsonLibrary {
  private static final LuaString NAME = LuaString.constant("cjson");
  private static final LuaString VERSION = LuaString.constant("2.1.0");

  private JsonLibrary() {}

  private static Map<String, NativeFunction.Body> functions(Function<Arguments, JsonSettings> settings) {
    var functions = new LinkedHashMap<String, NativeFunction.Body>();
    functions.put("encode", in -> JsonEncoder.apply(in, settings.apply(in)));
    functions.put("decode", in -> JsonDecoder.apply(in, settings.apply(in)));
    functions.put("encode_sparse_array", in -> settings.apply(in).sparseArrays(in));
    functions.put("encode_max_depth", in -> settings.apply(in).encodingDepth(in));
    functions.put("decode_max_depth", in -> settings.apply(in).decodingDepth(in));
    functions.put("encode_number_precision", in -> settings.apply(in).precision(in));
    functions.put("encode_keep_buffer", in -> settings.apply(in).keepBuffer(in));
    functions.put("encode_invalid_numbers", in -> settings.apply(in).encodeInvalidNumbers(in));
    functions.put("decode_invalid_numbers", in -> settings.apply(in).decodeInvalidNumbers(in));
    functions.put("new", JsonLibrary::withOwnSettings);
    return functions;
  }

  static LuaTable table() {
    var table = new LibraryTable("cjson", 0);
    functions(in -> RunState.of(in).json).forEach(table::add);
    constants().forEach(table::set);
    return table.build();
  }

  private static Map<String, Object> constants() {
    var constants = new LinkedHashMap<String, Object>();
    constants.put("null", NullPointer.NULL);
    constants.put("_NAME", NAME);
    constants.put("_VERSION", VERSION);
    return constants;
  }

  private static Object withOwnSettings(Arguments in) {
    var own = new JsonSettings();
    var table = new LuaTable(in.memory());
    functions(call -> own).forEach((name, body) -> table.put(in.string(name), new NativeFunction(in.memory(), body)));
    constants().forEach((name, value) -> table.put(in.string(name), value));
    return table;
  }
}
