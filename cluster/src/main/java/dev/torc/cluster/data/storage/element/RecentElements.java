package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.TreeSet;

/**
 * The elements whose records have changed last in a store. While a write is on its way, replicas differ in them, and a
 * range read compares them one by one.
 */
public final class RecentElements {
  private static final int KEPT = 4_096;
  private static final long KEPT_MILLIS = 2_000;
  /** The name of an element may have 64 KB, so fewer long ones are kept. */
  private static final long KEPT_BYTES = 4 << 20;
  /** The greatest number in the first answer. Few writes are on their way at a time. */
  private static final int TOLD_FIRST = 16;
  /** The greatest number in an answer to a coordinator that has compared some already. */
  private static final int TOLD = 200;

  /** Rings of the same length. */
  private final Key[] keys = new Key[KEPT];
  private final long[] changedMillis = new long[KEPT];
  private int next;
  private int size;
  private long bytes;

  /** @param steadyMillis the time of the change */
  public void onChanged(Key element, long steadyMillis) {
    while (size == KEPT || size > 0 && bytes + element.bytes().size() > KEPT_BYTES) {
      int oldest = (next - size-- + KEPT) % KEPT;
      bytes -= keys[oldest].bytes().size();
      keys[oldest] = null;
    }
    size++;
    bytes += element.bytes().size();
    keys[next] = element;
    changedMillis[next] = steadyMillis;
    next = (next + 1) % KEPT;
  }

  /** The ids of the elements of a collection that have changed last, ascending. */
  public List<Bytes> of(Key collection, ValueType type, List<Bytes> apart, long steadyMillis) {
    var ids = new TreeSet<Bytes>();
    int most = apart.isEmpty() ? TOLD_FIRST : TOLD;
    for (int i = 1; i <= KEPT && ids.size() < most; i++) {
      int place = (next - i + KEPT) % KEPT;
      var key = keys[place];
      if (key == null || changedMillis[place] + KEPT_MILLIS < steadyMillis) {
        break;
      }
      if (key.isElementOf(collection) && key.elementId().at(0) == type.ordinal()) {
        ids.add(key.elementId());
      }
    }
    apart.forEach(ids::remove);
    return List.copyOf(ids);
  }
}
