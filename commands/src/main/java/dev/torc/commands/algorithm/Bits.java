package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.DataCommand.BitOp.Operation;
import dev.torc.protocol.command.DataCommand.BitRange;
import java.util.Arrays;
import java.util.Iterator;

/** GETBIT, BITCOUNT, BITPOS and BITOP on values. Bit 0 is the most significant bit of the first byte. */
public final class Bits {
  private Bits() {}

  /** The bits from {@code first} to {@code last}, both included. Empty if {@code first} is greater. */
  private record Span(long first, long last) {
    boolean isEmpty() { return first > last; }
  }

  private static Span span(Bytes value, BitRange range) {
    long size = range.isInBits() ? 8L * value.size() : value.size();
    long first = Math.max(0, range.start() < 0 ? size + range.start() : range.start());
    long last = Math.min(size - 1, Math.max(0, range.end() < 0 ? size + range.end() : range.end()));
    return first > last || range.isInBits() ? new Span(first, last) : new Span(first * 8, last * 8 + 7);
  }

  /** 0 beyond the end of the value. */
  public static int at(Bytes value, long offset) {
    long index = offset >>> 3;
    return index < value.size() ? value.at((int) index) >> 7 - (int) (offset & 7) & 1 : 0;
  }

  /** The number of bits that are 1. */
  public static long count(Bytes value, BitRange range) {
    if (range.start() < 0 && range.end() < 0 && range.start() > range.end()) {
      return 0;
    }
    var span = span(value, range);
    long count = 0;
    for (long bit = span.first(); bit <= span.last();) {
      if ((bit & 7) == 0 && bit + 7 <= span.last()) {
        count += Integer.bitCount(value.at((int) (bit >>> 3)) & 0xff);
        bit += 8;
      } else {
        count += at(value, bit++);
      }
    }
    return count;
  }

  /**
   * The position of the first bit that is {@code bit}, or -1.
   *
   * @param isEndGiven whether the client named the end of the range. If not, zeros follow the value.
   */
  public static long position(Bytes value, int bit, BitRange range, boolean isEndGiven) {
    var span = span(value, range);
    int without = bit == 0 ? 0xff : 0;
    for (long at = span.first(); at <= span.last();) {
      if ((at & 7) == 0 && at + 7 <= span.last() && (value.at((int) (at >>> 3)) & 0xff) == without) {
        at += 8;
      } else if (at(value, at) == bit) {
        return at;
      } else {
        at++;
      }
    }
    return span.isEmpty() || bit == 1 || isEndGiven ? -1 : span.last() + 1;
  }

  /**
   * The result is as long as the longest source. Shorter sources are extended with zeros.
   *
   * @param sources at least one; exactly one for NOT
   */
  public static Bytes combine(Operation operation, Iterator<Bytes> sources) {
    var result = sources.next().array().clone();
    int shortest = result.length;
    for (int i = 0; operation == Operation.NOT && i < result.length; i++) {
      result[i] = (byte) ~result[i];
    }
    while (sources.hasNext()) {
      var source = sources.next().array();
      shortest = Math.min(shortest, source.length);
      if (source.length > result.length) {
        result = Arrays.copyOf(result, source.length);
      }
      combine(operation, source, result);
    }
    if (operation == Operation.AND) {
      // The zeros behind a short source matter only here. So the work follows the sources, not their number.
      Arrays.fill(result, shortest, result.length, (byte) 0);
    }
    return Bytes.of(result);
  }

  private static void combine(Operation operation, byte[] source, byte[] result) {
    for (int i = 0; i < source.length; i++) {
      result[i] = (byte) switch (operation) {
        case AND -> result[i] & source[i];
        case OR -> result[i] | source[i];
        case XOR -> result[i] ^ source[i];
        case NOT -> throw new IllegalArgumentException("NOT has one source");
      };
    }
  }
}
