package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import java.util.LinkedHashMap;

/**
 * For each key, the version that the last quorum read found, and when that read began. The version contains every write
 * that a quorum had acknowledged by then, because any two quorums share a replica. So any later answer that covers the
 * version is no older than that read, even an answer of a single replica.
 *
 * <p>
 * The time alone proves nothing: another replica may never have had that version, or may have lost it. So
 * {@link #staleMillis} compares the versions each time.
 *
 * <p>
 * Three kinds of writes are not covered: a write that was acknowledged by less than a quorum, a write under another N,
 * and a write that all its replicas have lost.
 *
 * <p>
 * The number of keys is bounded. The least recently used key is dropped first, and long keys are not stored. The time
 * is steady time, so a change of the wall clock has no effect.
 */
public final class StalenessBounds {
  public static final int MAX_KEYS = 10_000;
  static final int MAX_KEY_BYTES = 1_024;

  /** @param startedAt when the quorum read began, in steady milliseconds */
  private record Entry(long startedAt, VersionVector version) {}

  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final HotCopies copies = new HotCopies();

  public HotCopies copies() {
    return copies;
  }

  /** A quorum read that began at this time found this version. */
  public void onQuorum(Key key, long startedAt, VersionVector version) {
    var known = entries.get(key);
    if (key.bytes().size() > MAX_KEY_BYTES || known != null && known.startedAt > startedAt) {
      return;
    }
    entries.put(key, new Entry(startedAt, version));
    if (entries.size() > MAX_KEYS) {
      entries.pollFirstEntry();
    }
  }

  /** Whether a read that begins now can have an answer within the bound. */
  public boolean isWithin(Key key, long startedAt, long maxStaleMillis) {
    var entry = entries.get(key);
    return entry != null && age(entry, startedAt) <= maxStaleMillis;
  }

  /**
   * The maximum age of an answer: it contains what a quorum had acknowledged this long before the read began.
   *
   * @param version the version of the answer
   * @return {@link Outcome.Found#UNKNOWN_AGE} if the answer lacks a known write, or if nothing is known
   */
  public long staleMillis(Key key, long startedAt, VersionVector version) {
    var entry = entries.isEmpty() ? null : entries.get(key);
    return entry != null && version.covers(entry.version) ? age(entry, startedAt) : Outcome.Found.UNKNOWN_AGE;
  }

  /** Rounded up, because a write may be acknowledged later within the same millisecond. */
  private static long age(Entry entry, long startedAt) {
    return Math.max(0, startedAt - entry.startedAt + 1);
  }
}
