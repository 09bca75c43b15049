package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.VersionVector;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last writes of a connection that less than a majority has acknowledged. An ordered request must bring those of
 * its keys to a majority first.
 *
 * <p>
 * If memory is short, a summary replaces them: the time of the last write in each bucket of a {@link Session}. A key in
 * such a bucket is then read at ALL.
 */
public final class WeakWrites {
  private static final int MAX_KEYS = 256;

  /** The last write of each key, the eldest first. */
  private final LinkedHashMap<Key, Dot> exact = new LinkedHashMap<>();
  private long bytes;
  /** The buckets of the summary, one bit each. */
  private long buckets;
  private long[] bucketHlcs = {};
  /** The last write that only fallbacks have acknowledged; 0 if there is none. */
  private long hintedHlc;

  /** @param replicas how many replicas have acknowledged it */
  public void onWritten(Key key, Dot dot, int replicas) {
    hintedHlc = replicas == 0 ? Math.max(hintedHlc, dot.hlc()) : hintedHlc;
    bytes += exact.putLast(key, dot) == null ? RecentWrites.bytesOf(key) : 0;
    if (exact.size() > MAX_KEYS) {
      remove(exact.firstEntry().getKey());
    }
  }

  /** A majority holds this version of the key. */
  public void onMajority(Key key, VersionVector version) {
    if (exact.containsKey(key) && version.covers(exact.get(key))) {
      remove(key);
    }
  }

  /** @param sinceHlc older writes are dropped, because each later batch ranks above them */
  public void expire(long sinceHlc) {
    while (!exact.isEmpty() && exact.firstEntry().getValue().hlc() < sinceHlc) {
      remove(exact.firstEntry().getKey());
    }
    for (int i = 0; buckets != 0 && i < bucketHlcs.length; i++) {
      buckets &= bucketHlcs[i] < sinceHlc ? ~(1L << i) : -1;
    }
    hintedHlc = hintedHlc < sinceHlc ? 0 : hintedHlc;
  }

  private void remove(Key key) {
    exact.remove(key);
    bytes -= RecentWrites.bytesOf(key);
  }

  /** Frees all {@link #bytes}. */
  public void summarize() {
    bucketHlcs = Arrays.copyOf(bucketHlcs, Session.BUCKETS);
    exact.forEach((key, dot) -> {
      int bucket = Long.numberOfTrailingZeros(KeyId.of(key).bucket());
      buckets |= 1L << bucket;
      bucketHlcs[bucket] = Math.max(bucketHlcs[bucket], dot.hlc());
    });
    exact.clear();
    bytes = 0;
  }

  public long bytes() {
    return bytes;
  }

  public boolean isEmpty() { return exact.isEmpty() && buckets == 0; }

  public Map<Key, Dot> exact() {
    return Collections.unmodifiableMap(exact);
  }

  public long buckets() {
    return buckets;
  }

  /** Whether the summary may have a write of the key. */
  public boolean isSummarized(Key key) {
    return buckets != 0 && (buckets & KeyId.of(key).bucket()) != 0;
  }

  /** Whether a write may be at fallbacks only, so that even a read at ALL misses it. */
  public boolean hasHinted() {
    return hintedHlc != 0;
  }
}
