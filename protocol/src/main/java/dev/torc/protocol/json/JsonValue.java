package dev.torc.protocol.json;

import dev.torc.protocol.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * A value within a canonical text. Finding a child passes the bytes of the children before it.
 *
 * @param head where the name of a member begins; otherwise equal to the start
 * @param end behind its last byte
 * @param depth the number of arrays and objects around it
 */
public record JsonValue(Bytes text, int head, int start, int end, int depth) {
  private static final int MAX_SAFE_DIGITS = 18;

  /** The kinds of values, named as JSON.TYPE names them. */
  public enum Type {
    NULL,
    BOOLEAN,
    INTEGER,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static JsonValue of(Bytes canonical) {
    return new JsonValue(canonical, 0, 0, canonical.size(), 0);
  }

  public Type type() {
    return switch (text.at(start)) {
      case 'n' -> Type.NULL;
      case 't', 'f' -> Type.BOOLEAN;
      case '"' -> Type.STRING;
      case '[' -> Type.ARRAY;
      case '{' -> Type.OBJECT;
      default -> contains('.') || contains('e') ? Type.NUMBER : Type.INTEGER;
    };
  }

  public boolean isArray() { return text.at(start) == '['; }

  public boolean isObject() { return text.at(start) == '{'; }

  public boolean isString() { return text.at(start) == '"'; }

  public boolean isTrue() { return text.at(start) == 't'; }

  public boolean isContainer() { return isArray() || isObject(); }

  public boolean isNumeric() { return text.at(start) == '-' || (text.at(start) >= '0' && text.at(start) <= '9'); }

  public boolean isEmptyContainer() { return isContainer() && size() == 2; }

  public int size() {
    return end - start;
  }

  public Bytes bytes() {
    return size() == text.size() ? text : text.slice(start, end);
  }

  public boolean hasTextOf(JsonValue other) {
    return Arrays.equals(text.array(), start, end, other.text.array(), other.start, other.end);
  }

  private boolean contains(char symbol) {
    for (int i = start; i < end; i++) {
      if (text.at(i) == symbol) {
        return true;
      }
    }
    return false;
  }

  // ---- scalars

  /** Empty unless it is an integer with a sign and 64 bits. */
  public OptionalLong integer() {
    if (type() != Type.INTEGER) {
      return OptionalLong.empty();
    }
    var digits = bytes().text();
    return size() <= MAX_SAFE_DIGITS || new BigInteger(digits).bitLength() < Long.SIZE
        ? OptionalLong.of(Long.parseLong(digits))
        : OptionalLong.empty();
  }

  public double number() {
    return Double.parseDouble(bytes().text());
  }

  /** The content of a string, in UTF-8. */
  public Bytes string() {
    return contains('\\') ? JsonText.unquote(bytes()) : text.slice(start + 1, end - 1);
  }

  // ---- members and items

  /** The name of a member, as a string. */
  public JsonValue name() {
    return new JsonValue(text, head, head, start - 1, depth);
  }

  public boolean hasName(JsonValue name) {
    return Arrays.equals(text.array(), head, start - 1, name.text.array(), name.start, name.end);
  }

  /** Null if there is no member or item. */
  public JsonValue first() {
    return isContainer() && size() > 2 ? childAt(start + 1) : null;
  }

  /** Null after the last one. */
  public JsonValue after(JsonValue child) {
    return child.end + 1 < end ? childAt(child.end + 1) : null;
  }

  private JsonValue childAt(int at) {
    int valueAt = isObject() ? endOfString(text.array(), at) + 1 : at;
    return new JsonValue(text, at, valueAt, endOfValue(text.array(), valueAt), depth + 1);
  }

  /** How deep its arrays and objects are nested; 0 for a scalar. */
  public int height() {
    int height = 0;
    int open = 0;
    for (int i = start; i < end; i = text.at(i) == '"' ? endOfString(text.array(), i) : i + 1) {
      open += nesting(text.at(i));
      height = Math.max(height, open);
    }
    return height;
  }

  private static int nesting(byte symbol) {
    return symbol == '[' || symbol == '{' ? 1 : symbol == ']' || symbol == '}' ? -1 : 0;
  }

  /** The value lies within a container. */
  private static int endOfValue(byte[] text, int from) {
    int open = 0;
    int at = from;
    while (open > 0 || (text[at] != ',' && nesting(text[at]) >= 0)) {
      open += nesting(text[at]);
      at = text[at] == '"' ? endOfString(text, at) : at + 1;
    }
    return at;
  }

  private static int endOfString(byte[] text, int from) {
    int at = from + 1;
    while (text[at] != '"') {
      at += text[at] == '\\' ? 2 : 1;
    }
    return at + 1;
  }
}
