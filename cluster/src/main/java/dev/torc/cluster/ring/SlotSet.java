package dev.torc.cluster.ring;

import dev.torc.cluster.key.Slot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;

/** An immutable set of slots. */
public final class SlotSet {
  public static final SlotSet NONE = new SlotSet(new long[Slot.COUNT / Long.SIZE]);
  public static final SlotSet ALL = all();

  private final long[] words;

  private SlotSet(long[] words) {
    this.words = words;
  }

  /**
   * The slots of which both nodes are replicas.
   *
   * @param replicas N of the keys; 0 is the ring's
   */
  public static SlotSet shared(Ring ring, NodeId one, NodeId other, int replicas) {
    var words = new long[Slot.COUNT / Long.SIZE];
    for (int from = 0, end; from < Slot.COUNT; from = end) {
      end = ring.endOfRun(from);
      var list = ring.preferenceList(from, replicas);
      boolean isShared = list.contains(one) && list.contains(other);
      for (int slot = from; slot < end && isShared; slot++) {
        words[slot >> 6] |= 1L << slot;
      }
    }
    return new SlotSet(words);
  }

  public static SlotSet of(int... slots) {
    var words = new long[Slot.COUNT / Long.SIZE];
    for (int slot : slots) {
      words[slot >> 6] |= 1L << slot;
    }
    return new SlotSet(words);
  }

  public static SlotSet of(List<SlotRange> ranges) {
    if (ranges.equals(SlotRange.ALL)) {
      return ALL;
    }
    var bits = new BitSet(Slot.COUNT);
    ranges.forEach(range -> bits.set(range.from(), range.to() + 1));
    return new SlotSet(Arrays.copyOf(bits.toLongArray(), Slot.COUNT / Long.SIZE));
  }

  public static SlotSet where(IntPredicate condition) {
    var words = new long[Slot.COUNT / Long.SIZE];
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      words[slot >> 6] |= condition.test(slot) ? 1L << slot : 0;
    }
    return new SlotSet(words);
  }

  private static SlotSet all() {
    var words = new long[Slot.COUNT / Long.SIZE];
    Arrays.fill(words, -1L);
    return new SlotSet(words);
  }

  public boolean contains(int slot) {
    return (words[slot >> 6] >>> slot & 1) != 0;
  }

  public SlotSet union(SlotSet other) {
    return other == this ? this : combined(other, (own, others) -> own | others);
  }

  public boolean containsAll(List<SlotRange> ranges) {
    return equals(union(of(ranges)));
  }

  public SlotSet intersection(SlotSet other) {
    return combined(other, (own, others) -> own & others);
  }

  private SlotSet combined(SlotSet other, LongBinaryOperator operator) {
    var both = new long[words.length];
    Arrays.setAll(both, i -> operator.applyAsLong(words[i], other.words[i]));
    return Arrays.equals(both, words) ? this : new SlotSet(both);
  }

  /** In ascending order. */
  public List<SlotRange> ranges() {
    if (this == ALL) {
      return SlotRange.ALL;
    }
    var bits = BitSet.valueOf(words);
    var ranges = new ArrayList<SlotRange>();
    for (int from = bits.nextSetBit(0); from >= 0; from = bits.nextSetBit(ranges.getLast().to() + 1)) {
      ranges.add(new SlotRange(from, bits.nextClearBit(from) - 1));
    }
    return ranges;
  }

  public int size() {
    int size = 0;
    for (long word : words) {
      size += Long.bitCount(word);
    }
    return size;
  }

  public boolean isEmpty() { return size() == 0; }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotSet that && Arrays.equals(words, that.words);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(words);
  }

  @Override
  public String toString() {
    return size() + " slots";
  }
}
