package dev.torc.script.library;

import dev.torc.script.machine.NativeFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;

/** A table of library functions while it is being filled. */
final class LibraryTable {
  private final String name;
  private final LuaTable table;

  /** @param size the number of functions, which decides on the order of {@code pairs} */
  LibraryTable(String name, int size) {
    this.name = name;
    this.table = LuaTable.ofLibrary(name, size);
  }

  LibraryTable add(String key, NativeFunction.Body function) {
    return set(key, new NativeFunction(name + "." + key, function));
  }

  LibraryTable set(String key, Object value) {
    table.put(LuaString.constant(key), value);
    return this;
  }

  LuaTable build() {
    return table.makeReadOnly();
  }
}
