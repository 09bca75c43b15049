package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaTable;

/**
 * The function {@code table.sort}: the quicksort of the C implementation, step by step. So equal values get the same
 * order as in Redis, and a wrong comparison gives the same result or error.
 */
final class TableSort {
  private final Arguments in;
  private final LuaTable table;
  private final LuaFunction isLess;

  private TableSort(Arguments in) {
    this.in = in;
    this.table = in.table(1);
    this.isLess = in.at(2) == null ? null : in.function(2);
  }

  static Object apply(Arguments in) {
    var sorting = new TableSort(in);
    sorting.sort(1, sorting.table.length());
    return Arguments.results();
  }

  private boolean isLess(Object a, Object b) {
    in.machine().spend(1);
    return isLess == null
        ? in.machine().operators().isLess(a, b)
        : Operators.isTrue(in.machine().callForOne(isLess, a, b));
  }

  private Object get(int index) {
    return table.get(index);
  }

  private void set(int index, Object value) {
    TableLibrary.put(in, table, index, value);
  }

  /** Swaps two values that were read before. */
  private void set(int i, Object first, int j, Object second) {
    set(i, first);
    set(j, second);
  }

  private void sort(int from, int to) {
    int low = from;
    int high = to;
    while (low < high) {
      order(low, get(low), high);
      if (high - low == 1) {
        return;
      }
      int middle = (low + high) / 2;
      orderMiddle(low, middle, high);
      if (high - low == 2) {
        return;
      }
      int split = partition(low, middle, high);
      // The smaller part is sorted by a call, so that the calls stay few.
      if (split - low < high - split) {
        sort(low, split - 1);
        low = split + 1;
      } else {
        sort(split + 1, high);
        high = split - 1;
      }
    }
  }

  private void order(int low, Object first, int high) {
    Object last = get(high);
    if (isLess(last, first)) {
      set(low, last, high, first);
    }
  }

  private void orderMiddle(int low, int middle, int high) {
    Object value = get(middle);
    Object first = get(low);
    if (isLess(value, first)) {
      set(middle, first, low, value);
      return;
    }
    in.machine().keep(first);
    order(middle, value, high);
    in.machine().dropKept();
  }

  /** Moves the values below the one in the middle before it, and the others behind it. Returns its place. */
  private int partition(int low, int middle, int high) {
    Object pivot = get(middle);
    set(middle, get(high - 1), high - 1, pivot);
    int i = low;
    int j = high - 1;
    while (true) {
      Object left = get(++i);
      while (isLess(left, pivot)) {
        if (i > high) {
          throw in.error("invalid order function for sorting");
        }
        left = get(++i);
      }
      in.machine().keep(new Object[] {left});
      Object right = get(--j);
      while (isLess(pivot, right)) {
        if (j < low) {
          throw in.error("invalid order function for sorting");
        }
        right = get(--j);
      }
      in.machine().dropKept();
      if (j < i) {
        break;
      }
      set(i, right, j, left);
    }
    Object held = get(high - 1);
    set(high - 1, get(i), i, held);
    return i;
  }
}
