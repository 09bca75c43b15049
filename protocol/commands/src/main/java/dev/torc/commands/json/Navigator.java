package dev.torc.commands.json;

import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.FloatType;
import dev.torc.protocol.json.JsonBuffer;
import dev.torc.protocol.json.JsonText;
import dev.torc.protocol.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves through the documents of one command, and counts that work. One step passes one byte. The keyspace learns of
 * the steps, so a command that takes many runs aside and holds only its own keys. The steps have a limit too.
 */
final class Navigator {
  /** A few seconds of one core. */
  static final long MAX_STEPS = 1_000_000_000;

  static final int VISIT_STEPS = 16;
  private static final int STEPS_PER_WORK = 256;
  private static final int PARSING_STEPS_PER_BYTE = 4;
  private static final int CONVERSION_STEPS_PER_BYTE = 64;

  /** The memory of a match, and of one byte of a path when that is parsed. */
  private static final int MATCH_BYTES = 48;
  private static final int PATH_BYTES = 48;

  final CommandRun run;

  private long steps;
  private long reportedSteps;

  Navigator(CommandRun run) {
    this.run = run;
  }

  void spend(long more) {
    steps += more;
    if (steps - reportedSteps >= STEPS_PER_WORK) {
      CommandError.unlessWithinLimit(steps <= MAX_STEPS, "ERR the command would pass more than " + MAX_STEPS
          + " bytes of JSON; use a path with fewer wildcards, descents or filters");
      run.keyspace().onWork((steps - reportedSteps) / STEPS_PER_WORK);
      reportedSteps = steps;
    }
  }

  /** Counts memory against the limit of the command. */
  void hold(long bytes) {
    run.count(0, bytes);
  }

  // ---- arguments

  JsonValue parse(Bytes text) {
    spend((long) PARSING_STEPS_PER_BYTE * text.size());
    return JsonText.parse(text, JsonText.MAX_DEPTH, run.limits().maxValueBytes(), this::hold);
  }

  JsonValue convert(JsonValue value, FloatType precision) {
    spend((long) CONVERSION_STEPS_PER_BYTE * value.size());
    return JsonValue.of(precision.convert(value, buffer(value.size())).toBytes());
  }

  JsonPath path(Bytes path) {
    if (JsonPath.isRoot(path)) {
      return JsonPath.ROOT;
    }
    hold((long) PATH_BYTES * path.size());
    spend((long) CONVERSION_STEPS_PER_BYTE * path.size());
    return PathParser.parse(path);
  }

  /** For a document, or a part of it. */
  JsonBuffer buffer(int expectedBytes) {
    spend(expectedBytes);
    return new JsonBuffer(expectedBytes, run.limits().maxValueBytes());
  }

  // ---- values

  /** In the order of Redis, and with repetitions. */
  List<JsonValue> matches(JsonPath path, JsonValue document) {
    var matches = new ArrayList<JsonValue>(1);
    new PathSearch(this, document).forEach(path, document, match -> keep(match, matches));
    return matches;
  }

  void keep(JsonValue match, List<JsonValue> matches) {
    hold(MATCH_BYTES);
    matches.add(match);
  }

  JsonValue first(JsonValue container) {
    return passed(container.first());
  }

  JsonValue after(JsonValue container, JsonValue child) {
    return passed(container.after(child));
  }

  private JsonValue passed(JsonValue child) {
    spend(VISIT_STEPS + (child == null ? 0L : child.end() - child.head()));
    return child;
  }

  void forEach(JsonValue container, Consumer<JsonValue> action) {
    for (var child = first(container); child != null; child = after(container, child)) {
      action.accept(child);
    }
  }

  int length(JsonValue container) {
    int length = 0;
    for (var child = first(container); child != null; child = after(container, child)) {
      length++;
    }
    return length;
  }

  /** Null if the array is too short. */
  JsonValue item(JsonValue array, long index) {
    var item = first(array);
    for (long left = index; left > 0 && item != null; left--) {
      item = after(array, item);
    }
    return item;
  }

  /** Null if the value is no object with this name. */
  JsonValue member(JsonValue value, JsonValue name) {
    var member = value.isObject() ? first(value) : null;
    while (member != null && !member.hasName(name)) {
      member = after(value, member);
    }
    return member;
  }

  /**
   * The order of members does not count.
   *
   * @param mixesNumbers whether 1 equals 1.0
   */
  boolean areEqual(JsonValue one, JsonValue other, boolean mixesNumbers) {
    spend((long) VISIT_STEPS + Math.min(one.size(), other.size()));
    if (one.hasTextOf(other)) {
      return true;
    } else if (one.isNumeric() && other.isNumeric()) {
      return (mixesNumbers || one.type() == other.type()) && compareNumbers(one, other) == 0;
    } else if (!one.isContainer() || one.type() != other.type() || length(one) != length(other)) {
      return false;
    }
    JsonValue theirs = null;
    for (var mine = first(one); mine != null; mine = after(one, mine)) {
      theirs = one.isObject() ? member(other, mine.name()) : theirs == null ? first(other) : after(other, theirs);
      if (theirs == null || !areEqual(mine, theirs, mixesNumbers)) {
        return false;
      }
    }
    return true;
  }

  int compareNumbers(JsonValue one, JsonValue other) {
    spend(4L * VISIT_STEPS);
    var mine = one.integer();
    var theirs = other.integer();
    // Adding 0 makes both zeros equal.
    return mine.isPresent() && theirs.isPresent()
        ? Long.compare(mine.getAsLong(), theirs.getAsLong())
        : Double.compare(one.number() + 0.0, other.number() + 0.0);
  }
}
