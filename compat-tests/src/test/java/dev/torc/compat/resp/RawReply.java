package dev.torc.compat.resp;

import dev.torc.cluster.environment.RespFrame;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** A reply as it is on the wire, with one char for each byte, read as Torc's own type. */
public final class RawReply {
  private RawReply() {}

  public static RespValue parse(String raw) {
    try {
      return value(RespFrame.read(new ByteArrayInputStream(raw.getBytes(StandardCharsets.ISO_8859_1))));
    } catch (IOException incomplete) {
      throw new UncheckedIOException(incomplete);
    }
  }

  public static String write(RespValue value, RespVersion version) {
    var out = new RespBuffer();
    RespEncoder.encode(value, version, out);
    return new String(out.take(), StandardCharsets.ISO_8859_1);
  }

  private static Bytes bytes(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static RespValue value(RespFrame frame) {
    var rest = frame.rest();
    var items = frame.items().stream().map(RawReply::value).toList();
    return switch (frame.type()) {
      case '+' -> RespValue.simple(bytes(rest).text());
      case '-' -> RespValue.error(bytes(rest).text());
      case ':' -> RespValue.integer(Long.parseLong(rest));
      case '#' -> new RespValue.BooleanReply(rest.equals("t"));
      case ',' -> new RespValue.DoubleReply(rest.endsWith("inf")
          ? rest.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY
          : Double.parseDouble(rest));
      case '_' -> RespValue.NIL;
      case '$' -> frame.isNil() ? RespValue.NIL : RespValue.bulk(bytes(frame.body()));
      case '*' -> frame.isNil() ? RespValue.NIL_ARRAY : RespValue.array(items);
      case '~' -> new RespValue.SetReply(items);
      case '%' -> new RespValue.MapReply(items);
      default -> throw new IllegalArgumentException("no reply: " + frame.type() + rest);
    };
  }
}
