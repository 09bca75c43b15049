package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import java.util.ArrayList;
import java.util.List;

/** Neighbouring slots from {@code from} to {@code to}, both included, as in CLUSTER SLOTS and CLUSTER SHARDS. */
public record SlotRange(int from, int to) {
  public static final List<SlotRange> ALL = List.of(new SlotRange(0, Slot.COUNT - 1));

  public SlotRange {
    if (from < 0 || to < from || to >= Slot.COUNT) {
      throw new IllegalArgumentException("slots " + from + " … " + to + " are not a range in 0 … " + (Slot.COUNT - 1));
    }
  }

  /** The slots that are in both lists, which are ascending. A range ends wherever a range of either list ends. */
  public static List<SlotRange> common(List<SlotRange> some, List<SlotRange> others) {
    var common = new ArrayList<SlotRange>();
    for (int i = 0, j = 0; i < some.size() && j < others.size();) {
      int from = Math.max(some.get(i).from, others.get(j).from);
      int to = Math.min(some.get(i).to, others.get(j).to);
      if (from <= to) {
        common.add(new SlotRange(from, to));
      }
      if (some.get(i).to == to) {
        i++;
      } else {
        j++;
      }
    }
    return common;
  }

  /** Adds this range behind the others. It extends the last one if no slot lies between them. */
  public void appendTo(List<SlotRange> ranges) {
    boolean joins = !ranges.isEmpty() && ranges.getLast().to == from - 1;
    ranges.add(joins ? new SlotRange(ranges.removeLast().from, to) : this);
  }

  public int size() {
    return to - from + 1;
  }

  public boolean covers(int slot) {
    return from <= slot && slot <= to;
  }
}
