package dev.torc.protocol.json;

import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;

/** Words the findings of Jackson as the parser of Redis does. Like its errors, they begin with no code. */
final class SyntaxErrors {
  static final String TRAILING = "trailing characters";

  /** A part of Jackson's message, and Redis's message. The first match counts. */
  private static final List<List<String>> WORDINGS = List.of(List.of("root-level values", TRAILING),
      List.of("start property name", "key must be a string"), List.of("a colon", "expected `:`"),
      List.of("separate Object", "expected `,` or `}`"), List.of("separate Array", "expected `,` or `]`"),
      List.of("expected '}'", "expected `,` or `}`"), List.of("expected ']'", "expected `,` or `]`"),
      List.of("numeric value", "invalid number"), List.of("escape sequence", "invalid escape"),
      List.of("character escape", "invalid escape"),
      List.of("Illegal unquoted", "control character (\\u0000-\\u001F) found while parsing a string"));

  private SyntaxErrors() {}

  static JsonException of(JacksonException invalid, JsonParser in) {
    var message = invalid.getOriginalMessage();
    if (message.startsWith("Unrecognized token") || message.startsWith("Non-standard token")) {
      return atToken("expected value", in);
    }
    if (message.startsWith("Unexpected end-of-input")) {
      var context = in.streamReadContext();
      return behindToken("EOF while parsing " + (message.contains("quote") || message.contains("escape")
          ? "a string"
          : context.inObject() ? "an object" : context.inArray() ? "a list" : "a value"), in);
    }
    var wording = WORDINGS.stream().filter(it -> message.contains(it.getFirst())).map(List::getLast).findFirst();
    return at(wording.orElse("expected value"),
        invalid.getLocation() == null ? in.currentLocation() : invalid.getLocation(), 0);
  }

  static JsonException atToken(String what, JsonParser in) {
    return at(what, in.currentTokenLocation(), 0);
  }

  static JsonException behindToken(String what, JsonParser in) {
    return at(what, in.currentLocation(), -1);
  }

  private static JsonException at(String what, TokenStreamLocation place, int shift) {
    return new JsonException(
        what + " at line " + place.getLineNr() + " column " + Math.max(0, place.getColumnNr() + shift));
  }
}
