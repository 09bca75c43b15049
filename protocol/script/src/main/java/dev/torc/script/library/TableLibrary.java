package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NumberText;
import dev.torc.script.value.TextBuilder;

/** The table {@code table}. */
final class TableLibrary {
  private static final int MOVES_PER_STEP = 16;

  private TableLibrary() {}

  static LuaTable table() {
    return new LibraryTable("table", 9)
        .add("concat", TableLibrary::concat)
        .add("foreach", TableLibrary::forEach)
        .add("foreachi", TableLibrary::forEachIndex)
        .add("getn", in -> (double) in.table(1).length())
        .add("maxn", TableLibrary::largestNumber)
        .add("insert", TableLibrary::insert)
        .add("remove", TableLibrary::remove)
        .add("setn", in -> {
          in.table(1);
          throw in.error("'setn' is obsolete");
        })
        .add("sort", TableSort::apply)
        .build();
  }

  static void put(Arguments in, LuaTable table, int index, Object value) {
    if (table.isReadOnly()) {
      throw in.fault("Attempt to modify a readonly table");
    }
    table.put(index, value);
  }

  private static Object concat(Arguments in) {
    var separator = in.text(2, LuaString.EMPTY);
    var table = in.table(1);
    int from = in.int32(3, 1);
    int to = in.at(4) == null ? table.length() : in.int32(4);
    var result = new TextBuilder(in.memory());
    for (long i = from; i <= to; i++) {
      in.machine().spend(1);
      Object value = table.get((int) i);
      switch (value) {
        case LuaString text -> result.add(text);
        case Double number -> result.add(NumberText.of(number));
        case null, default -> throw in.error("invalid value (" + Operators.typeName(value) + ") at index " + i
            + " in table for 'concat'");
      }
      if (i < to) {
        result.add(separator);
      }
    }
    return result.build();
  }

  private static Object forEach(Arguments in) {
    var table = in.table(1);
    var function = in.function(2);
    Object key = null;
    while (true) {
      int position = table.position(key);
      if (position < -1) {
        throw in.fault("invalid key to 'next'");
      }
      position = table.next(position);
      if (position < 0) {
        return Arguments.results();
      }
      key = table.keyAt(position);
      Object result = in.machine().callForOne(function, key, table.valueAt(position));
      if (result != null) {
        return result;
      }
    }
  }

  private static Object forEachIndex(Arguments in) {
    var table = in.table(1);
    int size = table.length();
    var function = in.function(2);
    for (int i = 1; i <= size; i++) {
      Object result = in.machine().callForOne(function, (double) i, table.get(i));
      if (result != null) {
        return result;
      }
    }
    return Arguments.results();
  }

  private static Object largestNumber(Arguments in) {
    var table = in.table(1);
    double largest = 0;
    for (int i = table.next(-1); i >= 0; i = table.next(i)) {
      in.machine().spend(1);
      if (table.keyAt(i) instanceof Double number && number > largest) {
        largest = number;
      }
    }
    return largest;
  }

  private static Object insert(Arguments in) {
    var table = in.table(1);
    int end = table.length() + 1;
    int place = end;
    if (in.size() == 3) {
      place = in.int32(2);
      end = Math.max(end, place);
      for (int i = end; i > place; i--) {
        put(in, table, i, table.get(i - 1));
        spendOnMove(in, i);
      }
    } else if (in.size() != 2) {
      throw in.error("wrong number of arguments to 'insert'");
    }
    put(in, table, place, in.at(in.size()));
    return Arguments.results();
  }

  private static void spendOnMove(Arguments in, int index) {
    if (index % MOVES_PER_STEP == 0) {
      in.machine().spend(1);
    }
  }

  private static Object remove(Arguments in) {
    var table = in.table(1);
    int end = table.length();
    int place = in.int32(2, end);
    if (place < 1 || place > end) {
      return Arguments.results();
    }
    Object removed = table.get(place);
    for (int i = place; i < end; i++) {
      put(in, table, i, table.get(i + 1));
      spendOnMove(in, i);
    }
    put(in, table, end, null);
    return removed;
  }
}
