package dev.torc.cluster.data.version;

import java.util.stream.Stream;

/**
 * Before format 4, a replica whose clock was ahead replaced strings by tombstones before their expiry. Such a tombstone
 * has the dot and the expiry of its value, so hashes do not show the difference. The value wins against it.
 */
public final class EarlyTombstones {

  private EarlyTombstones() {}

  /** @param furthestMillis no right clock shows a later time. So an ordinary expiry is never early */
  public static boolean isAnyIn(StoredRecord record, long furthestMillis) {
    for (int i = 0; i < record.siblings().size(); i++) {
      if (isEarly(record.siblings().get(i).content(), furthestMillis)) {
        return true;
      }
    }
    return false;
  }

  /** The merge of two records of a key. Not for elements: a deletion replaces their values under the same dot. */
  public static StoredRecord merge(StoredRecord one, StoredRecord other, long furthestMillis) {
    var merged = one.merge(other);
    if (!isAnyIn(merged, furthestMillis)) {
      return merged;
    }
    var values = Stream.concat(one.siblings().stream(), other.siblings().stream())
        .filter(it -> it.content().isLive(furthestMillis) && !it.content().isCollection()
            && it.content().expiresAtMillis() != Content.NEVER && !it.content().isCount())
        .toList();
    return new StoredRecord(merged.version(), merged.siblings().stream()
        .map(it -> values.stream().filter(value -> value.dot().equals(it.dot()) && value.expiryHlc() == it.expiryHlc())
            .findFirst().orElse(it))
        .toList(),
        merged.elements());
  }

  private static boolean isEarly(Content content, long furthestMillis) {
    return content.isTombstone() && content.expiresAtMillis() > furthestMillis;
  }
}
