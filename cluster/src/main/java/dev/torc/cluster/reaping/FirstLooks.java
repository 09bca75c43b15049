package dev.torc.cluster.reaping;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.ReapAnswer.Inspected;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.version.RecordHash;

/**
 * The deletions of some slots that all replicas held alike at the first look. After that look no replica sends an older
 * copy of the key any more. But a copy that was sent before may still arrive. So there is a second look, later than any
 * message can arrive.
 *
 * <p>
 * For each deletion this class keeps a 64-bit hash of the key and of what the replicas held. If the key changes between
 * the looks, its hash changes too, and the deletion counts as not seen before. One hash for several keys would take
 * less memory, but then one key that is written often would keep its neighbours.
 *
 * <p>
 * The hashes are in many small tables, because a small table grows quickly. The first pass ends when there are as many
 * hashes as allowed.
 */
final class FirstLooks {
  private static final int PARTS = 256;
  private static final int SMALLEST = 16;
  /** An empty place in a table. */
  private static final long NONE = 0;

  private final ScanPoint from;
  private final long beforeHlc;
  private final long[][] parts = new long[PARTS][];
  private final int[] sizes = new int[PARTS];
  private int size;
  private ScanPoint to;
  private long lastMillis;

  /** @param beforeHlc later deletions are left out, so that both looks see the same ones */
  FirstLooks(ScanPoint from, long beforeHlc) {
    this.from = from;
    this.to = from;
    this.beforeHlc = beforeHlc;
  }

  void note(Key key, Inspected found) {
    long print = print(key, found);
    int part = part(print);
    if (parts[part] == null) {
      parts[part] = new long[SMALLEST];
    } else if (sizes[part] * 4 >= parts[part].length * 3) {
      grow(part);
    }
    int at = place(parts[part], print);
    if (parts[part][at] == NONE) {
      parts[part][at] = print;
      sizes[part]++;
      size++;
    }
  }

  /** Whether exactly this was found at the first look. */
  boolean contains(Key key, Inspected found) {
    long print = print(key, found);
    var table = parts[part(print)];
    return table != null && table[place(table, print)] != NONE;
  }

  /** All deletions before the point have been looked at. */
  void reach(ScanPoint point, long nowMillis) {
    to = point;
    lastMillis = nowMillis;
  }

  boolean isEmpty() { return size == 0; }

  int size() {
    return size;
  }

  ScanPoint from() {
    return from;
  }

  ScanPoint to() {
    return to;
  }

  /** Where the next first pass starts. */
  ScanPoint next() {
    return to.isEnd() ? ScanPoint.START : to;
  }

  long beforeHlc() {
    return beforeHlc;
  }

  long lastMillis() {
    return lastMillis;
  }

  private static long print(Key key, Inspected found) {
    long hash = RecordHash.of(key, found.record());
    hash = RecordHash.with(hash, (long) key.slot() << 48 | key.position());
    hash = RecordHash.with(hash, key.database());
    return hash == NONE ? 1 : hash;
  }

  private static int part(long print) {
    return (int) (print >>> 56);
  }

  /** The place of the hash, or the empty place where it belongs. */
  private static int place(long[] table, long print) {
    int at = (int) print & table.length - 1;
    while (table[at] != NONE && table[at] != print) {
      at = at + 1 & table.length - 1;
    }
    return at;
  }

  private void grow(int part) {
    var larger = new long[parts[part].length * 2];
    for (long print : parts[part]) {
      if (print != NONE) {
        larger[place(larger, print)] = print;
      }
    }
    parts[part] = larger;
  }
}
