package dev.torc.script.library;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.Memory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Replies as values of Lua, and back. A type that Lua lacks is a table with one field: {@code {ok = "PONG"}}. After
 * {@code redis.setresp(3)}, so are the types of RESP3.
 */
public final class Replies {
  private static final LuaString OK = LuaString.constant("ok");
  private static final LuaString IS_COUNTED = LuaString.constant("ignore_error_stats_update");
  private static final LuaString MAP = LuaString.constant("map");
  private static final LuaString SET = LuaString.constant("set");
  private static final LuaString DOUBLE = LuaString.constant("double");
  private static final LuaString BIG_NUMBER = LuaString.constant("big_number");
  private static final LuaString VERBATIM = LuaString.constant("verbatim_string");
  private static final LuaString FORMAT = LuaString.constant("format");
  private static final LuaString STRING = LuaString.constant("string");
  private static final RespValue TOO_DEEP = RespValue.error("ERR reached lua stack limit");
  private static final char REPLACEMENT = 0xfffd;
  private static final int FORMAT_SIZE = 3;
  /** The objects of one item of a reply. */
  private static final long ITEM_BYTES = 48;

  private final RespVersion version;
  private final Memory memory;
  private final long mostBytes;
  private long bytes;

  private Replies(RespVersion version, Memory memory) {
    this.version = version;
    this.memory = memory;
    this.mostBytes = memory.limit() / 2;
  }

  // ---- to Lua

  static Object toLua(RespValue reply, RespVersion version, Memory memory) {
    boolean three = version == RespVersion.RESP3;
    return switch (reply) {
      case RespValue.Bulk bulk -> LuaString.of(bulk.bytes().array(), memory);
      case RespValue.Int number -> (double) number.value();
      case RespValue.Simple simple -> tagged(OK, text(simple.text(), memory), memory);
      case RespValue.Error error -> {
        var table = error(error.text(), memory);
        table.put(IS_COUNTED, true);
        yield table;
      }
      case RespValue.Nil nil -> three ? null : (Object) false;
      case RespValue.NilArray nil -> three ? null : (Object) false;
      case RespValue.Array array -> list(array.items(), version, memory);
      case RespValue.MapReply map -> three
          ? tagged(MAP, pairs(map.keysAndValues(), version, memory), memory)
          : list(map.keysAndValues(), version, memory);
      case RespValue.Pairs pairs -> list(three ? pairs.nested() : pairs.firstsAndSeconds(), version, memory);
      case RespValue.Keyed keyed -> toLua(keyed.in(version), version, memory);
      case RespValue.SetReply set -> three
          ? tagged(SET, members(set.items(), version, memory), memory)
          : list(set.items(), version, memory);
      case RespValue.Verbatim verbatim -> verbatim(verbatim, three, memory);
      case RespValue.DoubleReply number -> three
          ? tagged(DOUBLE, number.value(), memory)
          : text(number.text(), memory);
      case RespValue.BigNumber number -> three
          ? tagged(BIG_NUMBER, text(number.digits(), memory), memory)
          : text(number.digits(), memory);
      case RespValue.Encoded encoded -> throw new IllegalArgumentException("scripts call no scripts");
      case RespValue.Push push -> throw new IllegalArgumentException("scripts listen to no channel");
      case RespValue.Several several -> throw new IllegalArgumentException("scripts listen to no channel");
      case RespValue.BooleanReply truth -> three ? (Object) truth.value() : (Object) (truth.value() ? 1.0 : 0.0);
    };
  }

  private static LuaString text(String text, Memory memory) {
    return LuaString.of(text.getBytes(StandardCharsets.UTF_8), memory);
  }

  private static LuaTable tagged(LuaString key, Object value, Memory memory) {
    var table = new LuaTable(memory);
    table.put(key, value);
    return table;
  }

  private static LuaTable list(List<RespValue> items, RespVersion version, Memory memory) {
    var table = new LuaTable(memory);
    int index = 0;
    for (var item : items) {
      table.put(++index, toLua(item, version, memory));
    }
    return table;
  }

  private static LuaTable pairs(List<RespValue> keysAndValues, RespVersion version, Memory memory) {
    var table = new LuaTable(memory);
    for (int i = 0; i < keysAndValues.size(); i += 2) {
      table.put(toLua(keysAndValues.get(i), version, memory), toLua(keysAndValues.get(i + 1), version, memory));
    }
    return table;
  }

  private static LuaTable members(List<RespValue> items, RespVersion version, Memory memory) {
    var table = new LuaTable(memory);
    for (var item : items) {
      table.put(toLua(item, version, memory), true);
    }
    return table;
  }

  private static Object verbatim(RespValue.Verbatim reply, boolean three, Memory memory) {
    var text = LuaString.of(reply.bytes().array(), memory);
    if (!three) {
      return text;
    }
    var table = tagged(STRING, text, memory);
    table.put(FORMAT, text(reply.format(), memory));
    return tagged(VERBATIM, table, memory);
  }

  /**
   * {@code {err = "CODE message"}}.
   *
   * @param text begins with a code. An error of one word gets the code {@code ERR}
   */
  static LuaTable error(String text, Memory memory) {
    int blank = text.indexOf(' ');
    var code = blank < 0 ? "ERR" : text.substring(0, blank);
    return tagged(BaseLibrary.ERROR_FIELD, text(code + " " + withoutLineEnds(text.substring(blank + 1)), memory),
        memory);
  }

  private static String withoutLineEnds(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && "\r\n".indexOf(text.charAt(from)) >= 0) {
      from++;
    }
    while (to > from && "\r\n".indexOf(text.charAt(to - 1)) >= 0) {
      to--;
    }
    return text.substring(from, to);
  }

  // ---- from Lua

  /**
   * A table or a string may be in a result many times. So the reply may be far larger than the memory of the script.
   *
   * @param version that of the replies in the script; it decides on booleans
   * @throws RunStopped if the reply needs more than half of the memory
   */
  static RespValue fromLua(Object value, RespVersion version, Memory memory) {
    return new Replies(version, memory).fromLua(value, 0);
  }

  private LuaString counted(LuaString text) {
    count(text.array().length);
    return text;
  }

  private void count(long more) {
    bytes += more;
    if (bytes > mostBytes) {
      throw new RunStopped(End.MEMORY,
          "the reply of the script needs more than " + mostBytes + " bytes of memory (setting: memory)");
    }
  }

  private RespValue fromLua(Object value, int depth) {
    count(ITEM_BYTES);
    return switch (value) {
      case LuaString text -> RespValue.bulk(counted(text).toBytes());
      case Double number -> RespValue.integer(Arguments.toInteger(number));
      case Boolean truth when version == RespVersion.RESP3 -> new RespValue.BooleanReply(truth);
      case Boolean truth -> truth ? RespValue.ONE : RespValue.NIL;
      case LuaTable table -> depth < BaseLibrary.MAX_NESTING ? fromTable(table, depth + 1) : TOO_DEEP;
      case null, default -> RespValue.NIL;
    };
  }

  /** @throws RunStopped if the copies of the text would not fit into the memory of the run */
  static String errorLine(LuaString text, Memory memory) {
    return line(text.forMessage(memory));
  }

  /** The bytes before the first zero, as text for a line of a reply. */
  private static String line(LuaString text) {
    return Bytes.of(LuaString.bytes(text.cText())).text();
  }

  /** Whether decoding has replaced no byte. */
  private static boolean isText(String decoded) {
    return decoded.indexOf(REPLACEMENT) < 0;
  }

  /** @param line one char for each byte */
  private static RespValue rawLine(char type, String line) {
    return new RespValue.Encoded(Bytes.of(LuaString.bytes(type + line.replace('\r', ' ').replace('\n', ' ') + "\r\n")));
  }

  private RespValue fromTable(LuaTable table, int depth) {
    if (table.get(BaseLibrary.ERROR_FIELD) instanceof LuaString text) {
      var error = withoutLineEnds(line(counted(text).forMessage(memory)));
      return isText(error) ? RespValue.error(error) : rawLine('-', withoutLineEnds(text.cText()));
    }
    if (table.get(OK) instanceof LuaString text) {
      var status = line(counted(text).forMessage(memory));
      return isText(status) ? RespValue.simple(status) : rawLine('+', text.cText());
    }
    if (table.get(DOUBLE) instanceof Double number) {
      return new RespValue.DoubleReply(number);
    }
    if (table.get(BIG_NUMBER) instanceof LuaString digits) {
      return new RespValue.BigNumber(counted(digits).text().replace('\r', ' ').replace('\n', ' '));
    }
    if (table.get(VERBATIM) instanceof LuaTable text && text.get(FORMAT) instanceof LuaString format
        && text.get(STRING) instanceof LuaString string) {
      var kind = counted(format).cText() + " ".repeat(FORMAT_SIZE);
      return new RespValue.Verbatim(kind.substring(0, FORMAT_SIZE), counted(string).toBytes());
    }
    if (table.get(MAP) instanceof LuaTable map) {
      return new RespValue.MapReply(entries(map, true, depth));
    }
    if (table.get(SET) instanceof LuaTable set) {
      return new RespValue.SetReply(entries(set, false, depth));
    }
    var items = new ArrayList<RespValue>();
    for (Object item = table.get(1); item != null; item = table.get(items.size() + 1)) {
      items.add(fromLua(item, depth));
    }
    return RespValue.array(items);
  }

  private List<RespValue> entries(LuaTable table, boolean hasValues, int depth) {
    var entries = new ArrayList<RespValue>();
    for (int at = table.next(-1); at >= 0; at = table.next(at)) {
      entries.add(fromLua(table.keyAt(at), depth));
      if (hasValues) {
        entries.add(fromLua(table.valueAt(at), depth));
      }
    }
    return entries;
  }
}
