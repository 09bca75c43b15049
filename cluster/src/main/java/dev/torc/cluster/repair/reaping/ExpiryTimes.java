package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * Decides when the sweep of a store comes to an expiring value.
 *
 * <p>
 * A rate limiter renews a collection with a short life again and again, often just after it has expired. That write
 * replaces the collection, so a batch that deletes it in between is wasted. While no client waits for the news, the
 * sweep therefore comes to such a collection after a delay.
 *
 * @param mayDelay whether no client waits for the news
 */
public record ExpiryTimes(boolean mayDelay) {
  /** Shorter than the time for which the other replicas leave an expired collection to the first one. */
  private static final long DELAY_MILLIS = 2_000;
  private static final long MIN_AGAIN_MILLIS = 3_000;
  private static final long MAX_AGAIN_MILLIS = 60_000;
  /** A stale entry that is nearer stays, as long as a tombstone usually does. */
  private static final long FAR_MILLIS = 3_600_000;

  /**
   * Whether a write needs no entry in the index, because it only puts off an expiry that is still ahead, or in its
   * delay. The sweep finds the key by the earlier entry, and plans to come back.
   */
  public boolean isPutOff(StoredRecord before, StoredRecord now, long wallMillis) {
    long earlier = onlyExpiry(before);
    return earlier != Content.NEVER && earlier <= onlyExpiry(now)
        && earlier > wallMillis - Math.min(delayOf(before), delayOf(now));
  }

  /**
   * When the sweep must come back to the only value of a record. It is not after the present if there is no such value,
   * or if the value is due.
   *
   * @param entryMillis the time of its entry in the index
   */
  public long nextLookMillis(long entryMillis, StoredRecord record, long wallMillis) {
    long atMillis = onlyExpiry(record);
    boolean isRenewed = atMillis != Content.NEVER && atMillis != entryMillis;
    return isRenewed && atMillis < wallMillis + DELAY_MILLIS ? atMillis + delayOf(record) : atMillis;
  }

  /** When the only value of the record expires, if that is far ahead; else {@link Content#NEVER}. */
  public static long farExpiry(StoredRecord record, long wallMillis) {
    long atMillis = onlyExpiry(record);
    return atMillis - wallMillis > FAR_MILLIS ? atMillis : Content.NEVER;
  }

  /**
   * The time of the entry for a far expiry that replaces a later one. The expiries of one hour share it, so writes with
   * random lifetimes add few entries. The hours begin at another time for each key.
   */
  public static long sharedMillis(Key key, long atMillis) {
    return atMillis - Math.floorMod(atMillis - key.position(), FAR_MILLIS);
  }

  /** When the sweep reports an expired collection again, if no batch has deleted it by then. */
  public static long nextReportMillis(long expiredAtMillis, long wallMillis) {
    return wallMillis + Math.clamp(wallMillis - expiredAtMillis, MIN_AGAIN_MILLIS, MAX_AGAIN_MILLIS);
  }

  /** When the only value of the record expires; {@link Content#NEVER} if it does not, or if there is no such value. */
  private static long onlyExpiry(StoredRecord record) {
    return record.siblings().size() != 1 || record.siblings().getFirst().content().isTombstone()
        ? Content.NEVER
        : record.siblings().getFirst().content().expiresAtMillis();
  }

  private long delayOf(StoredRecord record) {
    return mayDelay && record.collectionType().isPresent() ? DELAY_MILLIS : 0;
  }
}
