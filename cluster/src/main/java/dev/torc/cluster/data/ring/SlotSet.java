package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** An immutable set of slots. */
public final class SlotSet {
  public static final SlotSet NONE = new SlotSet(new BitSet());
  public static final SlotSet ALL = where(slot -> true);

  private final BitSet bits;

  private SlotSet(BitSet bits) {
    this.bits = bits;
  }

  /**
   * The slots of which both nodes are replicas.
   *
   * @param replicas N of the keys; 0 is the ring's
   */
  public static SlotSet shared(Ring ring, NodeId one, NodeId other, int replicas) {
    var bits = new BitSet(Slot.COUNT);
    for (int from = 0, end; from < Slot.COUNT; from = end) {
      end = ring.endOfRun(from);
      var list = ring.preferenceList(from, replicas);
      bits.set(from, end, list.contains(one) && list.contains(other));
    }
    return new SlotSet(bits);
  }

  public static SlotSet of(int... slots) {
    return of(IntStream.of(slots));
  }

  private static SlotSet of(IntStream slots) {
    return new SlotSet(slots.collect(BitSet::new, BitSet::set, BitSet::or));
  }

  public static SlotSet of(List<SlotRange> ranges) {
    if (ranges.equals(SlotRange.ALL)) {
      return ALL;
    }
    var bits = new BitSet(Slot.COUNT);
    ranges.forEach(range -> bits.set(range.from(), range.to() + 1));
    return new SlotSet(bits);
  }

  public static SlotSet where(IntPredicate condition) {
    return of(IntStream.range(0, Slot.COUNT).filter(condition));
  }

  public boolean contains(int slot) {
    return bits.get(slot);
  }

  public SlotSet union(SlotSet other) {
    return other == this ? this : combined(other, BitSet::or);
  }

  public boolean containsAll(List<SlotRange> ranges) {
    return equals(union(of(ranges)));
  }

  public SlotSet intersection(SlotSet other) {
    return combined(other, BitSet::and);
  }

  private SlotSet combined(SlotSet other, BiConsumer<BitSet, BitSet> operator) {
    var both = new BitSet(Slot.COUNT);
    both.or(bits);
    operator.accept(both, other.bits);
    return both.equals(bits) ? this : new SlotSet(both);
  }

  /** In ascending order. */
  public List<SlotRange> ranges() {
    if (this == ALL) {
      return SlotRange.ALL;
    }
    var ranges = new ArrayList<SlotRange>();
    for (int from = bits.nextSetBit(0); from >= 0; from = bits.nextSetBit(ranges.getLast().to() + 1)) {
      ranges.add(new SlotRange(from, bits.nextClearBit(from) - 1));
    }
    return ranges;
  }

  public int size() {
    return bits.cardinality();
  }

  public boolean isEmpty() { return bits.isEmpty(); }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotSet that && bits.equals(that.bits);
  }

  @Override
  public int hashCode() {
    return bits.hashCode();
  }

  @Override
  public String toString() {
    return size() + " slots";
  }
}
