package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** The nodes of each slot. Immutable. Neighbouring slots with the same nodes share one object. */
public final class SlotTable {
  public static final SlotTable EMPTY = of(slot -> Holders.NONE);

  private final Holders[] slots;

  private SlotTable(Holders[] slots) {
    this.slots = slots;
  }

  public static SlotTable of(IntFunction<Holders> nodes) {
    var slots = new Holders[Slot.COUNT];
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var holders = nodes.apply(slot);
      boolean isNew = slot == 0 || holders != slots[slot - 1] && !holders.equals(slots[slot - 1]);
      slots[slot] = isNew ? holders : slots[slot - 1];
    }
    return new SlotTable(slots);
  }

  /** @param slots the nodes of each slot; neighbours with the same nodes share one object */
  public static SlotTable of(Holders[] slots) {
    if (slots.length != Slot.COUNT) {
      throw new IllegalArgumentException(slots.length + " slots");
    }
    return new SlotTable(slots.clone());
  }

  /** {@link Holders#NONE} for a slot that has no nodes in this table. */
  public Holders of(int slot) {
    return slots[slot];
  }

  /**
   * The first slot behind this one that does not share its object, and no slot behind the limit. Work on runs of slots
   * instead of single ones matters: each epoch causes it on every node, and Java has not compiled the code by then.
   */
  public int endOfRun(int slot, int limit) {
    var nodes = slots[slot];
    int end = slot + 1;
    while (end < limit && slots[end] == nodes) {
      end++;
    }
    return end;
  }

  /** The first slot from this one on that has nodes; {@link Slot#COUNT} if there is none. */
  public int next(int from) {
    int slot = from;
    while (slot < Slot.COUNT && slots[slot].isNone()) {
      slot = endOfRun(slot, Slot.COUNT);
    }
    return slot;
  }

  /** Whether the node is listed for any slot. */
  public boolean names(NodeId node) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if ((slot == 0 || slots[slot] != slots[slot - 1]) && slots[slot].nodes().contains(node)) {
        return true;
      }
    }
    return false;
  }

  /** This table with other nodes for some slots. */
  SlotTable with(TreeMap<Integer, Holders> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    var changed = slots.clone();
    changes.forEach((slot, nodes) -> changed[slot] = nodes);
    return new SlotTable(changed);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotTable that && Arrays.equals(slots, that.slots);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(slots);
  }
}
