package dev.torc.commands.json;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonValue;
import java.util.List;

/** The steps from one value to its matches. */
record JsonPath(List<Step> steps) {
  static final JsonPath ROOT = new JsonPath(List.of());

  /** Selects values, beginning at one value. */
  sealed interface Step {
    /** {@code .a} or {@code ['a','b']}. */
    record Names(List<JsonValue> names) implements Step {}

    /** {@code [0,-1]}. */
    record Indexes(List<Long> indexes) implements Step {}

    /** {@code [from:to:stride]}. */
    record Slice(long from, long to, long stride) implements Step {}

    /** {@code *}. */
    record Children() implements Step {}

    /** {@code ..}: the value itself and all below it. */
    record Descendants() implements Step {}

    /** {@code [?…]}: the children for which it holds. */
    record Where(Filter filter) implements Step {}
  }

  /** A condition on a value. */
  sealed interface Filter {
    record AnyOf(List<Filter> filters) implements Filter {}

    record AllOf(List<Filter> filters) implements Filter {}

    record Exists(Term term) implements Filter {}

    record Comparison(Term left, Operator operator, Term right) implements Filter {}
  }

  /** An operand of a filter. */
  sealed interface Term {
    record Literal(JsonValue value) implements Term {}

    /** Begins with {@code @}. */
    record Relative(JsonPath path) implements Term {}

    /** Begins with {@code $}. Its number counts such terms in the whole path. */
    record Absolute(JsonPath path, int number) implements Term {}
  }

  /** An operator comes before those that are its beginning. */
  enum Operator {
    AT_LEAST(">="),
    ABOVE(">"),
    AT_MOST("<="),
    BELOW("<"),
    EQUAL("=="),
    UNEQUAL("!="),
    MATCHES("=~");

    final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }
  }

  /** Whether it is written as in the first version of RedisJSON, without the {@code $}. */
  static boolean isLegacy(Bytes path) {
    return path.size() == 0 || path.at(0) != '$' || (path.size() > 1 && path.at(1) != '.' && path.at(1) != '[');
  }

  static boolean isRoot(Bytes path) {
    return path.size() == 1 && (path.at(0) == '$' || path.at(0) == '.');
  }

  /** Whether it has at most one match in any document. */
  boolean isStatic() {
    return steps.stream().allMatch(step -> (step instanceof Step.Names names && names.names.size() == 1)
        || (step instanceof Step.Indexes indexes && indexes.indexes.size() == 1));
  }

  JsonPath parent() {
    return new JsonPath(steps.subList(0, steps.size() - 1));
  }
}
