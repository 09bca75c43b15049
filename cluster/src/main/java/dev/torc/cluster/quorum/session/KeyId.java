package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.key.Key;
import java.util.zip.CRC32C;

/**
 * A key in twelve bytes. If two keys had the same id, a write of one could supersede a value that its client has never
 * seen. So the id has a checksum beside the position, from another hash function.
 *
 * @param place the slot, then 48 bits of the position
 * @param check CRC32C of the key, and of its database unless that is 0
 */
record KeyId(long place, int check) {
  private static final int POSITION_BITS = 48;

  static KeyId of(Key key) {
    var crc = new CRC32C();
    crc.update(key.bytes().array(), 0, key.bytes().size());
    if (key.database() != 0) {
      crc.update(key.database());
    }
    return new KeyId((long) key.slot() << POSITION_BITS | key.position(), (int) crc.getValue());
  }

  /** One of {@link Session#BUCKETS} bits. */
  long bucket() {
    return 1L << (place >>> POSITION_BITS) % Session.BUCKETS;
  }
}
