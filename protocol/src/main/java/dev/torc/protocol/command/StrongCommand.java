package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Commands that read a key before they write it, as one atomic operation across all coordinators. */
public sealed interface StrongCommand extends Command {
  @Override
  default Access access() {
    return Access.WRITE;
  }

  /** A command about one key. */
  sealed interface OfOneKey extends StrongCommand, OneKey {}

  /**
   * <a href="https://redis.io/commands/set">SET</a> with a condition or GET, SETNX, GETSET.
   *
   * @param returnsOld whether the reply is the old value, written or not; nil if there was none
   */
  record SetIf(Bytes key, Bytes value, Expiry expiry, Condition condition, boolean returnsOld, Form form)
      implements
        OfOneKey {
    /**
     * The reply if the old value is not requested: OK or nil for SET, 1 or 0 for SETNX. GETSET always requests the old
     * value.
     */
    public enum Form {
      SET,
      SETNX,
      GETSET
    }
  }

  /**
   * GETEX: the value, or nil.
   *
   * @param expiry empty: the expiry time does not change. {@link Expiry#NONE} is PERSIST
   */
  record GetEx(Bytes key, Optional<Expiry> expiry) implements OfOneKey {}

  /** Deletes a key if it exists and the condition is true. */
  record Remove(Bytes key, Condition condition, Form form) implements OfOneKey {
    /** GETDEL returns the value or nil. DELEX and Valkey's DELIFEQ return 1 or 0. */
    public enum Form {
      GETDEL,
      DELEX,
      DELIFEQ
    }
  }

  /** INCR, DECR, INCRBY, DECRBY: the sum. A key that does not exist counts as 0. */
  record Add(Bytes key, long by) implements OfOneKey {}

  /** INCRBYFLOAT: the sum, in the format of {@code FloatText}. A key that does not exist counts as 0. */
  record AddDecimal(Bytes key, BigDecimal by) implements OfOneKey {}

  /**
   * INCREX: the new value and what was added. A sum beyond the bounds changes nothing, unless it saturates.
   *
   * @param isDecimal whether the numbers are those of INCRBYFLOAT, or else integers of 64 bits
   * @param expiry empty: the expiry time does not change. {@link Expiry#NONE} is PERSIST
   * @param keepsExpiry whether only a key without an expiry gets this one
   */
  record AddWithin(Bytes key, BigDecimal by, boolean isDecimal, Bounds bounds, Optional<Expiry> expiry,
      boolean keepsExpiry) implements OfOneKey {
    /** Both are included. */
    public record Bounds(BigDecimal lower, BigDecimal upper, boolean saturates) {}
  }

  /** APPEND: the new length. */
  record Append(Bytes key, Bytes value) implements OfOneKey {}

  /**
   * SETRANGE: the new length. An empty value changes nothing.
   *
   * @param offset at least 0. Bytes between the old end and the offset become zero
   */
  record SetRange(Bytes key, long offset, Bytes value) implements OfOneKey {}

  /**
   * SETBIT, and BITFIELD with writes: a number for each step.
   *
   * @param isSetBit whether the reply is the single number, not an array
   */
  record SetBitFields(Bytes key, List<BitField.Step> steps, boolean isSetBit) implements OfOneKey {}

  /**
   * RESTORE: OK, or {@link dev.torc.protocol.command.error.Errors#BUSY_KEY} if the key exists and must not be replaced.
   *
   * @param payload in the format of DUMP
   */
  record Restore(Bytes key, Bytes payload, Expiry expiry, boolean replace) implements OfOneKey {}

  /**
   * EXPIRE, PEXPIRE, EXPIREAT, PEXPIREAT: 1 if the time was set, else 0. A time in the past deletes the key.
   *
   * @param expiry an {@link Expiry.At} or {@link Expiry.In} with any sign
   */
  record Expire(Bytes key, Expiry expiry, ExpireRule rule) implements OfOneKey {}

  /** PERSIST: 1 if the key had an expiry time, else 0. */
  record Persist(Bytes key) implements OfOneKey {}

  /** MSETNX: 1 if no key existed and all were set, else 0 and no key changes. */
  record MSetNx(List<DataCommand.Entry> entries) implements StrongCommand {
    @Override
    public List<Bytes> keys() {
      return entries.stream().map(DataCommand.Entry::key).toList();
    }
  }

  /** MSETEX: 1 if the condition holds for all keys, so that they were set. Else 0. */
  record MSetEx(List<DataCommand.Entry> entries, Condition condition, Expiry expiry) implements StrongCommand {
    @Override
    public List<Bytes> keys() {
      return entries.stream().map(DataCommand.Entry::key).toList();
    }
  }

  /**
   * RENAME returns OK. RENAMENX returns 1, or 0 if {@code to} exists. Both return
   * {@link dev.torc.protocol.command.error.Errors#NO_SUCH_KEY} if {@code
   * from} does not exist. The expiry time is kept.
   */
  record Rename(Bytes from, Bytes to, boolean onlyIfAbsent) implements StrongCommand {
    @Override
    public List<Bytes> keys() {
      return List.of(from, to);
    }
  }

  /**
   * COPY: 1, or 0 if nothing was copied. That happens if {@code from} does not exist, or if {@code to} exists and must
   * not be replaced. The expiry time is copied.
   *
   * @param database of {@code to}; empty for the selected one. Two keys with one name are in different databases
   */
  record Copy(Bytes from, Bytes to, OptionalInt database, boolean replace) implements StrongCommand {
    @Override
    public List<Bytes> keys() {
      return List.of(from, to);
    }
  }

  /**
   * MOVE: 1 if the key was moved to the other database, else 0. That happens if it does not exist, or if it exists in
   * both databases.
   */
  record Move(Bytes key, int database) implements OfOneKey {}

  /**
   * KV.CAS: sets the key if it was not written since the context was read.
   *
   * @param context from KV.GET. Empty: the key must never have been written
   */
  record KvCas(Bytes key, Bytes context, Bytes value, Expiry expiry) implements OfOneKey {}

  /** PFADD: 1 if the HyperLogLog was created or changed, else 0. */
  record PfAdd(Bytes key, List<Bytes> elements) implements OfOneKey {}

  /** PFMERGE: OK. The first key gets the elements of all others. */
  record PfMerge(List<Bytes> keys) implements StrongCommand {}
}
