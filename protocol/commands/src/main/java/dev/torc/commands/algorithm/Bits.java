package dev.torc.commands.algorithm;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.DataCommand.BitOp.Operation;
import dev.torc.protocol.command.DataCommand.BitRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;

/**
 * GETBIT, BITCOUNT, BITPOS and BITOP on values. Bit 0 is the most significant bit of the first byte. They spend no time
 * on the zeros between the parts of a value.
 */
public final class Bits {
  /** A search reads so many bytes first, and four times as many after each miss. */
  private static final int FIRST_SEARCHED_BYTES = 256;

  /** A value that is read in parts. */
  public interface Source {
    int length();

    /** The result has at least the bytes from one offset to before the other. The value has both offsets. */
    SparseBytes covering(int from, int to);

    /** Whether zeros stand for bytes that must be fetched first. The result does not count then. */
    default boolean hasGuessed() {
      return false;
    }
  }

  private Bits() {}

  /** The bits from {@code first} to {@code last}, both included. Empty if {@code first} is greater. */
  private record Span(long first, long last) {
    boolean isEmpty() { return first > last; }

    int fromByte() {
      return (int) (first >>> 3);
    }

    int toByte() {
      return (int) (last >>> 3) + 1;
    }

    /** What lies in a part of the value, counted from the beginning of that part. */
    Span within(Map.Entry<Integer, Bytes> part) {
      long start = 8L * part.getKey();
      return new Span(Math.max(0, first - start), Math.min(8L * part.getValue().size() - 1, last - start));
    }
  }

  private static Span span(Source value, BitRange range) {
    long size = range.isInBits() ? 8L * value.length() : value.length();
    long first = Math.max(0, range.start() < 0 ? size + range.start() : range.start());
    long last = Math.min(size - 1, Math.max(0, range.end() < 0 ? size + range.end() : range.end()));
    return first > last || range.isInBits() ? new Span(first, last) : new Span(first * 8, last * 8 + 7);
  }

  private static Iterable<Map.Entry<Integer, Bytes>> parts(Source value, Span span) {
    return value.covering(span.fromByte(), span.toByte()).around(span.fromByte(), span.toByte()).entrySet();
  }

  /** 0 beyond the end of the value. */
  public static int at(Bytes value, long offset) {
    long index = offset >>> 3;
    return index < value.size() ? value.at((int) index) >> 7 - (int) (offset & 7) & 1 : 0;
  }

  /** The number of bits that are 1. */
  public static long count(Source value, BitRange range) {
    var span = span(value, range);
    if (span.isEmpty() || (range.start() < 0 && range.end() < 0 && range.start() > range.end())) {
      return 0;
    }
    long count = 0;
    for (var part : parts(value, span)) {
      count += countIn(part.getValue(), span.within(part));
    }
    return count;
  }

  private static long countIn(Bytes part, Span span) {
    long count = 0;
    for (long bit = span.first(); bit <= span.last();) {
      if (beginsWord(bit, span)) {
        count += Long.bitCount(BigEndian.read(part, (int) (bit >>> 3)));
        bit += Long.SIZE;
      } else {
        count += at(part, bit++);
      }
    }
    return count;
  }

  private static boolean beginsWord(long bit, Span span) {
    return (bit & 7) == 0 && bit + Long.SIZE - 1 <= span.last();
  }

  /**
   * The position of the first bit that is {@code bit}, or -1.
   *
   * @param isEndGiven whether the client named the end of the range. If not, zeros follow the value.
   */
  public static long position(Source value, int bit, BitRange range, boolean isEndGiven) {
    var span = span(value, range);
    for (long first = span.first(), bits = 8L * FIRST_SEARCHED_BYTES; first <= span.last(); first += bits, bits *= 4) {
      long found = search(value, bit, new Span(first, Math.min(span.last(), first + bits - 1)));
      if (found >= 0 || value.hasGuessed()) {
        return found;
      }
    }
    return span.isEmpty() || bit == 1 || isEndGiven ? -1 : span.last() + 1;
  }

  private static long search(Source value, int bit, Span span) {
    long next = span.first();
    for (var part : parts(value, span)) {
      long start = 8L * part.getKey();
      if (bit == 0 && next < start) {
        return next;
      }
      long found = searchIn(part.getValue(), bit, span.within(part));
      if (found >= 0) {
        return start + found;
      }
      next = Math.max(next, start + 8L * part.getValue().size());
    }
    return bit == 0 && next <= span.last() ? next : -1;
  }

  private static long searchIn(Bytes part, int bit, Span span) {
    long without = bit == 0 ? -1 : 0;
    for (long at = span.first(); at <= span.last();) {
      if (beginsWord(at, span) && BigEndian.read(part, (int) (at >>> 3)) == without) {
        at += Long.SIZE;
      } else if (at(part, at) == bit) {
        return at;
      } else {
        at++;
      }
    }
    return -1;
  }

  /**
   * The result is as long as the longest source. Shorter sources are extended with zeros.
   *
   * @param sources at least one; exactly one for NOT
   */
  public static SparseBytes combine(Operation operation, Iterator<SparseBytes> sources) {
    var result = new Combination();
    var first = sources.next();
    if (operation == Operation.NOT) {
      var inverted = first.copyInto(new byte[first.length()], 0);
      for (int i = 0; i < inverted.length; i++) {
        inverted[i] = (byte) ~inverted[i];
      }
      return SparseBytes.of(Bytes.of(inverted));
    }
    if (operation.comparesWithFirst()) {
      return compare(operation, first, sources);
    }
    result.add(Operation.OR, first);
    if (operation != Operation.ONE) {
      sources.forEachRemaining(source -> result.add(operation, source));
      return result.finish();
    }
    var repeated = new Combination();
    sources.forEachRemaining(source -> {
      var shared = new Combination().add(Operation.OR, source).add(Operation.AND, result.view());
      repeated.add(Operation.OR, shared.finish());
      result.add(Operation.OR, source);
    });
    return result.add(Operation.XOR, repeated.finish()).finish();
  }

  private static SparseBytes compare(Operation operation, SparseBytes first, Iterator<SparseBytes> sources) {
    var others = new Combination();
    sources.forEachRemaining(source -> others.add(Operation.OR, source));
    var shared = new Combination().add(Operation.OR, first).add(Operation.AND, others.view());
    return operation == Operation.ANDOR
        ? shared.finish()
        : shared.add(Operation.XOR, operation == Operation.DIFF ? first : others.finish()).finish();
  }

  /** Has only the blocks in which a bit may be set. So the work follows what the sources store. */
  private static final class Combination {
    private static final int BLOCK_BYTES = 1 << 10;

    private final SparseBytes blocks = SparseBytes.zeros(0);
    private final byte[] other = new byte[BLOCK_BYTES];
    private int length;

    /** @param operation AND, OR or XOR */
    private Combination add(Operation operation, SparseBytes source) {
      length = Math.max(length, source.length());
      var indexes = source.segments(BLOCK_BYTES, false);
      if (operation == Operation.AND) {
        blocks.parts().keySet().removeIf(offset -> !indexes.contains(offset / BLOCK_BYTES));
        indexes.removeIf(index -> !blocks.parts().containsKey(index * BLOCK_BYTES));
      }
      for (int index : indexes) {
        var block = blocks.parts().computeIfAbsent(index * BLOCK_BYTES, offset -> Bytes.of(new byte[BLOCK_BYTES]));
        Arrays.fill(other, (byte) 0);
        apply(operation, source.copyInto(other, index * BLOCK_BYTES), block.array());
      }
      return this;
    }

    /** Its last block may be longer than the string. */
    private SparseBytes view() {
      return new SparseBytes(length, blocks.parts());
    }

    private static void apply(Operation operation, byte[] source, byte[] result) {
      int ofBoth = operation == Operation.XOR ? 0 : -1;
      int ofOne = operation == Operation.AND ? 0 : -1;
      for (int i = 0; i < BLOCK_BYTES; i++) {
        result[i] = (byte) ((result[i] & source[i] & ofBoth) | ((result[i] ^ source[i]) & ofOne));
      }
    }

    private SparseBytes finish() {
      blocks.parts().replaceAll(
          (offset, block) -> length - offset < BLOCK_BYTES ? block.slice(0, length - offset) : block);
      return new SparseBytes(length, blocks.parts());
    }
  }
}
