package dev.torc.verticles.loop;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The approximate sizes of the values of keys. With them, a read of a large value can wait for memory before it starts.
 *
 * <p>
 * Keys share entries by their hash, and an entry holds the last size that was seen. At the start of a node with data no
 * size is known, and the largest is assumed. The budget for replies then admits only a few reads at a time. So the
 * assumed size falls while unknown values turn out to be small.
 *
 * <p>
 * All event loops write without synchronisation. A wrong size costs a read some waiting, or gives it memory before its
 * turn.
 */
public final class ValueSizes implements ReplyHold.Sizes {
  /** A full pipeline of smaller values stays within a few MB. */
  static final int ABOVE_BYTES = 8 << 10;

  private static final int PLACES = 1 << 16;
  private static final int REACHED_PLACES = 1 << 12;
  private static final int UNKNOWN = -1;
  /** Each unknown value lowers the assumed size by one part in so many. About 45 small values halve it. */
  private static final int FADING = 64;

  private final int[] largeBytes = new int[PLACES];
  /** The hash of a key, and an offset. */
  private final AtomicLongArray reached = new AtomicLongArray(REACHED_PLACES);
  /** Most nodes never have a large value. Their reads need not wait for the table to come from memory. */
  private volatile boolean hadLarge;
  private int assumedBytes;

  /** @param assumedBytes the size of an unknown value at first; 0 for a node without data */
  public ValueSizes(int assumedBytes) {
    this.assumedBytes = assumedBytes;
    Arrays.fill(largeBytes, assumedBytes > 0 ? UNKNOWN : 0);
    hadLarge = assumedBytes > 0;
  }

  @Override
  public long expected(Bytes key) {
    int seen = hadLarge ? largeBytes[place(key)] : 0;
    return seen == UNKNOWN ? assumedBytes : seen;
  }

  @Override
  public long known(Bytes key) {
    return hadLarge ? Math.max(0, largeBytes[place(key)]) : 0;
  }

  public void saw(Bytes key, long bytes) {
    int large = bytes > ABOVE_BYTES ? (int) Math.min(Integer.MAX_VALUE, bytes) : 0;
    int before = hadLarge ? largeBytes[place(key)] : 0;
    if (before == UNKNOWN) {
      assumedBytes = Math.max(Math.max(large, ABOVE_BYTES), assumedBytes - assumedBytes / FADING);
    }
    if (before != large) {
      largeBytes[place(key)] = large;
      hadLarge = true;
    }
  }

  @Override
  public long reached(Bytes key) {
    long entry = reached.get(place(key) % REACHED_PLACES);
    return (int) (entry >>> Integer.SIZE) == key.hashCode() ? (int) entry : 0;
  }

  @Override
  public void onReached(Bytes key, long offset) {
    reached.set(place(key) % REACHED_PLACES,
        (long) key.hashCode() << Integer.SIZE | Math.clamp(offset, (int) reached(key), Integer.MAX_VALUE));
  }

  private static int place(Bytes key) {
    int hash = key.hashCode() * 0x9E3779B9;
    return hash >>> 16;
  }
}
