package dev.torc.commands.json;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonBuffer;
import dev.torc.protocol.json.JsonValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Copies a document with changes to some of its values. A value within another one is changed first, and a value that
 * matches twice is changed twice. The original stays as it is, so an error leaves nothing to undo.
 */
final class Rewrite {
  /** What becomes of one match. */
  interface Edit {
    /**
     * @param value with the changes so far, and at its depth
     * @param match its place among the matches
     * @return canonical text; empty to delete the value
     */
    Bytes apply(JsonValue value, int match);
  }

  private final Navigator navigator;
  private final List<JsonValue> matches;
  private final Edit edit;

  /** The places of the matches that are left, in the order of the text. */
  private final Deque<Integer> left;

  /** The unfinished texts of all open values, as a stack. So they share the limit of one document. */
  private JsonBuffer out;

  private Rewrite(Navigator navigator, List<JsonValue> matches, Predicate<JsonValue> isEdited, Edit edit) {
    this.navigator = navigator;
    this.matches = matches;
    this.edit = edit;
    this.left = IntStream.range(0, matches.size()).filter(i -> isEdited.test(matches.get(i))).boxed()
        .sorted(Comparator.comparingInt(i -> matches.get(i).start())).collect(Collectors.toCollection(ArrayDeque::new));
  }

  static JsonValue of(Navigator navigator, JsonValue document, List<JsonValue> matches, Predicate<JsonValue> isEdited,
      Edit edit) {
    navigator.spend(16L * Navigator.VISIT_STEPS * matches.size());
    return JsonValue.of(new Rewrite(navigator, matches, isEdited, edit).changed(document));
  }

  /** Each value once, and without those that lie within another one. */
  static List<JsonValue> outermost(List<JsonValue> matches) {
    var kept = new ArrayList<JsonValue>();
    for (var match : matches.stream().sorted(Comparator.comparingInt(JsonValue::start)).toList()) {
      if (kept.isEmpty() || match.start() >= kept.getLast().end()) {
        kept.add(match);
      }
    }
    return kept;
  }

  private Bytes changed(JsonValue value) {
    var own = new ArrayList<Integer>(1);
    while (hasNextBefore(value.start() + 1)) {
      own.add(left.remove());
    }
    var text = hasNextBefore(value.end()) ? withInnerChanges(value) : value.bytes();
    for (int match : own) {
      navigator.spend(text.size());
      text = edit.apply(new JsonValue(text, 0, 0, text.size(), value.depth()), match);
    }
    return text;
  }

  private boolean hasNextBefore(int offset) {
    return !left.isEmpty() && matches.get(left.element()).start() < offset;
  }

  private Bytes withInnerChanges(JsonValue value) {
    boolean isOutermost = out == null;
    if (isOutermost) {
      out = navigator.buffer(value.size());
    } else {
      navigator.spend(value.size());
    }
    int start = out.size();
    int copied = value.start();
    while (hasNextBefore(value.end())) {
      var inner = matches.get(left.element());
      var text = changed(inner);
      out.add(value.text(), copied, text.size() > 0 ? inner.start() : inner.head()).add(text);
      copied = inner.end();
      if (text.size() == 0 && value.text().at(copied) == ',') {
        copied++;
      } else if (text.size() == 0) {
        out.dropComma();
      }
    }
    out.add(value.text(), copied, value.end());
    return isOutermost ? out.toBytes() : out.removeFrom(start);
  }
}
