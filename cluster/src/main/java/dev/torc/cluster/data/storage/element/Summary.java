package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;

/**
 * Count and checksum of the live elements of a collection. A store changes them in the same write as the elements. Time
 * plays no part: an expired field counts until a batch has deleted it, and so do the elements of an expired collection.
 *
 * @param count of the elements that are live under {@code root.deleted(0)} and have the type of {@code root.shown()}
 * @param checksum the exclusive or of their {@link #term}s
 * @param nextExpiryMillis no live field expires earlier; {@link #NO_EXPIRY} if none expires
 */
public record Summary(long count, long checksum, long nextExpiryMillis) {
  public static final long NO_EXPIRY = Long.MAX_VALUE;
  /** A store drops up to so many elements in the same commit in which the record of their key deletes them. */
  public static final int FEW = 32;
  /** Of a key without live elements. */
  public static final Summary NONE = new Summary(0, 0, NO_EXPIRY);

  /** The type of the elements that count under this root; {@link ValueType#STRING} if it is no collection. */
  public static ValueType typeOf(StoredRecord root) {
    var shown = root.shown();
    return shown.isPresent() && shown.get().content().isCollection()
        ? shown.get().content().collection().type()
        : ValueType.STRING;
  }

  /**
   * What an element adds to the checksum: a hash of its id, and of the dots and changed expiries of the values that
   * readers see. It is 0 if and only if the element is not live.
   *
   * @param deleted as the root says it
   */
  public static long term(Bytes id, StoredRecord element, VersionVector deleted) {
    long hash = 0;
    var siblings = element.siblings();
    for (int i = 0; i < siblings.size(); i++) {
      var sibling = siblings.get(i);
      if (sibling.isSeen(deleted, 0)) {
        long before = hash == 0 ? Key.hash(id) : hash;
        hash = RecordHash.with(before, sibling);
        hash = hash == 0 ? 1 : hash;
      }
    }
    return hash;
  }

  /** When the value of an element expires; {@link #NO_EXPIRY} if it does not, or if the element is not live. */
  public static long expiry(StoredRecord element, VersionVector deleted) {
    var siblings = element.siblings();
    for (int i = siblings.size() - 1; i >= 0; i--) {
      if (siblings.get(i).isSeen(deleted, 0)) {
        long atMillis = siblings.get(i).content().expiresAtMillis();
        return atMillis == Content.NEVER ? NO_EXPIRY : atMillis;
      }
    }
    return NO_EXPIRY;
  }

  /** The summary after one element has changed. The next expiry only gets earlier, unless no element is left. */
  public Summary changing(Bytes id, StoredRecord before, StoredRecord after, VersionVector deleted) {
    long removed = term(id, before, deleted);
    long added = term(id, after, deleted);
    long left = count + (added != 0 ? 1 : 0) - (removed != 0 ? 1 : 0);
    return new Summary(left, checksum ^ removed ^ added,
        left == 0 ? NO_EXPIRY : Math.min(nextExpiryMillis, expiry(after, deleted)));
  }

  /** The fingerprint of a key with this summary. Replicas with equal fingerprints give a command the same data. */
  public long fingerprint(Key key, StoredRecord root) {
    long hash = RecordHash.of(key, root.withElements(List.of()));
    return count == 0 ? hash : RecordHash.with(RecordHash.with(hash, count), checksum);
  }
}
