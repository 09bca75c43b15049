package dev.torc.commands.json;

import dev.torc.commands.json.JsonPath.Filter;
import dev.torc.commands.json.JsonPath.Operator;
import dev.torc.commands.json.JsonPath.Step;
import dev.torc.commands.json.JsonPath.Term;
import dev.torc.protocol.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds the matches of one path in one document, depth first. */
final class PathSearch {
  private final Navigator navigator;
  private final JsonValue document;
  private final Patterns patterns;

  /** A term that begins at the root has the same matches for each value that a filter tests. */
  private final Map<Integer, List<JsonValue>> absolutes = new TreeMap<>();

  PathSearch(Navigator navigator, JsonValue document) {
    this.navigator = navigator;
    this.document = document;
    this.patterns = new Patterns(navigator);
  }

  void forEach(JsonPath path, JsonValue from, Consumer<JsonValue> found) {
    follow(path.steps(), 0, from, found);
  }

  private void follow(List<Step> steps, int next, JsonValue value, Consumer<JsonValue> found) {
    if (value == null) {
      return;
    }
    navigator.spend(Navigator.VISIT_STEPS);
    if (next == steps.size()) {
      found.accept(value);
    } else if (value.isContainer()) {
      select(steps.get(next), value, child -> follow(steps, next + 1, child, found));
    }
  }

  /** The consumer may get null for a child that does not exist. */
  private void select(Step step, JsonValue container, Consumer<JsonValue> selected) {
    switch (step) {
      case Step.Names it -> it.names().forEach(name -> {
        navigator.spend(1);
        selected.accept(navigator.member(container, name));
      });
      case Step.Indexes it when container.isArray() ->
        it.indexes().forEach(index -> selected.accept(navigator.item(container, absolute(index, container))));
      case Step.Slice it when container.isArray() -> slice(it, container, selected);
      case Step.Indexes _,Step.Slice _ -> {
      }
      case Step.Children _ -> navigator.forEach(container, selected);
      case Step.Descendants _ -> descend(container, selected);
      case Step.Where it -> navigator.forEach(container,
          child -> selected.accept(holds(it.filter(), child) ? child : null));
    }
  }

  /** As in Redis, an index before the first item stands for that item. */
  private long absolute(long index, JsonValue array) {
    return index >= 0 ? index : Math.max(0, index + navigator.length(array));
  }

  private void slice(Step.Slice slice, JsonValue array, Consumer<JsonValue> selected) {
    long from = absolute(slice.from(), array);
    long to = absolute(slice.to(), array);
    var item = navigator.item(array, from);
    for (long index = from; index < to && item != null; index++) {
      if ((index - from) % slice.stride() == 0) {
        selected.accept(item);
      }
      item = navigator.after(array, item);
    }
  }

  /** Another step follows, which selects nothing of a scalar. */
  private void descend(JsonValue value, Consumer<JsonValue> selected) {
    if (value.isContainer()) {
      selected.accept(value);
      navigator.forEach(value, child -> descend(child, selected));
    }
  }

  // ---- filters

  private boolean holds(Filter filter, JsonValue current) {
    navigator.spend(Navigator.VISIT_STEPS);
    return switch (filter) {
      case Filter.AnyOf it -> hasOneWith(true, it.filters(), current);
      case Filter.AllOf it -> !hasOneWith(false, it.filters(), current);
      case Filter.Exists it -> hasMatch(it.term(), current, match -> true);
      case Filter.Comparison it -> (it.operator() == Operator.UNEQUAL) != hasMatch(it.left(), current,
          left -> hasMatch(it.right(), current, right -> holds(left, it.operator(), right)));
    };
  }

  private boolean hasOneWith(boolean result, List<Filter> filters, JsonValue current) {
    for (var filter : filters) {
      if (holds(filter, current) == result) {
        return true;
      }
    }
    return false;
  }

  private boolean hasMatch(Term term, JsonValue current, Predicate<JsonValue> test) {
    var hasOne = new boolean[1];
    Consumer<JsonValue> found = match -> hasOne[0] = hasOne[0] || test.test(match);
    switch (term) {
      case Term.Literal it -> found.accept(it.value());
      case Term.Relative it -> forEach(it.path(), current, found);
      case Term.Absolute it -> {
        var matches = matchesOf(it);
        navigator.spend(matches.size());
        matches.forEach(found);
      }
    }
    return hasOne[0];
  }

  private List<JsonValue> matchesOf(Term.Absolute term) {
    if (!absolutes.containsKey(term.number())) {
      var matches = new ArrayList<JsonValue>(1);
      forEach(term.path(), document, match -> navigator.keep(match, matches));
      absolutes.put(term.number(), matches);
    }
    return absolutes.get(term.number());
  }

  /** For {@link Operator#UNEQUAL}, whether the values are equal. The caller negates that for all matches together. */
  private boolean holds(JsonValue left, Operator operator, JsonValue right) {
    return switch (operator) {
      case EQUAL, UNEQUAL -> navigator.areEqual(left, right, true);
      case MATCHES -> left.isString() && right.isString() && patterns.finds(right, left);
      case ABOVE -> order(left, right).orElse(0) > 0;
      case AT_LEAST -> order(left, right).orElse(-1) >= 0;
      case BELOW -> order(left, right).orElse(0) < 0;
      case AT_MOST -> order(left, right).orElse(1) <= 0;
    };
  }

  /** Empty for containers, and for values of different kinds. */
  private OptionalInt order(JsonValue left, JsonValue right) {
    if (left.isNumeric() && right.isNumeric()) {
      return OptionalInt.of(navigator.compareNumbers(left, right));
    } else if (left.isContainer() || left.type() != right.type()) {
      return OptionalInt.empty();
    }
    navigator.spend(4L * Navigator.VISIT_STEPS + left.size() + right.size());
    return OptionalInt
        .of(left.isString() ? left.string().compareTo(right.string()) : Boolean.compare(left.isTrue(), right.isTrue()));
  }
}
