package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import java.util.Arrays;
import java.util.Collection;

/** For each slot, the epoch in which the set of its owners or next owners last changed. Immutable. */
public final class SlotEpochs {
  private final long[] epochs;

  private SlotEpochs(long[] epochs) {
    this.epochs = epochs;
  }

  public static SlotEpochs all(long epoch) {
    var epochs = new long[Slot.COUNT];
    Arrays.fill(epochs, epoch);
    return new SlotEpochs(epochs);
  }

  public static SlotEpochs of(long[] epochs) {
    if (epochs.length != Slot.COUNT) {
      throw new IllegalArgumentException(epochs.length + " slots");
    }
    return new SlotEpochs(epochs.clone());
  }

  public long of(int slot) {
    return epochs[slot];
  }

  /** The first slot behind this one with another epoch. */
  public int endOfRun(int slot) {
    int end = slot + 1;
    while (end < Slot.COUNT && epochs[end] == epochs[slot]) {
      end++;
    }
    return end;
  }

  SlotEpochs with(Collection<Integer> slots, long epoch) {
    var changed = epochs.clone();
    slots.forEach(slot -> changed[slot] = epoch);
    return new SlotEpochs(changed);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotEpochs that && Arrays.equals(epochs, that.epochs);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(epochs);
  }
}
