package dev.torc.commands.json;

import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.JsonCommand.Compute.Operator;
import dev.torc.protocol.json.FloatType;
import dev.torc.protocol.json.JsonValue;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One command that changes the matches of one type in place. Matches of other types get nil. */
final class ValueChanges {
  private static final Bytes ZERO = Bytes.of("0");
  private static final String NO_ARRAY = "not an array";

  private final Navigator navigator;
  private final JsonReplies replies;
  private final JsonCommand.Change command;
  private final DocumentWrites writes;

  /** The new text of a value, and its part of the reply. */
  private record Changed(Bytes text, RespValue reply) {}

  ValueChanges(Navigator navigator, JsonReplies replies, JsonCommand.Change command) {
    this.navigator = navigator;
    this.replies = replies;
    this.command = command;
    this.writes = new DocumentWrites(navigator);
  }

  RespValue execute() {
    return switch (command) {
      case JsonCommand.Clear _ -> clear();
      case JsonCommand.Toggle _ ->
        reply(change("json.toggle", it -> it.type() == JsonValue.Type.BOOLEAN, this::toggle), "not a bool");
      case JsonCommand.Compute compute -> compute(compute);
      case JsonCommand.StrAppend append -> append(append.value());
      case JsonCommand.ArrInsert insert -> insert(insert);
      case JsonCommand.ArrPop pop -> pop(pop);
      case JsonCommand.ArrTrim trim ->
        reply(change("json.arrtrim", JsonValue::isArray, it -> trim(trim, it)), NO_ARRAY);
    };
  }

  private boolean isLegacy() { return JsonPath.isLegacy(command.path()); }

  private Root existing() {
    return writes.find(command.key()).orElseThrow(() -> new CommandError(JsonReplies.NO_KEY));
  }

  /** Returns a reply for each match; null for one of another type. */
  private RespValue[] change(String event, Predicate<JsonValue> isOfType, Function<JsonValue, Changed> change) {
    var root = existing();
    var document = Documents.textOf(root, navigator.run);
    var matches = navigator.matches(navigator.path(command.path()), document);
    navigator.run.count(matches.size(), 0);
    var results = new RespValue[matches.size()];
    var next = Rewrite.of(navigator, document, matches, isOfType, (value, match) -> {
      var changed = change.apply(value);
      results[match] = changed.reply;
      return changed.text;
    });
    // A pop from an empty array has the reply nil, and changes nothing.
    if (Stream.of(results).anyMatch(it -> it != null && (isLegacy() || it != RespValue.NIL))
        || !next.hasTextOf(document)) {
      writes.store(command.key(), Optional.of(root), next, event);
    }
    return results;
  }

  /** A legacy path has the reply of its last match. */
  private RespValue reply(RespValue[] results, String otherwise) {
    return isLegacy()
        ? Stream.of(results).filter(Objects::nonNull).reduce((earlier, later) -> later)
            .orElseGet(() -> RespValue.error(JsonReplies.NO_PATH + " or " + otherwise))
        : all(results);
  }

  private static RespValue all(RespValue[] results) {
    return RespValue.array(Stream.of(results).map(it -> it == null ? RespValue.NIL : it).toList());
  }

  private RespValue clear() {
    var root = existing();
    var document = Documents.textOf(root, navigator.run);
    var matches = Rewrite.outermost(navigator.matches(navigator.path(command.path()), document).stream()
        .filter(it -> it.isContainer() ? !it.isEmptyContainer() : it.isNumeric() && it.number() != 0).toList());
    if (!matches.isEmpty()) {
      writes.store(command.key(), Optional.of(root), Rewrite.of(navigator, document, matches, any -> true,
          (value, match) -> value.isNumeric() ? ZERO : Bytes.of(value.isArray() ? "[]" : "{}")), "json.clear");
    }
    return RespValue.integer(matches.size());
  }

  // ---- scalars

  private Changed toggle(JsonValue value) {
    var text = Bytes.of(Boolean.toString(!value.isTrue()));
    return new Changed(text, isLegacy() ? RespValue.bulk(text) : RespValue.integer(value.isTrue() ? 0 : 1));
  }

  /** As in Redis, an operand is parsed only if a match needs it. */
  private Supplier<JsonValue> parsedOnce(Bytes text) {
    var parsed = new ArrayList<JsonValue>(1);
    return () -> {
      if (parsed.isEmpty()) {
        parsed.add(navigator.parse(text));
      }
      return parsed.getFirst();
    };
  }

  private RespValue append(Bytes text) {
    var parsed = parsedOnce(text);
    return reply(change("json.strappend", JsonValue::isString, value -> {
      var tail = parsed.get();
      CommandError.unless(tail.isString(), JsonReplies.wrongType("string"));
      var joined = navigator.buffer(value.size() + tail.size() - 2).add(value.text(), 0, value.size() - 1)
          .add(tail.text(), 1, tail.size()).toBytes();
      return new Changed(joined, RespValue.integer(JsonValue.of(joined).string().size()));
    }), "not a string");
  }

  /** RESP3 has an array of numbers for both forms of paths. RESP2 has JSON text. */
  private RespValue compute(JsonCommand.Compute compute) {
    var operand = parsedOnce(compute.operand());
    var event = "json.num" + compute.operator().name().toLowerCase(Locale.ROOT) + "by";
    var results = change(event, JsonValue::isNumeric, value -> {
      CommandError.unless(operand.get().isNumeric(), "bad input number");
      var text = Bytes.of(compute(value, compute.operator(), operand.get()));
      return new Changed(text, replies.isResp3() ? JsonReplies.number(JsonValue.of(text)) : RespValue.bulk(text));
    });
    if (replies.isResp3()) {
      return all(results);
    }
    return isLegacy()
        ? reply(results, "does not contains a number")
        : RespValue.bulk(Stream.of(results).map(it -> it instanceof RespValue.Bulk bulk ? bulk.bytes().text() : "null")
            .collect(Collectors.joining(",", "[", "]")));
  }

  /** Two integers give an integer. */
  private static String compute(JsonValue value, Operator operator, JsonValue operand) {
    var left = value.integer();
    var right = operand.integer();
    if (left.isPresent() && right.isPresent()) {
      try {
        return Long.toString(switch (operator) {
          case INCR -> Math.addExact(left.getAsLong(), right.getAsLong());
          case MULT -> Math.multiplyExact(left.getAsLong(), right.getAsLong());
          case POW -> Math.powExact(left.getAsLong(), Math.toIntExact(right.getAsLong()));
        });
      } catch (ArithmeticException overflow) {
        throw new CommandError("ERR numeric overflow");
      }
    }
    double result = switch (operator) {
      case INCR -> value.number() + operand.number();
      case MULT -> value.number() * operand.number();
      case POW -> StrictMath.pow(value.number(), operand.number());
    };
    CommandError.unless(Double.isFinite(result), "result is not a number");
    return FloatType.FP64.text(result);
  }

  // ---- arrays

  /** The index of the item that is nearest to this one. A negative one counts from the end. */
  static int nearest(long index, int length) {
    return Math.clamp(index < 0 ? index + length : index, 0, Math.max(0, length - 1));
  }

  private RespValue insert(JsonCommand.ArrInsert insert) {
    var joined = navigator.buffer(2).add('[');
    insert.values().forEach(value -> joined.separate().add(navigator.parse(value)));
    var items = JsonValue.of(joined.add(']').toBytes());
    int height = items.height();
    return reply(change(insert.index().isPresent() ? "json.arrinsert" : "json.arrappend", JsonValue::isArray, array -> {
      DocumentWrites.checkDepth(array.depth(), height);
      int length = navigator.length(array);
      long index = insert.index().orElse(length);
      CommandError.unless(index >= -length && index <= length, "ERR index out of bounds");
      var next = index == length ? null : navigator.item(array, index < 0 ? index + length : index);
      int at = next == null ? array.size() - 1 : next.start();
      var out = navigator.buffer(array.size() + items.size()).add(array.text(), 0, at);
      out.dropComma();
      out.separate().add(items.text(), 1, items.size() - 1);
      return new Changed((next == null ? out : out.add(',')).add(array.text(), at, array.size()).toBytes(),
          RespValue.integer((long) length + insert.values().size()));
    }), NO_ARRAY);
  }

  private RespValue pop(JsonCommand.ArrPop pop) {
    boolean expands = replies.expands(pop.format());
    CommandError.unless(!expands || !isLegacy(), "Legacy paths are supported only with FORMAT STRINGS");
    return reply(change("json.arrpop", JsonValue::isArray, array -> {
      var item = navigator.item(array, nearest(pop.index(), navigator.length(array)));
      return item == null
          ? new Changed(array.bytes(), RespValue.NIL)
          : new Changed(Rewrite.of(navigator, array, List.of(item), any -> true, (it, match) -> Bytes.EMPTY).bytes(),
              expands ? replies.expanded(item, pop.format().orElseThrow()) : replies.text(item));
    }), NO_ARRAY);
  }

  private Changed trim(JsonCommand.ArrTrim trim, JsonValue array) {
    int length = navigator.length(array);
    int first = nearest(trim.start(), length);
    int last = nearest(trim.stop(), length);
    if (length == 0 || trim.start() >= length || first > last) {
      return new Changed(Bytes.of("[]"), RespValue.ZERO);
    }
    int from = navigator.item(array, first).start();
    int to = navigator.item(array, last).end();
    return new Changed(navigator.buffer(to - from + 2).add('[').add(array.text(), from, to).add(']').toBytes(),
        RespValue.integer(last - first + 1L));
  }
}
