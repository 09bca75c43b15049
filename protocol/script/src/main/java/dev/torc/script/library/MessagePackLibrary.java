package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.TextBuilder;
import java.util.ArrayList;
import java.util.Arrays;

/** The table {@code cmsgpack}: MessagePack, in the smallest form for each value. */
final class MessagePackLibrary {
  private static final int MAX_NESTING = 16;

  private MessagePackLibrary() {}

  static LuaTable table() {
    return new LibraryTable("cmsgpack", 0)
        .add("pack", MessagePackLibrary::pack)
        .add("unpack", in -> unpack(in, 0, 0))
        .add("unpack_one", in -> unpack(in, 1, in.integer(2, 0)))
        .add("unpack_limit", in -> unpack(in, in.integer(2), in.integer(3, 0)))
        .set("_NAME", LuaString.constant("cmsgpack"))
        .set("_VERSION", LuaString.constant("lua-cmsgpack 0.4.0"))
        .set("_COPYRIGHT", LuaString.constant("Copyright (C) 2012, Salvatore Sanfilippo"))
        .set("_DESCRIPTION", LuaString.constant("MessagePack C implementation for Lua"))
        .build();
  }

  // ---- writing

  private static Object pack(Arguments in) {
    in.refuseIf(in.size() == 0, 0, "MessagePack pack needs input.");
    var result = new TextBuilder(in.memory());
    for (int i = 1; i <= in.size(); i++) {
      add(in, result, in.at(i), 0);
    }
    return result.build();
  }

  private static void add(Arguments in, TextBuilder result, Object value, int depth) {
    in.machine().spend(1);
    switch (value) {
      case LuaString text -> addText(result, text);
      case Boolean truth -> result.add(truth ? 0xc3 : 0xc2);
      case Double number -> addNumber(result, number);
      case LuaTable table when depth < MAX_NESTING -> addTable(in, result, table, depth);
      case null, default -> result.add(0xc0);
    }
  }

  private static void addBigEndian(TextBuilder result, int type, long bits, int size) {
    result.add(type);
    for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
      result.add((int) (bits >>> shift));
    }
  }

  private static void addText(TextBuilder result, LuaString text) {
    int size = text.size();
    if (size < 32) {
      result.add(0xa0 | size);
    } else if (size <= 0xff) {
      addBigEndian(result, 0xd9, size, 1);
    } else {
      addBigEndian(result, size <= 0xffff ? 0xda : 0xdb, size, size <= 0xffff ? 2 : 4);
    }
    result.add(text);
  }

  private static void addNumber(TextBuilder result, double number) {
    long whole = Arguments.toInteger(number);
    if (whole == number && !Double.isInfinite(number)) {
      addInteger(result, whole);
    } else if ((float) number == number) {
      addBigEndian(result, 0xca, Float.floatToRawIntBits((float) number), 4);
    } else {
      addBigEndian(result, 0xcb, Double.doubleToRawLongBits(number), 8);
    }
  }

  private static void addInteger(TextBuilder result, long number) {
    if (number >= -32 && number <= 127) {
      result.add((int) number);
    } else if (number >= 0) {
      int power = number <= 0xff ? 0 : number <= 0xffff ? 1 : number <= 0xffff_ffffL ? 2 : 3;
      addBigEndian(result, 0xcc + power, number, 1 << power);
    } else {
      int power = number >= Byte.MIN_VALUE ? 0 : number >= Short.MIN_VALUE ? 1 : number >= Integer.MIN_VALUE ? 2 : 3;
      addBigEndian(result, 0xd0 + power, number, 1 << power);
    }
  }

  private static void addTable(Arguments in, TextBuilder result, LuaTable table, int depth) {
    int size = arraySize(table);
    boolean isArray = size >= 0;
    if (!isArray) {
      size = 0;
      for (int at = table.next(-1); at >= 0; at = table.next(at)) {
        size++;
      }
    }
    if (size <= 15) {
      result.add((isArray ? 0x90 : 0x80) | size);
    } else {
      int type = (isArray ? 0xdc : 0xde) + (size <= 0xffff ? 0 : 1);
      addBigEndian(result, type, size, size <= 0xffff ? 2 : 4);
    }
    if (isArray) {
      for (int i = 1; i <= size; i++) {
        add(in, result, table.get(i), depth + 1);
      }
    } else {
      for (int at = table.next(-1); at >= 0; at = table.next(at)) {
        add(in, result, table.keyAt(at), depth + 1);
        add(in, result, table.valueAt(at), depth + 1);
      }
    }
  }

  /** The number of items if the keys are 1 to n, else -1. */
  private static int arraySize(LuaTable table) {
    int largest = 0;
    int count = 0;
    for (int at = table.next(-1); at >= 0; at = table.next(at)) {
      if (!(table.keyAt(at) instanceof Double key) || key <= 0 || (int) (double) key != key) {
        return -1;
      }
      largest = Math.max(largest, (int) (double) key);
      count++;
    }
    return largest == count ? count : -1;
  }

  // ---- reading

  /** @param limit the number of values; 0 with the offset 0 for all */
  private static Object unpack(Arguments in, long limit, long offset) {
    var data = in.text(1);
    if (offset < 0 || limit < 0) {
      throw in.error("Invalid request to unpack with offset of " + (int) offset + " and limit of " + data.size() + ".");
    }
    if (offset > data.size()) {
      throw in.error("Start offset " + (int) offset + " greater than input length " + data.size() + ".");
    }
    boolean readsAll = limit == 0 && offset == 0;
    var reader = new Reader(in, data.array(), (int) offset);
    var values = new ArrayList<Object>();
    while (reader.at < data.size() && (readsAll || values.size() < limit)) {
      values.add(reader.read());
      if (values.size() + in.size() > BaseLibrary.MAX_VALUES) {
        throw in.error("stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
      }
    }
    if (!readsAll) {
      values.addFirst(reader.at == data.size() ? -1.0 : (double) reader.at);
    }
    return values.toArray();
  }

  private static final class Reader {
    private final Arguments in;
    private final byte[] data;
    private int at;
    private int depth;

    Reader(Arguments in, byte[] data, int at) {
      this.in = in;
      this.data = data;
      this.at = at;
    }

    private long bits(int size) {
      if (data.length - at < size) {
        throw in.error("Missing bytes in input.");
      }
      long bits = 0;
      for (int i = 0; i < size; i++) {
        bits = bits << 8 | data[at++] & 0xff;
      }
      return bits;
    }

    private double signed(int size) {
      int unused = Long.SIZE - 8 * size;
      return bits(size) << unused >> unused;
    }

    private Object read() {
      in.machine().spend(1);
      int type = (int) bits(1);
      return switch (type) {
        case 0xc0 -> null;
        case 0xc2 -> false;
        case 0xc3 -> true;
        case 0xca -> (double) Float.intBitsToFloat((int) bits(4));
        case 0xcb -> Double.longBitsToDouble(bits(8));
        case 0xcc, 0xcd, 0xce, 0xcf -> (double) bits(1 << type - 0xcc);
        case 0xd0, 0xd1, 0xd2, 0xd3 -> signed(1 << type - 0xd0);
        case 0xd9 -> text(bits(1));
        case 0xda -> text(bits(2));
        case 0xdb -> text(bits(4));
        case 0xdc, 0xdd -> table(true, bits(type == 0xdc ? 2 : 4));
        case 0xde, 0xdf -> table(false, bits(type == 0xde ? 2 : 4));
        default -> readSmall(type);
      };
    }

    /** The type holds the value or its size. */
    private Object readSmall(int type) {
      if (type < 0x80) {
        return (double) type;
      }
      if (type >= 0xe0) {
        return (double) (byte) type;
      }
      if (type >= 0xa0 && type < 0xc0) {
        return text(type & 0x1f);
      }
      if (type < 0xa0) {
        return table(type >= 0x90, type & 0xf);
      }
      throw in.error("Bad data format in input.");
    }

    private LuaString text(long size) {
      if (data.length - at < size) {
        throw in.error("Missing bytes in input.");
      }
      at += (int) size;
      return in.string(Arrays.copyOfRange(data, at - (int) size, at));
    }

    private LuaTable table(boolean isArray, long size) {
      if (++depth > BaseLibrary.MAX_NESTING) {
        throw in.error("stack overflow (in function mp_decode_to_lua_array)");
      }
      var table = new LuaTable(in.memory());
      for (int i = 1; i <= size; i++) {
        Object key = isArray ? (Object) (double) i : read();
        in.machine().operators().storeRaw(table, key, read());
      }
      depth--;
      return table;
    }
  }
}
