package dev.torc.cluster.data.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * A sorted map from node ids to values. The ids are in one array, so a look-up is fast; gossip makes some dozens a
 * second in a table of a thousand members. Adding and removing copies the rest of the array, which is seldom needed.
 */
public final class IdTable<V> {
  private long[] ids = new long[8];
  private final List<V> values = new ArrayList<>();

  /** Null for an unknown id. */
  public V get(NodeId id) {
    int place = place(id.value());
    return place < 0 ? null : values.get(place);
  }

  /** Returns the value that was there before, or null. */
  public V put(NodeId id, V value) {
    int place = place(id.value());
    if (place >= 0) {
      return values.set(place, value);
    }
    int at = -place - 1;
    if (values.size() == ids.length) {
      ids = Arrays.copyOf(ids, 2 * ids.length);
    }
    System.arraycopy(ids, at, ids, at + 1, values.size() - at);
    ids[at] = id.value();
    values.add(at, value);
    return null;
  }

  public void remove(NodeId id) {
    int place = place(id.value());
    if (place >= 0) {
      System.arraycopy(ids, place + 1, ids, place, values.size() - place - 1);
      values.remove(place);
    }
  }

  /** All values, ordered by id. This is a view. */
  public List<V> values() {
    return Collections.unmodifiableList(values);
  }

  public int size() {
    return values.size();
  }

  /** As {@link Arrays#binarySearch}, for unsigned numbers. */
  private int place(long id) {
    int low = 0;
    int high = values.size() - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      int order = Long.compareUnsigned(ids[middle], id);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order > 0 ? middle - 1 : high;
    }
    return -low - 1;
  }
}
