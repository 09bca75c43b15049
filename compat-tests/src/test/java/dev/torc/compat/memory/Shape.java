package dev.torc.compat.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** An arrangement of the large values in keys of one type. */
record Shape(Layout layout, Type type) {
  /** A position in Sicily, so that the GEO commands find the members. */
  private static final long FIRST_SCORE = 3_479_099_956_230_698L;
  private static final int FEW_ELEMENTS = 3;

  /** Strings in one slot or in many; one collection; many collections with a few elements. */
  enum Layout {
    SLOT,
    SPREAD,
    ONE,
    FEW
  }

  /** {@code NAMES} is a hash with large field names. */
  enum Type {
    STRING,
    HASH,
    LIST,
    STREAM,
    SET,
    ZSET,
    NAMES
  }

  static List<Shape> all() {
    var all = new ArrayList<Shape>();
    for (var layout : Layout.values()) {
      for (var type : Type.values()) {
        if ((type == Type.STRING) == (layout == Layout.SLOT || layout == Layout.SPREAD)) {
          all.add(new Shape(layout, type));
        }
      }
    }
    return all;
  }

  static List<Shape> matching(String pattern) {
    return all().stream().filter(shape -> shape.toString().matches(pattern)).toList();
  }

  /** The number of elements in each key. */
  int elements() {
    return switch (layout) {
      case SLOT, SPREAD -> 1;
      case ONE -> Scale.VALUES;
      case FEW -> FEW_ELEMENTS;
    };
  }

  /** Half of the types with many collections have them in one slot. The seed decides which half. */
  List<String> keys() {
    boolean isSpread = layout == Layout.SPREAD
        || (layout == Layout.FEW && (type.name().length() + Scale.SEED) % 2 == 0);
    var prefix = (isSpread ? "" : "{large}") + this + ":";
    return IntStream.range(0, Scale.VALUES / elements()).mapToObj(index -> prefix + index).toList();
  }

  /** The key to which a form copies or moves. */
  static String destination(String key) {
    return key + ":to";
  }

  /** The fields of a hash with large values, or the ids of a stream. */
  List<String> ids() {
    return IntStream.range(0, elements()).mapToObj(Shape::id).toList();
  }

  private static String id(int element) {
    return (element + 1) + "-1";
  }

  /** The command that writes one element. */
  List<String> write(String key, int element) {
    var large = Scale.value(element);
    return switch (type) {
      case STRING -> List.of("SET", key, large);
      case HASH -> List.of("HSET", key, id(element), large);
      case LIST -> List.of("RPUSH", key, large);
      case STREAM -> List.of("XADD", key, id(element), "body", large);
      case SET -> List.of("SADD", key, large);
      case ZSET -> List.of("ZADD", key, Long.toString(FIRST_SCORE + element), large);
      case NAMES -> List.of("HSET", key, large, "1");
    };
  }

  /** Commands that show the state of a key, with the first and the last element as samples. */
  List<List<String>> probes(String key, String redisType) {
    var last = id(elements() - 1);
    return switch (redisType) {
      case "string" -> List.of(List.of("STRLEN", key), List.of("DIGEST", key));
      case "hash" -> List.of(List.of("HLEN", key), List.of("HSTRLEN", key, id(0)), List.of("HSTRLEN", key, last),
          List.of("HPEXPIRETIME", key, "FIELDS", "2", id(0), last));
      case "list" -> List.of(List.of("LLEN", key), List.of("LINDEX", key, "0"), List.of("LINDEX", key, "-1"));
      case "stream" -> List.of(List.of("XLEN", key), List.of("XPENDING", key, "group"));
      case "set" -> List.of(List.of("SCARD", key));
      case "zset" -> List.of(List.of("ZCARD", key));
      default -> List.of();
    };
  }

  @Override
  public String toString() {
    return (layout + "-" + type).toLowerCase(Locale.ROOT);
  }
}
