package dev.torc.protocol.resp;

import dev.torc.protocol.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes a reply as bytes. RESP2 has fewer types. There, maps and sets become arrays, verbatim strings, doubles and big
 * numbers become bulk strings, and booleans become 1 or 0. The two nils become {@code $-1} and {@code *-1}.
 */
public final class RespEncoder {
  private static final byte[] OK = ascii("+OK\r\n");
  private static final byte[] NIL3 = ascii("_\r\n");
  private static final byte[] NIL2 = ascii("$-1\r\n");
  private static final byte[] NIL_ARRAY2 = ascii("*-1\r\n");
  private static final byte[] TRUE3 = ascii("#t\r\n");
  private static final byte[] FALSE3 = ascii("#f\r\n");

  private RespEncoder() {}

  public static void encode(RespValue value, RespVersion version, RespBuffer out) {
    if (value == RespValue.OK) {
      out.write(OK);
      return;
    }
    boolean three = version == RespVersion.RESP3;
    switch (value) {
      case RespValue.Bulk bulk -> bulk(bulk.bytes().array(), out);
      case RespValue.Simple simple -> line('+', simple.text(), out);
      case RespValue.Int number -> out.writeHeader(':', number.value());
      case RespValue.Nil nil -> out.write(three ? NIL3 : NIL2);
      case RespValue.Error error -> line('-', error.text(), out);
      case RespValue.Array array -> items('*', array.items().size(), array.items(), version, out);
      case RespValue.NilArray nil -> out.write(three ? NIL3 : NIL_ARRAY2);
      case RespValue.MapReply map -> {
        int size = map.keysAndValues().size();
        items(three ? '%' : '*', three ? size / 2 : size, map.keysAndValues(), version, out);
      }
      case RespValue.Pairs pairs -> {
        var items = three ? pairs.nested() : pairs.firstsAndSeconds();
        items('*', items.size(), items, version, out);
      }
      case RespValue.Keyed keyed -> encode(keyed.in(version), version, out);
      case RespValue.SetReply set -> items(three ? '~' : '*', set.items().size(), set.items(), version, out);
      case RespValue.Verbatim verbatim -> verbatim(verbatim, three, out);
      case RespValue.DoubleReply number -> number(',', number.text(), three, out);
      case RespValue.BigNumber number -> number('(', number.digits(), three, out);
      case RespValue.Encoded encoded -> out.write(encoded.bytes().array());
      case RespValue.Push push -> items(three ? '>' : '*', push.items().size(), push.items(), version, out);
      case RespValue.Several several -> several.replies().forEach(reply -> encode(reply, version, out));
      case RespValue.BooleanReply truth -> truth(truth.value(), three, out);
    }
  }

  private static void items(char type, int count, List<RespValue> items, RespVersion version, RespBuffer out) {
    out.writeHeader(type, count);
    for (int i = 0; i < items.size(); i++) {
      encode(items.get(i), version, out);
    }
  }

  private static void bulk(byte[] bytes, RespBuffer out) {
    out.writeHeader('$', bytes.length);
    out.write(bytes);
    out.writeCrLf();
  }

  private static void line(char type, String text, RespBuffer out) {
    out.writeByte(type);
    out.write(text.replace('\r', ' ').replace('\n', ' ').getBytes(StandardCharsets.UTF_8));
    out.writeCrLf();
  }

  private static void verbatim(RespValue.Verbatim text, boolean three, RespBuffer out) {
    byte[] bytes = text.bytes().array();
    if (!three) {
      bulk(bytes, out);
      return;
    }
    byte[] format = ascii(text.format() + ":");
    out.writeHeader('=', format.length + bytes.length);
    out.write(format);
    out.write(bytes);
    out.writeCrLf();
  }

  private static void number(char type, String text, boolean three, RespBuffer out) {
    if (three) {
      line(type, text, out);
    } else {
      bulk(ascii(text), out);
    }
  }

  private static void truth(boolean value, boolean three, RespBuffer out) {
    if (three) {
      out.write(value ? TRUE3 : FALSE3);
    } else {
      out.writeHeader(':', value ? 1 : 0);
    }
  }

  private static byte[] ascii(String text) {
    return Bytes.of(text).array();
  }
}
