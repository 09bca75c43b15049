package dev.torc.compat.extreme;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The keys on which extreme commands work. Each type has a collection of many small elements, and one of large
 * elements. Together the large strings exceed the memory for replies several times.
 */
final class Stock {
  private static final int BATCH = 2_000;
  private static final int MOST_ATTEMPTS = 100;
  private static final int LARGE_BYTES = 1_000_000;
  private static final int MEMBER_BYTES = 60_000;
  private static final Map<String, String> ADD = Map.of("hash", "HSET", "list", "RPUSH", "set", "SADD", "sorted-set",
      "ZADD");
  private static final List<String> TYPES = List.of("hash", "list", "set", "sorted-set");

  private final int megabytes;
  private final int elements;

  /**
   * @param megabytes of all large strings, and of each collection of large elements
   * @param elements of each collection of small elements
   */
  Stock(int megabytes, int elements) {
    this.megabytes = megabytes;
    this.elements = elements;
  }

  /** A key for a command of this group. A name that ends with a colon takes a number. */
  static String key(String group, RandomGenerator random) {
    var type = ADD.containsKey(group) ? group : TYPES.get(random.nextInt(TYPES.size()));
    boolean isString = !ADD.containsKey(group) && (!group.equals("generic") || random.nextBoolean());
    var choice = isString
        ? List.of("longest", "large:", "large:", "none:")
        : List.of("many-" + type, "many-" + type, "fat-" + type, "fat-" + type, "none:");
    return choice.get(random.nextInt(choice.size()));
  }

  /** Writes those of the keys that a command names, if they are missing or an earlier command has changed them much. */
  void fill(RespSocket node, List<String> words) {
    var named = Set.copyOf(words);
    if (named.contains("longest")) {
      string(node, "longest", 10 * LARGE_BYTES);
    }
    for (int i = 0; i < megabytes; i++) {
      if (named.contains("large:" + i) || named.contains("large:*")) {
        string(node, "large:" + i, LARGE_BYTES);
      }
    }
    for (var type : TYPES) {
      if (named.contains("many-" + type)) {
        collection(node, type, "many-" + type, elements, 0);
      }
      int bytes = type.endsWith("set") ? MEMBER_BYTES : LARGE_BYTES;
      if (named.contains("fat-" + type)) {
        collection(node, type, "fat-" + type, megabytes * LARGE_BYTES / bytes, bytes);
      }
    }
  }

  private static void string(RespSocket node, String key, int bytes) {
    if (!(node.call("STRLEN", key) instanceof Long length) || length < bytes) {
      write(node, List.of("SET", key, "1".repeat(bytes)));
    }
  }

  private static void collection(RespSocket node, String type, String key, int size, int bytes) {
    var count = Map.of("hash", "HLEN", "list", "LLEN", "set", "SCARD", "sorted-set", "ZCARD").get(type);
    if (node.call(count, key) instanceof Long held && held > size / 2) {
      return;
    }
    write(node, List.of("DEL", key));
    int batch = Math.min(BATCH, 2 * LARGE_BYTES / (bytes + 1) + 1);
    for (int from = 0; from < size; from += batch) {
      var words = new ArrayList<>(List.of(ADD.get(type), key));
      for (int i = from; i < Math.min(size, from + batch); i++) {
        if (type.equals("hash") || type.equals("sorted-set")) {
          words.add("" + i);
        }
        words.add(i + "0".repeat(bytes));
      }
      write(node, words);
    }
  }

  /** A disk that is behind refuses writes for a moment. */
  private static void write(RespSocket node, List<String> words) {
    var replies = new ArrayList<Object>();
    for (int left = MOST_ATTEMPTS; left > 0; left--) {
      replies.add(node.call(words.toArray(String[]::new)));
      if (!(replies.getLast() instanceof RespSocket.ErrorReply)) {
        return;
      }
      Eventually.pass(Duration.ofMillis(500));
    }
    throw new AssertionError("the stock cannot be written: " + replies.getLast());
  }
}
