package dev.torc.protocol.resp;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One reply. The types are those of RESP3, and {@link RespEncoder} describes their form in RESP2. Attributes and bulk
 * errors are not supported, because five of the common clients fail on them.
 */
public sealed interface RespValue {
  RespValue OK = new Simple("OK");
  RespValue PONG = new Simple("PONG");
  RespValue RESET = new Simple("RESET");
  RespValue QUEUED = new Simple("QUEUED");
  RespValue ZERO = new Int(0);
  RespValue ONE = new Int(1);
  RespValue NIL = new Nil();
  RespValue NIL_ARRAY = new NilArray();
  RespValue EMPTY_ARRAY = new Array(List.of());

  /** A short text without line breaks. */
  record Simple(String text) implements RespValue {}

  /**
   * @param text begins with its code: {@code ERR syntax error}. Line breaks are sent as blanks
   * @param cause is not sent. So it does not count for equality
   */
  record Error(String text, Cause cause) implements RespValue {
    /** Only an error of the command lets the other commands of a transaction run. */
    public enum Cause {
      /** Redis has the same error. */
      COMMAND,
      /** Redis would have run the command. */
      LIMIT,
      /** Nothing was applied, and another attempt may succeed. */
      TEMPORARY
    }

    public Error(String text) {
      this(text, Cause.COMMAND);
    }

    public static Error atLimit(String text) {
      return new Error(text, Cause.LIMIT);
    }

    public boolean abortsTransaction() {
      return cause != Cause.COMMAND;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Error error && text.equals(error.text);
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }
  }

  record Int(long value) implements RespValue {}

  record Bulk(Bytes bytes) implements RespValue {}

  /** The value does not exist: {@code $-1} in RESP2. */
  record Nil() implements RespValue {}

  /** The array does not exist: {@code *-1} in RESP2. */
  record NilArray() implements RespValue {}

  record Array(List<RespValue> items) implements RespValue {}

  /** Keys and values alternate. In RESP2 it is an array. */
  record MapReply(List<RespValue> keysAndValues) implements RespValue {
    public MapReply {
      if (keysAndValues.size() % 2 != 0) {
        throw new IllegalArgumentException("a key without a value: " + keysAndValues.size() + " entries");
      }
    }
  }

  /**
   * Elements with their scores or values, which alternate. In RESP3 each pair is an array of two, and in RESP2 there is
   * one flat array.
   */
  record Pairs(List<RespValue> firstsAndSeconds) implements RespValue {
    public Pairs {
      if (firstsAndSeconds.size() % 2 != 0) {
        throw new IllegalArgumentException("half a pair: " + firstsAndSeconds.size() + " entries");
      }
    }

    /** The arrays of RESP3. */
    public List<RespValue> nested() {
      var pairs = new ArrayList<RespValue>(firstsAndSeconds.size() / 2);
      for (int i = 0; i < firstsAndSeconds.size(); i += 2) {
        pairs.add(new Array(firstsAndSeconds.subList(i, i + 2)));
      }
      return pairs;
    }
  }

  /** Keys and values alternate. In RESP3 it is a map, and in RESP2 each pair is an array of two. */
  record Keyed(List<RespValue> keysAndValues) implements RespValue {
    public RespValue in(RespVersion version) {
      return version == RespVersion.RESP3 ? new MapReply(keysAndValues) : new Array(new Pairs(keysAndValues).nested());
    }
  }

  /** In RESP2 an array. */
  record SetReply(List<RespValue> items) implements RespValue {}

  /**
   * Text for operators, such as INFO. In RESP2 it is a bulk string.
   *
   * @param format three letters, such as {@code txt} or {@code mkd}
   */
  record Verbatim(String format, Bytes bytes) implements RespValue {
    public Verbatim(String text) {
      this("txt", Bytes.of(text));
    }

    public String text() {
      return bytes.text();
    }
  }

  /**
   * In RESP2 a bulk string.
   */
  record DoubleReply(double value) implements RespValue {
    /** As it is sent. */
    public String text() {
      return DoubleText.of(value);
    }
  }

  /** A whole number of any length. In RESP2 it is a bulk string. */
  record BigNumber(String digits) implements RespValue {}

  /** In RESP2 1 or 0. */
  record BooleanReply(boolean value) implements RespValue {}

  /** A message that the client has not asked for, and the answers of SUBSCRIBE and its like. In RESP2 an array. */
  record Push(List<RespValue> items) implements RespValue {}

  /** Several replies to one command. */
  record Several(List<RespValue> replies) implements RespValue {}

  /** A reply that another node has encoded for the version of the client. */
  record Encoded(Bytes bytes) implements RespValue {}

  static RespValue simple(String text) {
    return new Simple(text);
  }

  static RespValue error(String text) {
    return new Error(text);
  }

  static RespValue integer(long value) {
    return value == 0 ? ZERO : value == 1 ? ONE : new Int(value);
  }

  static RespValue bulk(Bytes bytes) {
    return new Bulk(bytes);
  }

  static RespValue bulk(String text) {
    return new Bulk(Bytes.of(text));
  }

  static RespValue array(List<RespValue> items) {
    return new Array(items);
  }

  static RespValue array(RespValue... items) {
    return new Array(List.of(items));
  }

  static RespValue bulks(Collection<Bytes> strings) {
    return new Array(strings.stream().map(RespValue::bulk).toList());
  }

  /** @param keysAndValues alternate */
  static RespValue map(RespValue... keysAndValues) {
    return new MapReply(List.of(keysAndValues));
  }
}
