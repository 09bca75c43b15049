package dev.torc.commands.json;

import dev.torc.commands.json.JsonPath.Filter;
import dev.torc.commands.json.JsonPath.Operator;
import dev.torc.commands.json.JsonPath.Step;
import dev.torc.commands.json.JsonPath.Term;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonException;
import dev.torc.protocol.json.JsonText;
import dev.torc.protocol.json.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Parses the paths of Redis. They differ from RFC 9535, which the libraries follow, in names, escapes, indexes and
 * comparisons. Blanks may stand between any two symbols.
 */
final class PathParser {
  /** The steps and parentheses that lead to any part of a path. It bounds the recursion here and in a search. */
  static final int MAX_NESTING = 256;

  private static final String NAME_SYMBOLS = "-_`~+#%$^/:";
  private static final int MAX_SHOWN_CHARS = 200;
  private static final String IN_BRACKET = "'<string>[,<string>,...]', '<number>[,<number>,...]', "
      + "['start:end:steps'], '*'";

  private final String text;
  private int at = 1;
  private int nesting;
  private int absoluteTerms;

  private PathParser(String text) {
    this.text = text;
  }

  /** @throws JsonException if the path is invalid */
  static JsonPath parse(Bytes path) {
    var text = JsonText.decode(path);
    var parser = new PathParser(JsonPath.isLegacy(path) ? (text.startsWith(".") ? "$" : "$.") + text : text);
    var parsed = parser.path();
    if (parser.peek() != 0 || parser.at < parser.text.length()) {
      throw parser.expected("EOI, '..'");
    }
    return parsed;
  }

  // ---- steps

  private JsonPath path() {
    int outside = nesting;
    var steps = new ArrayList<Step>();
    if (peek() == '*' || isOfName(peek())) {
      steps.add(member());
    }
    while (peek() == '.' || peek() == '[') {
      nest();
      if (take("..")) {
        steps.add(new Step.Descendants());
      } else {
        take(".");
      }
      steps.add(take("[") ? bracket() : member());
    }
    nesting = outside;
    return new JsonPath(steps);
  }

  private void nest() {
    if (++nesting > MAX_NESTING) {
      throw new JsonException("ERR the path has more than " + MAX_NESTING + " nested steps and parentheses");
    }
  }

  private Step member() {
    if (take("*")) {
      return new Step.Children();
    }
    int from = at;
    while (at < text.length() && isOfName(text.charAt(at))) {
      at++;
    }
    if (from == at) {
      throw expected("<string>, '*'");
    }
    return new Step.Names(List.of(JsonText.quote(text.substring(from, at))));
  }

  private static boolean isOfName(char symbol) {
    return (symbol < 128 && Character.isLetterOrDigit(symbol)) || NAME_SYMBOLS.indexOf(symbol) >= 0;
  }

  private Step bracket() {
    Step step;
    if (take("*")) {
      step = new Step.Children();
    } else if (take("?")) {
      step = new Step.Where(filter());
    } else if (isQuote(peek())) {
      step = new Step.Names(list(this::string, ","));
    } else {
      step = indexes();
    }
    demand("]");
    return step;
  }

  private Step indexes() {
    if (peek() != ':' && !isOfNumber(peek())) {
      throw expected(IN_BRACKET);
    }
    var indexes = peek() == ':' ? List.of(0L) : list(this::index, ",");
    if (indexes.size() > 1 || !take(":")) {
      return new Step.Indexes(indexes);
    }
    long to = isOfNumber(peek()) ? index() : Long.MAX_VALUE;
    long stride = take(":") && peek() > '0' && peek() <= '9' ? index() : 1;
    return new Step.Slice(indexes.getFirst(), to, stride);
  }

  /** Each number beyond the range selects what the end of the range selects. */
  private long index() {
    return (long) Double.parseDouble(digits());
  }

  // ---- filters

  private Filter filter() {
    nest();
    var filter = new Filter.AnyOf(list(() -> new Filter.AllOf(list(this::condition, "&&")), "||"));
    nesting--;
    return filter;
  }

  private Filter condition() {
    if (take("(")) {
      var inner = filter();
      demand(")");
      return inner;
    }
    var left = term();
    for (var operator : Operator.values()) {
      if (take(operator.symbol)) {
        return new Filter.Comparison(left, operator, term());
      }
    }
    return new Filter.Exists(left);
  }

  private Term term() {
    if (take("@")) {
      return new Term.Relative(path());
    } else if (take("$")) {
      return new Term.Absolute(path(), absoluteTerms++);
    } else if (isQuote(peek())) {
      return new Term.Literal(string());
    }
    for (var word : List.of("true", "false", "null")) {
      if (take(word)) {
        return new Term.Literal(JsonValue.of(Bytes.of(word)));
      }
    }
    if (!isOfNumber(peek())) {
      throw expected("decimal, from_current, from_root, boolean_true, boolean_false, null");
    }
    int from = at;
    digits();
    if (text.startsWith(".", at) && isDigit(at + 1)) {
      at++;
      skipDigits();
    }
    return new Term.Literal(JsonText.parse(Bytes.of(text.substring(from, at)), 0, Integer.MAX_VALUE, bytes -> {}));
  }

  // ---- symbols

  private <T> List<T> list(Supplier<T> item, String separator) {
    var items = new ArrayList<T>(1);
    do {
      items.add(item.get());
    } while (take(separator));
    return items;
  }

  /** A backslash escapes only itself and the quote. */
  private JsonValue string() {
    char quote = peek();
    if (!isQuote(quote)) {
      throw expected("<string>");
    }
    var content = new StringBuilder();
    for (at++; at < text.length() && text.charAt(at) != quote; at++) {
      if (text.charAt(at) == '\\' && (++at == text.length() || (text.charAt(at) != quote && text.charAt(at) != '\\'))) {
        throw expected("string_escape");
      }
      content.append(text.charAt(at));
    }
    demand(String.valueOf(quote));
    return JsonText.quote(content.toString());
  }

  private static boolean isQuote(char symbol) {
    return symbol == '\'' || symbol == '"';
  }

  private static boolean isOfNumber(char symbol) {
    return symbol == '-' || (symbol >= '0' && symbol <= '9');
  }

  private String digits() {
    boolean isNegative = peek() == '-';
    int from = at;
    if (!isDigit(at + (isNegative ? 1 : 0))) {
      throw expected("'<number>'");
    }
    at += isNegative ? 1 : 0;
    if (text.charAt(at++) != '0') {
      skipDigits();
    }
    return text.substring(from, at);
  }

  private void skipDigits() {
    while (isDigit(at)) {
      at++;
    }
  }

  private boolean isDigit(int place) {
    return place < text.length() && text.charAt(place) >= '0' && text.charAt(place) <= '9';
  }

  /** The next symbol behind any blanks; 0 at the end. */
  private char peek() {
    while (text.startsWith(" ", at)) {
      at++;
    }
    return at < text.length() ? text.charAt(at) : 0;
  }

  private boolean take(String symbol) {
    boolean isNext = peek() != 0 && text.startsWith(symbol, at);
    at += isNext ? symbol.length() : 0;
    return isNext;
  }

  private void demand(String symbol) {
    if (!take(symbol)) {
      throw expected("'" + symbol + "'");
    }
  }

  private JsonException expected(String symbols) {
    var shown = text.substring(Math.max(0, at - MAX_SHOWN_CHARS), at) + (at == text.length()
        ? " <<<<----"
        : " ---->>>> " + text.substring(at, Math.min(text.length(), at + MAX_SHOWN_CHARS)));
    return new JsonException(
        "Error occurred on position " + at + ", \"" + shown + "\", expected one of the following: " + symbols + ".");
  }
}
