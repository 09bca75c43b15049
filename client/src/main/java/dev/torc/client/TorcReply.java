package dev.torc.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The reply to a command. An accessor that does not fit its kind throws an {@link IllegalStateException}. */
public final class TorcReply {
  static final TorcReply NIL = new TorcReply(Kind.NIL, null, 0, null);
  /** The errors that say that an attempt has applied nothing, and that another may succeed. */
  static final Set<String> REFUSALS = Set.of("BUSY", "LOADING", "CLUSTERDOWN", "NOREPLICAS", "TRYAGAIN");

  /** The types of RESP3. A set is an array, a boolean is an integer, and a big number is a string. */
  public enum Kind {
    /** No value. */
    NIL,
    /** Bytes, which may be a text. */
    STRING,
    /** A whole number of 64 bits. */
    INTEGER,
    /** A number with a fraction, such as a score. */
    DOUBLE,
    /** Replies in an order. */
    ARRAY,
    /** Names with replies. */
    MAP,
    /** The error of one command of a transaction. Any other error fails the future. */
    ERROR
  }

  private final Kind kind;
  private final byte[] bytes;
  private final long integer;
  private final List<TorcReply> items;

  private TorcReply(Kind kind, byte[] bytes, long integer, List<TorcReply> items) {
    this.kind = kind;
    this.bytes = bytes;
    this.integer = integer;
    this.items = items;
  }

  static TorcReply of(Kind kind, byte[] bytes) {
    return new TorcReply(kind, bytes, 0, null);
  }

  static TorcReply of(long integer) {
    return new TorcReply(Kind.INTEGER, null, integer, null);
  }

  static TorcReply of(Kind kind, List<TorcReply> items) {
    return new TorcReply(kind, null, 0, Collections.unmodifiableList(items));
  }

  static String codeOf(String error) {
    int space = error.indexOf(' ');
    return space < 0 ? error : error.substring(0, space);
  }

  /** The type of this reply. */
  public Kind kind() {
    return kind;
  }

  /** Whether there is no value. */
  public boolean isNil() { return kind == Kind.NIL; }

  boolean isError() { return kind == Kind.ERROR; }

  /** A copy of the bytes of a string. */
  public byte[] asBytes() {
    return present(bytes, "a string").clone();
  }

  /** A string in UTF-8, an error, or the digits of a number. */
  public String asText() {
    return kind == Kind.INTEGER
        ? Long.toString(integer)
        : new String(present(bytes, "a string"), StandardCharsets.UTF_8);
  }

  /** An integer, or a string of digits. */
  public long asLong() {
    return kind == Kind.INTEGER ? integer : Long.parseLong(asText());
  }

  /** Any number, or a string that is one. */
  public double asDouble() {
    return Double.parseDouble(asText().replace("inf", "Infinity").replace("nan", "NaN"));
  }

  /** The items of an array. Of a map, names and values alternate. */
  public List<TorcReply> asList() {
    return present(items, "an array");
  }

  /** The entries of a map, in their order. */
  public Map<String, TorcReply> asMap() {
    var pairs = present(kind == Kind.MAP ? items : null, "a map");
    var map = new LinkedHashMap<String, TorcReply>();
    for (int i = 0; i < pairs.size(); i += 2) {
      map.put(pairs.get(i).asText(), pairs.get(i + 1));
    }
    return Collections.unmodifiableMap(map);
  }

  /** The value of a name in a map; nil if there is none. */
  TorcReply field(String name) {
    var pairs = asList();
    var wanted = TorcCommand.word(name);
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      if (Arrays.equals(pairs.get(i).bytes, wanted)) {
        return pairs.get(i + 1);
      }
    }
    return NIL;
  }

  /** About the memory that it takes. */
  long weightBytes() {
    return 64 + (bytes == null ? 0 : bytes.length)
        + (items == null ? 0 : items.stream().mapToLong(TorcReply::weightBytes).sum());
  }

  private <T> T present(T content, String wanted) {
    if (content == null) {
      throw new IllegalStateException("the reply is not " + wanted + "; its kind is " + kind);
    }
    return content;
  }

  @Override
  public String toString() {
    return isNil() ? "nil" : items == null ? asText() : items.toString();
  }
}
