package dev.torc.script.value;

import java.util.ArrayDeque;

/** Finds all values that a run can still reach, and adds up their sizes. */
public final class LiveValues {
  private final ArrayDeque<Tracked> open = new ArrayDeque<>();
  private final int count;
  private long bytes;

  LiveValues(int count) {
    this.count = count;
  }

  public void add(Object value) {
    if (value instanceof Tracked tracked && tracked.isNewTo(count)) {
      open.add(tracked);
    }
  }

  public void addAll(Object[] values) {
    for (var value : values) {
      add(value);
    }
  }

  /** Memory that belongs to no value, such as the registers of a call. */
  public void addBytes(long more) {
    bytes += more;
  }

  long total() {
    while (!open.isEmpty()) {
      var value = open.removeLast();
      bytes += value.footprint();
      value.reach(this);
    }
    return bytes;
  }
}
