package dev.torc.engine.slot;

import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * How many of some keys have a value that expires.
 *
 * @param seconds the sum of the times at which they expire, each in seconds. A sum of milliseconds would overflow with
 *   a few million keys
 */
public record Expiries(long keys, long seconds) {
  public static final Expiries NONE = new Expiries(0, 0);

  /** Of the value that a read returns. */
  static Expiries of(StoredRecord record) {
    if (record.siblings().isEmpty()) {
      return NONE;
    }
    var content = record.ranked().getLast().content();
    return content.isTombstone() || content.expiresAtMillis() == Content.NEVER
        ? NONE
        : new Expiries(1, content.expiresAtMillis() / 1000);
  }

  /** What changes when one record replaces the other. */
  public static Expiries change(StoredRecord before, StoredRecord now) {
    var old = of(before);
    var current = of(now);
    return current.keys == old.keys && current.seconds == old.seconds
        ? NONE
        : new Expiries(current.keys - old.keys, current.seconds - old.seconds);
  }

  Expiries plus(Expiries more) {
    return more == NONE ? this : new Expiries(keys + more.keys, seconds + more.seconds);
  }

  Expiries minus(Expiries less) {
    return less == NONE ? this : new Expiries(Math.max(0, keys - less.keys), Math.max(0, seconds - less.seconds));
  }

  /** The average time that the values still have; 0 if there are none. */
  public long averageTtlMillis(long wallMillis) {
    return keys <= 0 ? 0 : Math.max(0, Math.round(1000.0 * seconds / keys) - wallMillis);
  }
}
