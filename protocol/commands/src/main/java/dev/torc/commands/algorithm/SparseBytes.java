package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A string of which only some parts are in memory. All other bytes are zeros.
 *
 * @param parts by their offsets. They do not overlap
 */
public record SparseBytes(int length, NavigableMap<Integer, Bytes> parts) implements Bits.Source {
  private static final byte[] ZEROS = new byte[1 << 10];

  public static SparseBytes zeros(int length) {
    return new SparseBytes(length, new TreeMap<>());
  }

  public static SparseBytes of(Bytes whole) {
    return endingWith(0, whole);
  }

  public static SparseBytes endingWith(int offset, Bytes part) {
    return zeros(offset + part.size()).put(offset, part);
  }

  /** Adds a part, or replaces the one at this offset. */
  public SparseBytes put(int offset, Bytes part) {
    parts.put(offset, part);
    return this;
  }

  @Override
  public SparseBytes covering(int from, int to) {
    return this;
  }

  /** The parts that may have bytes from one offset to before the other. */
  NavigableMap<Integer, Bytes> around(int from, int to) {
    var before = parts.floorKey(from);
    return parts.subMap(before == null ? from : before, true, to, false);
  }

  public Bytes slice(int from, int to) {
    var only = parts.get(from);
    return only != null && only.size() == to - from ? only : Bytes.of(copyInto(new byte[to - from], from));
  }

  public Bytes whole() {
    return slice(0, length);
  }

  /** How many zeros lie between the parts. */
  public long gapBytes() {
    return length - parts.values().stream().mapToLong(Bytes::size).sum();
  }

  /** Copies the parts over other bytes of a string, which begin at the offset. */
  public byte[] copyInto(byte[] target, int offset) {
    around(offset, offset + target.length).forEach((start, part) -> {
      int from = Math.max(start, offset);
      int to = Math.min(start + part.size(), offset + target.length);
      if (from < to) {
        System.arraycopy(part.array(), from - start, target, from - offset, to - from);
      }
    });
    return target;
  }

  /** The indexes of the segments of this size that the parts lie in. */
  public NavigableSet<Integer> segments(int size, boolean withZeros) {
    var indexes = new TreeSet<Integer>();
    parts.forEach((start, part) -> {
      for (int from = 0, to; from < part.size(); from = to) {
        to = Math.min(part.size(), from + size - (start + from) % size);
        if (withZeros || !areZeros(part.array(), from, to)) {
          indexes.add((start + from) / size);
        }
      }
    });
    return indexes;
  }

  public static boolean areZeros(byte[] bytes, int from, int to) {
    for (int at = from; at < to; at += ZEROS.length) {
      int count = Math.min(ZEROS.length, to - at);
      if (!Arrays.equals(bytes, at, at + count, ZEROS, 0, count)) {
        return false;
      }
    }
    return true;
  }
}
