package dev.torc.commands.json;

import dev.torc.commands.run.CommandError;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.JsonCommand.ReplyFormat;
import dev.torc.protocol.command.JsonCommand.Spacing;
import dev.torc.protocol.json.JsonBuffer;
import dev.torc.protocol.json.JsonValue;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Values as replies. Their memory is counted before it is taken. */
record JsonReplies(Navigator navigator, Spacing spacing) {
  static final String NO_KEY = "ERR could not perform this operation on a key that doesn't exist";
  static final String NO_PATH = "ERR Path does not exist";

  static String wrongType(String expected) {
    return "WRONGTYPE wrong type of path value - expected " + expected;
  }

  /** Whether the option asks for the types of RESP3. */
  boolean expands(Optional<ReplyFormat> format) {
    CommandError.unless(format.isEmpty() || isResp3(), "ERR FORMAT argument is not supported on RESP2");
    return format.filter(it -> it == ReplyFormat.EXPAND1 || it == ReplyFormat.EXPAND).isPresent();
  }

  boolean isResp3() { return navigator.run.input().version() == RespVersion.RESP3; }

  // ---- text

  RespValue text(JsonValue value) {
    navigator.run.count(1, value.size());
    return RespValue.bulk(spacing.equals(Spacing.NONE) ? value.bytes() : spaced(value));
  }

  /** The values as one array, whose memory {@link #text} counts. */
  JsonValue array(List<JsonValue> values) {
    var out = buffer(Math.max(2, values.stream().mapToLong(it -> it.size() + 1L).sum() + 1)).add('[');
    values.forEach(value -> out.separate().add(value));
    return JsonValue.of(out.add(']').toBytes());
  }

  /** For a text that will be counted. It is refused at once if it cannot fit. */
  JsonBuffer buffer(long bytes) {
    if (bytes > navigator.run.limits().maxReadBytes()) {
      navigator.hold(bytes);
    }
    CommandError.unlessWithinLimit(bytes < Integer.MAX_VALUE / 2, navigator.run.limits().error());
    navigator.spend(bytes);
    return new JsonBuffer((int) bytes, Integer.MAX_VALUE);
  }

  private Bytes spaced(JsonValue value) {
    var out = buffer(value.size());
    print(value, 0, out);
    return out.toBytes();
  }

  private void print(JsonValue value, int level, JsonBuffer out) {
    if (!value.isContainer() || value.isEmptyContainer()) {
      out.add(value);
      return;
    }
    out.add(value.isArray() ? '[' : '{');
    navigator.forEach(value, child -> {
      newLine(level + 1, child.head() == value.start() + 1 ? out : out.add(','));
      if (value.isObject()) {
        navigator.hold(spacing.space().size());
        out.addName(child).add(spacing.space());
      }
      print(child, level + 1, out);
    });
    newLine(level, out);
    out.add(value.isArray() ? ']' : '}');
  }

  private void newLine(int level, JsonBuffer out) {
    long bytes = spacing.newline().size() + (long) level * spacing.indent().size();
    navigator.spend(level + bytes);
    navigator.hold(bytes);
    out.add(spacing.newline());
    for (int i = 0; i < level; i++) {
      out.add(spacing.indent());
    }
  }

  // ---- the types of RESP

  RespValue expanded(JsonValue value, ReplyFormat format) {
    if (format != ReplyFormat.EXPAND && (value.isContainer() || value.isString())) {
      return text(value);
    } else if (!value.isContainer()) {
      return value.type() == JsonValue.Type.BOOLEAN ? counted(new RespValue.BooleanReply(value.isTrue())) : resp(value);
    }
    var items = children(value, new ArrayList<>(), child -> expanded(child, format));
    return counted(value.isArray() ? RespValue.array(items) : new RespValue.MapReply(items));
  }

  /** As JSON.RESP. A container begins with its bracket. */
  RespValue resp(JsonValue value) {
    return switch (value.type()) {
      case NULL -> counted(RespValue.NIL);
      case BOOLEAN -> counted(RespValue.simple(Boolean.toString(value.isTrue())));
      case INTEGER, NUMBER -> counted(number(value));
      case STRING -> RespValue.bulk(navigator.run.counted(value.string()));
      case ARRAY, OBJECT -> counted(RespValue.array(
          children(value, new ArrayList<>(List.of(RespValue.simple(value.isArray() ? "[" : "{"))), this::resp)));
    };
  }

  static RespValue number(JsonValue value) {
    var integer = value.integer();
    return integer.isPresent() ? RespValue.integer(integer.getAsLong()) : new RespValue.DoubleReply(value.number());
  }

  private List<RespValue> children(JsonValue container, List<RespValue> items, Function<JsonValue, RespValue> form) {
    navigator.forEach(container, child -> {
      if (container.isObject()) {
        items.add(resp(child.name()));
      }
      items.add(form.apply(child));
    });
    return items;
  }

  RespValue counted(RespValue reply) {
    navigator.run.count(1, 0);
    return reply;
  }
}
