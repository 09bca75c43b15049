package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.value.BitField;
import dev.torc.protocol.value.Bits;
import dev.torc.protocol.value.CommonSubsequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Commands on strings that name their keys. */
public sealed interface DataCommand extends Command {
  @Override
  default Access access() {
    return Access.READ;
  }

  /** A command about one key. */
  sealed interface OfOneKey extends DataCommand, OneKey {}

  /** <a href="https://redis.io/commands/get">GET</a>: the value, or nil. */
  record Get(Bytes key) implements OfOneKey {}

  /** SET, SETEX, PSETEX: OK. */
  record Set(Bytes key, Bytes value, Expiry expiry) implements OfOneKey {
    @Override
    public Access access() {
      return Access.WRITE;
    }
  }

  /** DEL, UNLINK: the number of keys that existed. */
  record Del(List<Bytes> keys) implements DataCommand {
    @Override
    public Access access() {
      return Access.WRITE;
    }
  }

  /** MGET: the values, with nil for each key that does not exist. */
  record MGet(List<Bytes> keys) implements DataCommand {}

  /** MSET: OK. If a key is named twice, its last value is stored. */
  record MSet(List<Entry> entries) implements DataCommand {
    @Override
    public Access access() {
      return Access.WRITE;
    }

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
    /** The requested part of the value. */
    public Bytes of(Bytes value) {
      long size = value.size();
      if (start < 0 && end < 0 && start > end) {
        return Bytes.EMPTY;
      }
      long from = Math.max(0, start < 0 ? size + start : start);
      long to = Math.min(size - 1, Math.max(0, end < 0 ? size + end : end));
      return size == 0 || from > to ? Bytes.EMPTY : value.slice((int) from, (int) to + 1);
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
    public static String of(Bytes value) {
      boolean integer = value.size() <= 20 && Decimal.parse(value).isPresent();
      return integer ? "int" : value.size() <= 44 ? "embstr" : "raw";
    }
  }

  /** DIGEST: the value's {@link dev.torc.protocol.Xxh3} as 16 hexadecimal digits in lower case, or nil. */
  record Digest(Bytes key) implements OfOneKey {}

  /** A command that reads one key, and whose reply depends only on the value. */
  sealed interface OfValue extends OfOneKey {
    /** @param value empty if the key does not exist */
    RespValue reply(Optional<Bytes> value);
  }

  /** OBJECT IDLETIME: the seconds since the last write. Reads are not recorded. */
  record IdleTime(Bytes key) implements OfOneKey {
    @Override
    public Access access() {
      return Access.READ;
    }
  }

  /**
   * A command whose reply depends only on whether the key exists. Redis looks the key up before it reads some
   * arguments. So it refuses a wrong argument only if the key exists.
   */
  record ByExistence(Bytes key, RespValue present, RespValue absent) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return value.isPresent() ? present : absent;
    }
  }

  /** GETBIT: 0 or 1. */
  record GetBit(Bytes key, long offset) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return RespValue.integer(Bits.at(value.orElse(Bytes.EMPTY), offset));
    }
  }

  /** BITCOUNT: the number of bits in the range that are 1. */
  record BitCount(Bytes key, Bits.Range range) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return RespValue.integer(Bits.count(value.orElse(Bytes.EMPTY), range));
    }
  }

  /**
   * BITPOS: the position of the first bit in the range with this value, or -1. A key that does not exist counts as an
   * endless row of zeros.
   */
  record BitPos(Bytes key, int bit, Bits.Range range, boolean isEndGiven) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return RespValue.integer(value.map(held -> Bits.position(held, bit, range, isEndGiven)).orElse(-(long) bit));
    }
  }

  /** BITFIELD without writes, BITFIELD_RO: a number for each step. */
  record GetBitFields(Bytes key, List<BitField.Step> steps) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return numbers(BitField.apply(value.orElse(Bytes.EMPTY), steps).numbers());
    }

    /** The reply of BITFIELD, with nil for each number that overflowed. */
    public static RespValue numbers(List<OptionalLong> numbers) {
      var replies = new ArrayList<RespValue>(numbers.size());
      numbers.forEach(
          number -> replies.add(number.isPresent() ? RespValue.integer(number.getAsLong()) : RespValue.NIL));
      return RespValue.array(replies);
    }
  }

  /** DUMP: the value in the format that RESTORE reads, or nil. */
  record Dump(Bytes key) implements OfValue {
    @Override
    public RespValue reply(Optional<Bytes> value) {
      return value.map(held -> RespValue.bulk(DumpPayload.of(held))).orElse(RespValue.NIL);
    }
  }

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

    /** @param maxBytes the memory that the search may use */
    public RespValue reply(Bytes a, Bytes b, long maxBytes) {
      if (CommonSubsequence.memoryBytes(a, b) > maxBytes) {
        return RespValue.error(Errors.LCS_MEMORY);
      }
      var common = CommonSubsequence.of(a, b);
      return switch (form) {
        case TEXT -> RespValue.bulk(common.text());
        case LENGTH -> RespValue.integer(common.text().size());
        case INDEXES -> RespValue.map(RespValue.bulk("matches"),
            RespValue
                .array(common.matches().stream().filter(match -> match.size() >= leastSize).map(this::match).toList()),
            RespValue.bulk("len"), RespValue.integer(common.text().size()));
      };
    }

    private RespValue match(CommonSubsequence.Match match) {
      var places = new ArrayList<>(List.of(span(match.first(), match.size()), span(match.second(), match.size())));
      if (withSizes) {
        places.add(RespValue.integer(match.size()));
      }
      return RespValue.array(places);
    }

    private static RespValue span(int from, int size) {
      return RespValue.array(RespValue.integer(from), RespValue.integer(from + size - 1L));
    }
  }

  /**
   * BITOP: combines the sources and writes the result to the destination. An empty result deletes the destination. The
   * reply is the size of the result.
   */
  record BitOp(Bits.Operation operation, Bytes destination, List<Bytes> sources) implements DataCommand {
    @Override
    public Access access() {
      return Access.WRITE;
    }

    @Override
    public List<Bytes> keys() {
      return Command.keys(destination, sources);
    }
  }

  /** PFCOUNT: the estimated number of distinct elements in these HyperLogLogs together. */
  record PfCount(List<Bytes> keys) implements DataCommand {}
}
