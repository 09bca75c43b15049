package dev.torc.cluster.data.table;

import dev.torc.cluster.data.ring.SplitMix64;
import java.util.ArrayList;
import java.util.List;

/**
 * Values by a 64-bit id. Open addressing with linear probing, without boxing. The order depends on the ids alone, so a
 * simulation with one seed always runs the same way.
 */
public final class LongTable<V> {
  private long[] ids = new long[64];
  private Object[] values = new Object[64];
  private int size;

  public int size() {
    return size;
  }

  public V find(long id) {
    return cast(values[place(id)]);
  }

  public void put(long id, V value) {
    if (size * 2 >= ids.length) {
      grow();
    }
    int at = place(id);
    size += values[at] == null ? 1 : 0;
    ids[at] = id;
    values[at] = value;
  }

  /** Returns the removed value; null if there was none. */
  public V remove(long id) {
    int hole = place(id);
    V removed = cast(values[hole]);
    if (removed == null) {
      return null;
    }
    size--;
    int mask = ids.length - 1;
    for (int next = hole + 1 & mask; values[next] != null; next = next + 1 & mask) {
      int home = home(ids[next]);
      boolean mayMove = (next - home & mask) >= (next - hole & mask);
      if (mayMove) {
        ids[hole] = ids[next];
        values[hole] = values[next];
        hole = next;
      }
    }
    values[hole] = null;
    return removed;
  }

  /** Returns a copy. */
  public List<V> values() {
    var all = new ArrayList<V>(size);
    for (var value : values) {
      if (value != null) {
        all.add(cast(value));
      }
    }
    return all;
  }

  private int place(long id) {
    int mask = ids.length - 1;
    int at = home(id);
    while (values[at] != null && ids[at] != id) {
      at = at + 1 & mask;
    }
    return at;
  }

  private int home(long id) {
    return (int) (id * SplitMix64.GAMMA >>> 40) & ids.length - 1;
  }

  private void grow() {
    var oldIds = ids;
    var oldValues = values;
    ids = new long[oldIds.length * 2];
    values = new Object[ids.length];
    for (int i = 0; i < oldIds.length; i++) {
      if (oldValues[i] != null) {
        int at = place(oldIds[i]);
        ids[at] = oldIds[i];
        values[at] = oldValues[i];
      }
    }
  }

  @SuppressWarnings("unchecked")
  private V cast(Object value) {
    return (V) value;
  }
}
