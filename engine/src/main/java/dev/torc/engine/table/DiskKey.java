package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.Arrays;

/**
 * The form of a key on disk: 2 bytes of slot, 6 bytes of position, both big-endian, then the key's bytes.
 *
 * <p>
 * A slot has 14 bits. {@link #OUTSIDE} is set for a key outside database 0, and then one byte with the database
 * precedes the key's bytes. The other bit is kept for the elements of collections. So all keys of database 0 sort
 * before all others. Among themselves, both groups sort in the order of {@link Key}. {@link KeyCursor} merges them.
 */
public final class DiskKey {
  /** The bit of the slot that marks a key outside database 0. */
  static final int OUTSIDE = 1 << 15;
  private static final int HEAD = 8;
  private static final int SLOT = (1 << 14) - 1;

  private DiskKey() {}

  public static byte[] of(Key key) {
    byte[] bytes = key.bytes().array();
    int from = key.database() == 0 ? HEAD : HEAD + 1;
    var disk = new byte[from + bytes.length];
    if (key.database() == 0) {
      putHead(disk, key.slot(), key.position());
    } else {
      putHead(disk, OUTSIDE | key.slot(), key.position());
      disk[HEAD] = (byte) key.database();
    }
    System.arraycopy(bytes, 0, disk, from, bytes.length);
    return disk;
  }

  /** @param isOutside whether the result sorts among the keys outside database 0, or else among those in it */
  static byte[] of(ScanPoint point, boolean isOutside) {
    var disk = new byte[HEAD];
    putHead(disk, isOutside ? OUTSIDE | point.slot() : point.slot(), point.position());
    return disk;
  }

  public static Key parse(byte[] disk, int from) {
    boolean isOutside = isOutside(disk, from);
    int bytesFrom = from + (isOutside ? HEAD + 1 : HEAD);
    return new Key(Bytes.of(Arrays.copyOfRange(disk, bytesFrom, disk.length)), slot(disk, from), position(disk, from),
        isOutside ? disk[from + HEAD] & 0xff : 0);
  }

  public static int slot(byte[] disk, int from) {
    return ((disk[from] & 0xff) << 8 | disk[from + 1] & 0xff) & SLOT;
  }

  public static long position(byte[] disk, int from) {
    long position = 0;
    for (int i = from + 2; i < from + HEAD; i++) {
      position = position << 8 | disk[i] & 0xff;
    }
    return position;
  }

  /** Whether the key is outside database 0. */
  public static boolean isOutside(byte[] disk, int from) {
    return disk[from] < 0;
  }

  private static void putHead(byte[] disk, int slot, long position) {
    BigEndian.put((long) slot << 48 | position, disk, 0);
  }
}
