package dev.torc.cluster.data.version;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Murmur3;
import dev.torc.cluster.data.ring.SplitMix64;
import java.util.List;

/**
 * A 64-bit hash of a key, its version vector and the dots of its siblings. A dot is never used for two writes. So
 * records with equal hashes are equal, except for expired values that one replica has already replaced. That difference
 * disappears by itself and does not count.
 */
public final class RecordHash {
  /** The hash of a key without a record. */
  public static final long NONE = 0;
  private static final long SIBLINGS = SplitMix64.GAMMA;

  private RecordHash() {}

  public static long of(Key key, StoredRecord record) {
    if (record.isEmpty()) {
      return NONE;
    }
    long hash = key.position() ^ (long) key.slot() << 48;
    return of(key.database() == 0 ? hash : Murmur3.mix(hash ^ key.database()), record);
  }

  /** The hash of these elements in this order. It also tells a value from the tombstone that has replaced it. */
  public static long of(List<Element> elements) {
    long hash = NONE;
    for (var element : elements) {
      hash = of(with(hash, Key.place(element.id())), element.record());
      for (var sibling : element.record().siblings()) {
        hash = sibling.content().isTombstone() ? with(hash, sibling.dot().hlc()) : hash;
      }
    }
    return hash;
  }

  private static long of(long first, StoredRecord record) {
    var version = record.version();
    long hash = first;
    for (int i = 0; i < version.size(); i++) {
      hash = Murmur3.mix(Murmur3.mix(hash ^ version.actorAt(i)) ^ version.hlcAt(i));
    }
    hash ^= SIBLINGS;
    var siblings = record.siblings();
    for (int i = 0; i < siblings.size(); i++) {
      hash = with(hash, siblings.get(i));
    }
    return hash == NONE ? SIBLINGS : hash;
  }

  /** Adds the dot of a sibling to a hash, and the last change of its expiry. */
  public static long with(long hash, Sibling sibling) {
    long ofDot = with(with(hash, sibling.dot().actor()), sibling.dot().hlc());
    return sibling.expiryHlc() == Sibling.AS_WRITTEN ? ofDot : with(ofDot, sibling.expiryHlc());
  }

  /** Adds 64 bits to a hash. */
  public static long with(long hash, long more) {
    return Murmur3.mix(hash ^ more);
  }
}
