package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NullPointer;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.TextBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The function {@code cjson.decode}. A null becomes {@code cjson.null}, since nil would remove its key. */
final class JsonDecoder {
  /** The kinds of tokens, with the names of the C implementation. */
  private enum Token {
    T_OBJ_BEGIN,
    T_OBJ_END,
    T_ARR_BEGIN,
    T_ARR_END,
    T_STRING,
    T_NUMBER,
    T_BOOLEAN,
    T_NULL,
    T_COLON,
    T_COMMA,
    T_END,
    T_ERROR
  }

  private final Arguments in;
  private final JsonSettings settings;
  private final byte[] text;
  private int at;

  private Token token;
  private int tokenStart;
  /** The value of the token, or what is wrong with it. */
  private Object value;
  private String problem;

  private JsonDecoder(Arguments in, JsonSettings settings) {
    this.in = in;
    this.settings = settings;
    this.text = in.text(1).array();
  }

  static Object apply(Arguments in, JsonSettings settings) {
    in.refuseIf(in.size() != 1, 1, "expected 1 argument");
    var decoder = new JsonDecoder(in, settings);
    if (decoder.text.length >= 2 && (decoder.text[0] == 0 || decoder.text[1] == 0)) {
      throw in.error("JSON parser does not support UTF-16 or UTF-32");
    }
    decoder.next();
    Object result = decoder.isOpening() ? decoder.readTable(1) : decoder.scalar();
    decoder.next();
    if (decoder.token != Token.T_END) {
      throw decoder.unexpected("the end");
    }
    return result;
  }

  private int octet(int index) {
    return index < text.length ? text[index] & 0xff : 0;
  }

  private RuntimeException unexpected(String expected) {
    var found = token == Token.T_ERROR ? problem : token.name();
    return in.error("Expected " + expected + " but found " + found + " at character " + (tokenStart + 1));
  }

  // ---- values

  private boolean isOpening() { return token == Token.T_OBJ_BEGIN || token == Token.T_ARR_BEGIN; }

  private Object scalar() {
    return switch (token) {
      case T_STRING, T_NUMBER, T_BOOLEAN -> value;
      case T_NULL -> NullPointer.NULL;
      default -> throw unexpected("value");
    };
  }

  private LuaTable readTable(int depth) {
    if (depth > Math.min(settings.decodingDepth, BaseLibrary.MAX_NESTING)) {
      throw in.error("Found too many nested data structures (" + depth + ") at character " + at);
    }
    boolean isArray = token == Token.T_ARR_BEGIN;
    var end = isArray ? Token.T_ARR_END : Token.T_OBJ_END;
    var table = new LuaTable(in.memory());
    next();
    if (token == end) {
      return table;
    }
    for (int index = 1;; index++) {
      Object key = isArray ? null : readKey();
      Object item = isOpening() ? readTable(depth + 1) : scalar();
      if (isArray) {
        table.put(index, item);
      } else {
        table.put(key, item);
      }
      next();
      if (token == end) {
        return table;
      }
      if (token != Token.T_COMMA) {
        throw unexpected(isArray ? "comma or array end" : "comma or object end");
      }
      next();
    }
  }

  private Object readKey() {
    if (token != Token.T_STRING) {
      throw unexpected("object key string");
    }
    Object key = value;
    next();
    if (token != Token.T_COLON) {
      throw unexpected("colon");
    }
    next();
    return key;
  }

  // ---- tokens

  private void next() {
    in.machine().spend(1);
    int c = octet(at);
    while (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
      c = octet(++at);
    }
    tokenStart = at;
    token = switch (c) {
      case '{' -> Token.T_OBJ_BEGIN;
      case '}' -> Token.T_OBJ_END;
      case '[' -> Token.T_ARR_BEGIN;
      case ']' -> Token.T_ARR_END;
      case ',' -> Token.T_COMMA;
      case ':' -> Token.T_COLON;
      case 0 -> Token.T_END;
      default -> null;
    };
    if (token == null) {
      readScalar(c);
    } else if (token != Token.T_END) {
      at++;
    }
  }

  private void fail(String reason) {
    token = Token.T_ERROR;
    tokenStart = at;
    problem = reason;
  }

  private void found(Token kind, Object found) {
    token = kind;
    value = found;
  }

  private boolean skipWord(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (octet(at + i) != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    return true;
  }

  private void readScalar(int c) {
    if (c == '"') {
      readText();
    } else if (c == '-' || NumberScanner.isDigit(c)) {
      if (!settings.decodesInvalidNumbers && isUnusualNumber()) {
        fail("invalid number");
      } else {
        readNumber();
      }
    } else if (skipWord("true")) {
      found(Token.T_BOOLEAN, true);
    } else if (skipWord("false")) {
      found(Token.T_BOOLEAN, false);
    } else if (skipWord("null")) {
      found(Token.T_NULL, null);
    } else if (settings.decodesInvalidNumbers && "+iInN".indexOf(c) >= 0 && isUnusualNumber()) {
      readNumber();
    } else {
      fail("invalid token");
    }
  }

  /** Numbers that C can read, but that JSON does not allow: {@code +1}, {@code 01}, {@code 0x1}, {@code inf}. */
  private boolean isUnusualNumber() {
    int start = octet(at) == '-' ? at + 1 : at;
    int c = octet(start);
    if (octet(at) == '+') {
      return true;
    }
    if (c == '0') {
      int second = octet(start + 1);
      return (second | 0x20) == 'x' || NumberScanner.isDigit(second);
    }
    return c > '9' && (isWordIgnoringCase(start, "inf") || isWordIgnoringCase(start, "nan"));
  }

  private boolean isWordIgnoringCase(int start, String word) {
    for (int i = 0; i < word.length(); i++) {
      if (CharClass.toLower(octet(start + i)) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private void readNumber() {
    var scanner = NumberScanner.scan(text, at);
    if (scanner.end() == at) {
      fail("invalid number");
    } else {
      at = scanner.end();
      found(Token.T_NUMBER, scanner.value());
    }
  }

  // ---- strings

  private void readText() {
    at++;
    int start = at;
    while (octet(at) != '"' && octet(at) != '\\' && octet(at) != 0) {
      at++;
    }
    if (octet(at) == '"') {
      found(Token.T_STRING, in.string(Arrays.copyOfRange(text, start, at)));
      at++;
      return;
    }
    var result = new TextBuilder(in.memory()).add(text, start, at);
    while (octet(at) != '"') {
      int c = octet(at);
      if (c == 0) {
        fail("unexpected end of string");
        return;
      }
      if (c != '\\') {
        result.add(c);
        at++;
      } else if (!readEscape(result)) {
        return;
      }
    }
    at++;
    found(Token.T_STRING, result.build());
  }

  private boolean readEscape(TextBuilder result) {
    int c = octet(at + 1);
    if (c == 'u') {
      int size = readCodePoint(result);
      at += size;
      if (size == 0) {
        fail("invalid unicode escape code");
      }
      return size > 0;
    }
    int index = c == 0 ? -1 : "\"\\/btnfr".indexOf(c);
    if (index < 0) {
      fail("invalid escape code");
      return false;
    }
    result.add("\"\\/\b\t\n\f\r".charAt(index));
    at += 2;
    return true;
  }

  private int hexadecimal(int start) {
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      int octet = octet(start + i);
      int digit = octet < 0x80 ? Character.digit(octet, 16) : -1;
      if (digit < 0) {
        return -1;
      }
      unit = unit << 4 | digit;
    }
    return unit;
  }

  /** Writes the char as UTF-8. Returns the length of its escape, or 0 if it is wrong. */
  private int readCodePoint(TextBuilder result) {
    int unit = hexadecimal(at + 2);
    if (unit < 0) {
      return 0;
    }
    if (!Character.isSurrogate((char) unit)) {
      addUtf8(result, unit);
      return 6;
    }
    int low = octet(at + 6) == '\\' && octet(at + 7) == 'u' ? hexadecimal(at + 8) : -1;
    if (Character.isLowSurrogate((char) unit) || low < 0 || !Character.isLowSurrogate((char) low)) {
      return 0;
    }
    addUtf8(result, Character.toCodePoint((char) unit, (char) low));
    return 12;
  }

  private static void addUtf8(TextBuilder result, int codePoint) {
    byte[] octets = Character.toString(codePoint).getBytes(StandardCharsets.UTF_8);
    result.add(octets, 0, octets.length);
  }
}
