package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** Commands on strings that name their keys. */
public sealed interface DataCommand extends Command {
  @Override
  default Access access() {
    return Access.READ;
  }

  /** A command about one key. */
  sealed interface OfOneKey extends DataCommand, OneKey {}

  /** A command that changes keys. */
  sealed interface Update extends DataCommand {
    @Override
    default Access access() {
      return Access.WRITE;
    }
  }

  /** <a href="https://redis.io/commands/get">GET</a>: the value, or nil. */
  record Get(Bytes key) implements OfOneKey {}

  /** SET, SETEX, PSETEX: OK. */
  record Set(Bytes key, Bytes value, Expiry expiry) implements OfOneKey, Update {}

  /** DEL, UNLINK: the number of keys that existed. */
  record Del(List<Bytes> keys) implements Update {}

  /** MGET: the values, with nil for each key that does not exist. */
  record MGet(List<Bytes> keys) implements DataCommand {}

  /** MSET: OK. If a key is named twice, its last value is stored. */
  record MSet(List<Entry> entries) implements Update {
    @Override
    public List<Bytes> keys() {
      return entries.stream().map(Entry::key).toList();
    }
  }

  /** A key and its value in MSET. */
  record Entry(Bytes key, Bytes value) {}

  /** EXISTS: the number of keys that exist. A key that is named twice counts twice. */
  record Exists(List<Bytes> keys) implements DataCommand {}

  /** TOUCH: the number of keys that exist. */
  record Touch(List<Bytes> keys) implements DataCommand {}

  /** STRLEN: the size of the value in bytes; 0 if the key does not exist. */
  record StrLen(Bytes key) implements OfOneKey {}

  /**
   * GETRANGE, SUBSTR: a part of the value; empty if the key does not exist.
   *
   * @param start the first byte; a negative number counts from the end, so -1 is the last byte
   * @param end the last byte, included; a negative number counts from the end
   */
  record GetRange(Bytes key, long start, long end) implements OfOneKey {
    /** The first requested byte of a value of this size. */
    public int from(int size) {
      return Math.clamp(start < 0 ? size + start : start, 0, size);
    }

    /** The byte behind the last one. It is not after {@link #from} if nothing is requested. */
    public int to(int size) {
      return size == 0 || (start < 0 && end < 0 && start > end)
          ? 0
          : Math.clamp(end < 0 ? size + end : end, 0, size - 1) + 1;
    }
  }

  /** TTL, PTTL, EXPIRETIME, PEXPIRETIME: the time; -1 if the key does not expire, -2 if it does not exist. */
  record Ttl(Bytes key, TtlForm form) implements OfOneKey {}

  /** TYPE: the name of the type, such as {@code string}, or {@code none}. */
  record Type(Bytes key) implements OfOneKey {}

  /** MEMORY USAGE: the size of the key and its value in bytes, or nil. */
  record MemoryUsage(Bytes key) implements OfOneKey {}

  /** OBJECT ENCODING: for a string {@code int}, {@code embstr} or {@code raw}; nil if the key does not exist. */
  record ObjectEncoding(Bytes key) implements OfOneKey {
    /**
     * Redis's name for the encoding of a value: {@code int} for an integer, {@code embstr} for up to 44 bytes, else
     * {@code raw}.
     */
    public static String of(Payload value) {
      boolean integer = value.size() <= 20 && Decimal.parse(value.bytes()).isPresent();
      return integer ? "int" : value.size() <= 44 ? "embstr" : "raw";
    }
  }

  /** DIGEST: the value's {@link dev.torc.protocol.Xxh3} as 16 hexadecimal digits in lower case, or nil. */
  record Digest(Bytes key) implements OfOneKey {}

  /**
   * A command whose reply depends only on whether the key exists. Redis looks the key up before it reads some
   * arguments. So it refuses a wrong argument only if the key exists.
   */
  record ByExistence(Bytes key, RespValue present, RespValue absent) implements OfOneKey {}

  /** GETBIT: 0 or 1. */
  record GetBit(Bytes key, long offset) implements OfOneKey {}

  /**
   * A range of a value in the form that clients send.
   *
   * @param start the first byte or bit; a negative number counts from the end
   * @param end the last byte or bit, included; a negative number counts from the end
   * @param isInBits whether both count bits, not bytes
   */
  record BitRange(long start, long end, boolean isInBits) {
    public static final BitRange ALL = new BitRange(0, -1, false);
  }

  /** BITCOUNT: the number of bits in the range that are 1. */
  record BitCount(Bytes key, BitRange range) implements OfOneKey {}

  /**
   * BITPOS: the position of the first bit in the range with this value, or -1. A key that does not exist counts as an
   * endless row of zeros.
   */
  record BitPos(Bytes key, int bit, BitRange range, boolean isEndGiven) implements OfOneKey {}

  /** BITFIELD without writes, BITFIELD_RO: a number for each step. */
  record GetBitFields(Bytes key, List<BitField.Step> steps) implements OfOneKey {}

  /** DUMP: the value in the format that RESTORE reads, or nil. */
  record Dump(Bytes key) implements OfOneKey {}

  /**
   * LCS: the longest common subsequence of two values.
   *
   * @param leastSize the minimum size of a match that IDX returns
   * @param withSizes whether the reply contains the size of each match
   */
  record Lcs(Bytes first, Bytes second, Form form, long leastSize, boolean withSizes) implements DataCommand {
    public enum Form {
      TEXT,
      LENGTH,
      INDEXES
    }

    @Override
    public List<Bytes> keys() {
      return List.of(first, second);
    }
  }

  /**
   * BITOP: combines the sources and writes the result to the destination. An empty result deletes the destination. The
   * reply is the size of the result.
   */
  record BitOp(Operation operation, Bytes destination, List<Bytes> sources) implements Update {
    /** Which bits the result has. */
    public enum Operation {
      AND,
      OR,
      XOR,
      NOT,
      /** Those of the first source that no other one has. */
      DIFF,
      /** Those of any other source that the first one lacks. */
      DIFF1,
      /** Those of the first source that any other one has too. */
      ANDOR,
      /** Those that exactly one source has. */
      ONE;

      public boolean comparesWithFirst() {
        return this == DIFF || this == DIFF1 || this == ANDOR;
      }
    }

    @Override
    public List<Bytes> keys() {
      return Command.keys(destination, sources);
    }
  }

  /** PFCOUNT: the estimated number of distinct elements in these HyperLogLogs together. */
  record PfCount(List<Bytes> keys) implements DataCommand {}
}
