package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** The contents of replies in the forms of RESP2. An error, or another form than expected, ends the transfer. */
public final class Answers {
  private Answers() {}

  public static boolean isError(RespValue reply, String start) {
    return reply instanceof RespValue.Error error && error.text().startsWith(start);
  }

  public static Bytes bytes(RespValue reply) {
    return switch (reply) {
      case RespValue.Bulk bulk -> bulk.bytes();
      case RespValue.Simple simple -> Bytes.of(simple.text());
      case RespValue.Int number -> Bytes.of(Long.toString(number.value()));
      default -> throw unexpected(reply);
    };
  }

  public static String text(RespValue reply) {
    return bytes(reply).text();
  }

  public static long number(RespValue reply) {
    return reply instanceof RespValue.Int number
        ? number.value()
        : Decimal.parse(bytes(reply)).orElseThrow(() -> unexpected(reply));
  }

  public static List<RespValue> items(RespValue reply) {
    if (reply instanceof RespValue.Array array) {
      return array.items();
    }
    throw unexpected(reply);
  }

  /** The value behind a name in an array of names and values; nil if there is none. */
  public static RespValue field(RespValue reply, String name) {
    var items = items(reply);
    for (int i = 0; i + 1 < items.size(); i += 2) {
      if (text(items.get(i)).equals(name)) {
        return items.get(i + 1);
      }
    }
    return RespValue.NIL;
  }

  /** A field of INFO; empty if there is none. */
  public static String infoField(RespValue info, String name) {
    return text(info).lines().filter(line -> line.startsWith(name + ":")).map(line -> line.substring(name.length() + 1))
        .findFirst().orElse("");
  }

  public static TransferException unexpected(RespValue reply) {
    var text = reply instanceof RespValue.Error error ? error.text() : "an unexpected " + reply;
    return new TransferException(text.substring(0, Math.min(300, text.length())));
  }
}
