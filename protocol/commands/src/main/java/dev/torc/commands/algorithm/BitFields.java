package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.BitField.Kind;
import dev.torc.protocol.command.option.BitField.Overflow;
import dev.torc.protocol.command.option.BitField.Step;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** BITFIELD and SETBIT on values. An instance reads and writes one field. */
public final class BitFields {
  private final boolean isSigned;
  private final int bits;
  private final long offset;

  /**
   * The result of all steps.
   *
   * @param value the same bytes if no step writes
   * @param numbers one for each step; empty if its number overflowed and was not written
   */
  public record Result(Bytes value, List<OptionalLong> numbers) {}

  /**
   * The number to store in a field.
   *
   * @param hasFailed whether nothing is written
   */
  private record Fitted(long number, boolean hasFailed) {}

  private BitFields(BitField field) {
    isSigned = field.isSigned();
    bits = field.bits();
    offset = field.offset();
  }

  /** The minimum size of a value in bytes after these steps. Steps that read do not extend it. */
  public static long sizeAfter(List<Step> steps) {
    long size = 0;
    for (var step : steps) {
      if (step.writes()) {
        size = Math.max(size, (step.field().offset() + step.field().bits() - 1 >>> 3) + 1);
      }
    }
    return size;
  }

  /** @param numbers as in a {@link Result} */
  public static RespValue reply(List<OptionalLong> numbers) {
    return RespValue
        .array(numbers.stream().map(it -> it.isPresent() ? RespValue.integer(it.getAsLong()) : RespValue.NIL).toList());
  }

  /** Performs the steps in order. Each step sees the writes of the earlier ones. */
  public static Result apply(Bytes value, List<Step> steps) {
    boolean writes = steps.stream().anyMatch(Step::writes);
    byte[] bytes = writes
        ? Arrays.copyOf(value.array(), (int) Math.max(value.size(), sizeAfter(steps)))
        : value.array();
    var numbers = new ArrayList<OptionalLong>(steps.size());
    for (var step : steps) {
      numbers.add(new BitFields(step.field()).perform(step, bytes));
    }
    return new Result(writes ? Bytes.of(bytes) : value, numbers);
  }

  private OptionalLong perform(Step step, byte[] bytes) {
    long old = read(bytes);
    if (!step.writes()) {
      return OptionalLong.of(old);
    }
    boolean increments = step.kind() == Kind.INCREMENT;
    long from = increments ? old : step.number();
    long by = increments ? step.number() : 0;
    var fitted = isSigned ? fitSigned(from, by, step.overflow()) : fitUnsigned(from, by, step.overflow());
    if (fitted.hasFailed()) {
      return OptionalLong.empty();
    }
    write(bytes, fitted.number());
    return OptionalLong.of(increments ? fitted.number() : old);
  }

  private long read(byte[] bytes) {
    long number = 0;
    for (long bit = offset; bit < offset + bits; bit++) {
      long index = bit >>> 3;
      number = number << 1 | (index < bytes.length ? bytes[(int) index] >> 7 - (int) (bit & 7) & 1 : 0);
    }
    return isSigned ? wrap(number) : number;
  }

  private void write(byte[] bytes, long number) {
    for (int i = 0; i < bits; i++) {
      long bit = offset + i;
      int mask = 1 << 7 - (int) (bit & 7);
      int index = (int) (bit >>> 3);
      boolean isSet = (number >>> bits - 1 - i & 1) == 1;
      bytes[index] = (byte) (isSet ? bytes[index] | mask : bytes[index] & ~mask);
    }
  }

  /**
   * Decides like Redis, even for a SET of a number far below the field's minimum. Redis treats that number as too
   * large.
   */
  private Fitted fitSigned(long from, long by, Overflow overflow) {
    long most = Long.MAX_VALUE >>> 64 - bits;
    long least = -most - 1;
    long room = most - from;
    long roomBelow = least - from;
    if (from > most || bits != 64 && by > room || from >= 0 && by > 0 && by > room) {
      return overflown(from + by, most, overflow);
    }
    if (from < least || bits != 64 && by < roomBelow || from < 0 && by < 0 && by < roomBelow) {
      return overflown(from + by, least, overflow);
    }
    return new Fitted(from + by, false);
  }

  private Fitted fitUnsigned(long from, long by, Overflow overflow) {
    long most = (1L << bits) - 1;
    if (Long.compareUnsigned(from, most) > 0 || by > 0 && by > most - from) {
      return overflown(from + by, most, overflow);
    }
    return by < 0 && by < -from ? overflown(from + by, 0, overflow) : new Fitted(from + by, false);
  }

  private Fitted overflown(long number, long nearest, Overflow overflow) {
    return switch (overflow) {
      case WRAP -> new Fitted(wrap(number), false);
      case SAT -> new Fitted(nearest, false);
      case FAIL -> new Fitted(0, true);
    };
  }

  /** The lowest bits of the number, with the sign if the field is signed. */
  private long wrap(long number) {
    int above = 64 - bits;
    return isSigned ? number << above >> above : number << above >>> above;
  }
}
