package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.resp.RespValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** Commands on one hash. */
public sealed interface HashCommand extends CollectionCommand, Command.OneKey {
  @Override
  default Access access() {
    return Access.WRITE;
  }

  /** A field and its value. */
  record Field(Bytes name, Bytes value) {}

  /** A command that only reads. */
  sealed interface Read extends HashCommand {
    @Override
    default Access access() {
      return Access.READ;
    }
  }

  // ---- reads of named fields

  /** A command that reads fields by their names, and whose reply depends only on their values. */
  sealed interface OfFields extends Read {
    List<Bytes> fields();

    /** @param values in the order of the fields; empty for a field that does not exist */
    RespValue reply(List<Optional<Bytes>> values);
  }

  /** <a href="https://redis.io/commands/hget">HGET</a>: the value, or nil. */
  record Get(Bytes key, Bytes field) implements OfFields {
    @Override
    public List<Bytes> fields() {
      return List.of(field);
    }

    @Override
    public RespValue reply(List<Optional<Bytes>> values) {
      return bulk(values.getFirst());
    }
  }

  /** HMGET: the values, with nil for each field that does not exist. */
  record MGet(Bytes key, List<Bytes> fields) implements OfFields {
    @Override
    public RespValue reply(List<Optional<Bytes>> values) {
      return bulks(values);
    }
  }

  /** Reads whether one field exists, and the size of its value. */
  sealed interface OfSize extends Read {
    Bytes field();

    /** @param size empty if the field does not exist */
    RespValue reply(Optional<Integer> size);
  }

  /** HEXISTS: 1 or 0. */
  record Exists(Bytes key, Bytes field) implements OfSize {
    @Override
    public RespValue reply(Optional<Integer> size) {
      return size.isPresent() ? RespValue.ONE : RespValue.ZERO;
    }
  }

  /** HSTRLEN: the size of the value in bytes; 0 if the field does not exist. */
  record StrLen(Bytes key, Bytes field) implements OfSize {
    @Override
    public RespValue reply(Optional<Integer> size) {
      return RespValue.integer(size.orElse(0));
    }
  }

  /** HTTL, HPTTL, HEXPIRETIME, HPEXPIRETIME: a number for each field. */
  record Ttl(Bytes key, TtlForm form, List<Bytes> fields) implements Read {
    private static final long NO_FIELD = -2;
    private static final long NO_EXPIRY = -1;

    /**
     * @param expiriesUnixMillis in the order of the fields. A field that does not exist has none, and one that does not
     *   expire has 0
     */
    public RespValue reply(List<OptionalLong> expiriesUnixMillis, long nowUnixMillis) {
      var numbers = new ArrayList<RespValue>(expiriesUnixMillis.size());
      for (var expiry : expiriesUnixMillis) {
        numbers.add(RespValue.integer(expiry.isEmpty()
            ? NO_FIELD
            : expiry.getAsLong() == 0 ? NO_EXPIRY : figure(expiry.getAsLong(), nowUnixMillis)));
      }
      return RespValue.array(numbers);
    }

    /** Redis rounds the seconds of a field up, and those of a key to the nearest. */
    private long figure(long expiryUnixMillis, long nowUnixMillis) {
      return switch (form) {
        case SECONDS_LEFT -> (Math.max(0, expiryUnixMillis - nowUnixMillis) + 999) / 1000;
        case UNIX_SECONDS -> (expiryUnixMillis + 999) / 1000;
        case MILLIS_LEFT, UNIX_MILLIS -> form.figure(expiryUnixMillis, nowUnixMillis);
      };
    }
  }

  // ---- reads of the whole hash

  /** A command that reads all fields, and whose reply depends only on them. */
  sealed interface OfHash extends Read {
    /** @param fields empty if the key does not exist */
    RespValue reply(List<Field> fields, RandomGenerator random);
  }

  /** HGETALL: a map. */
  record GetAll(Bytes key) implements OfHash {
    @Override
    public RespValue reply(List<Field> fields, RandomGenerator random) {
      return new RespValue.MapReply(namesAndValues(fields));
    }
  }

  /** HKEYS: the names. */
  record Names(Bytes key) implements OfHash {
    @Override
    public RespValue reply(List<Field> fields, RandomGenerator random) {
      return names(fields);
    }
  }

  /** HVALS: the values, in the order of HKEYS. */
  record Values(Bytes key) implements OfHash {
    @Override
    public RespValue reply(List<Field> fields, RandomGenerator random) {
      return RespValue.array(fields.stream().map(field -> RespValue.bulk(field.value())).toList());
    }
  }

  /**
   * HRANDFIELD: random fields.
   *
   * @param draw empty: the reply is one name or nil, not an array
   */
  record RandomField(Bytes key, Optional<Draw> draw, boolean withValues) implements OfHash {
    @Override
    public RespValue reply(List<Field> fields, RandomGenerator random) {
      if (draw.isEmpty()) {
        return fields.isEmpty() ? RespValue.NIL : RespValue.bulk(fields.get(random.nextInt(fields.size())).name());
      }
      var drawn = draw.get().from(fields, random);
      return withValues ? new RespValue.Pairs(namesAndValues(drawn)) : names(drawn);
    }
  }

  /** HLEN: the number of fields. */
  record Len(Bytes key) implements Read {}

  /**
   * HSCAN: a part of the fields, and the cursor of the next part.
   *
   * @param cursor unsigned; 0 starts a new scan
   * @param pattern for the names; empty for all fields
   * @param count about how many fields to examine, at least 1
   */
  record Scan(Bytes key, long cursor, Optional<Glob> pattern, long count, boolean namesOnly) implements Read {
    /**
     * @param fields all that were examined
     * @param next 0 if there are no more
     */
    public RespValue reply(List<Field> fields, long next) {
      var matcher = new GlobMatcher();
      var found = matcher.filter(pattern, fields, Field::name);
      return matcher.orError(RespValue.array(RespValue.bulk(Long.toUnsignedString(next)),
          namesOnly ? names(found) : RespValue.array(namesAndValues(found))));
    }
  }

  // ---- writes

  /**
   * HSET, HMSET. If a field is named twice, its last value is stored.
   *
   * @param returnsCount whether the reply is the number of new fields, not OK
   */
  record Set(Bytes key, List<Field> fields, boolean returnsCount) implements HashCommand {}

  /** HDEL: the number of fields that existed. */
  record Del(Bytes key, List<Bytes> fields) implements HashCommand {}

  /** HSETNX: 1 if the field did not exist and was set, else 0. */
  record SetNx(Bytes key, Bytes field, Bytes value) implements HashCommand {}

  /**
   * HINCRBY: the sum. A field that does not exist counts as 0. Another value than an integer is
   * {@link dev.torc.protocol.command.error.Errors#HASH_NOT_AN_INTEGER}. The field keeps its expiry.
   */
  record IncrBy(Bytes key, Bytes field, long by) implements HashCommand {}

  /**
   * HINCRBYFLOAT: the sum, in the format of {@code FloatText}. A field that does not exist counts as 0. Another value
   * than a number is {@link dev.torc.protocol.command.error.Errors#HASH_NOT_A_FLOAT}. The field keeps its expiry.
   */
  record IncrByFloat(Bytes key, Bytes field, BigDecimal by) implements HashCommand {}

  // ---- writes of the expiry of fields

  /**
   * HEXPIRE, HPEXPIRE, HEXPIREAT, HPEXPIREAT: for each field, one of the numbers below.
   *
   * @param expiry an {@link Expiry.At} or {@link Expiry.In}, at least 0. A time in the past deletes the field
   */
  record Expire(Bytes key, Expiry expiry, ExpireRule rule, List<Bytes> fields) implements HashCommand {
    public static final long NO_FIELD = -2;
    public static final long NOT_ALLOWED = 0;
    public static final long SET = 1;
    public static final long DELETED = 2;
  }

  /** HPERSIST: for each field, one of the numbers below. */
  record Persist(Bytes key, List<Bytes> fields) implements HashCommand {
    public static final long NO_FIELD = -2;
    public static final long NO_EXPIRY = -1;
    public static final long REMOVED = 1;
  }

  /**
   * HGETEX: the values as in HMGET.
   *
   * @param expiry empty: the expiry times do not change. {@link Expiry#NONE} is PERSIST. A time in the past deletes the
   *   fields
   */
  record GetEx(Bytes key, Optional<Expiry> expiry, List<Bytes> fields) implements HashCommand {
    public RespValue reply(List<Optional<Bytes>> values) {
      return bulks(values);
    }
  }

  /** HGETDEL: the values as in HMGET, and deletes the fields. */
  record GetDel(Bytes key, List<Bytes> fields) implements HashCommand {
    public RespValue reply(List<Optional<Bytes>> values) {
      return bulks(values);
    }
  }

  /**
   * HSETEX: 1 if the fields were set, else 0 and no field changes.
   *
   * @param expiry of all fields. {@link Expiry#KEEP_TTL} keeps that of each field. A time in the past deletes the
   *   fields
   */
  record SetEx(Bytes key, FieldRule rule, Expiry expiry, List<Field> fields) implements HashCommand {}

  /** When HSETEX sets its fields. */
  enum FieldRule {
    ALWAYS,
    /** None of the fields exists. */
    FNX,
    /** All fields exist. */
    FXX;

    /** @param existing how many of the fields exist */
    public boolean allows(int existing, int fields) {
      return this == ALWAYS || existing == (this == FNX ? 0 : fields);
    }
  }

  private static RespValue bulk(Optional<Bytes> value) {
    return value.map(RespValue::bulk).orElse(RespValue.NIL);
  }

  private static RespValue bulks(List<Optional<Bytes>> values) {
    return RespValue.array(values.stream().map(HashCommand::bulk).toList());
  }

  private static RespValue names(List<Field> fields) {
    return RespValue.array(fields.stream().map(field -> RespValue.bulk(field.name())).toList());
  }

  private static List<RespValue> namesAndValues(List<Field> fields) {
    var replies = new ArrayList<RespValue>(2 * fields.size());
    for (var field : fields) {
      replies.add(RespValue.bulk(field.name()));
      replies.add(RespValue.bulk(field.value()));
    }
    return replies;
  }
}
