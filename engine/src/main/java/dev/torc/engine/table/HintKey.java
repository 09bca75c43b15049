package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import java.nio.ByteBuffer;

/**
 * The form of a hint's key on disk: 8 bytes of owner, then the {@link DiskKey}. In {@link Table#HINT_AGES} the time
 * when the hint began precedes it, in 8 bytes, big-endian.
 */
public final class HintKey {
  private static final int OWNER_BYTES = Long.BYTES;
  public static final int AGE_BYTES = Long.BYTES;

  private HintKey() {}

  public static byte[] of(NodeId owner, Key key) {
    var disk = DiskKey.of(key);
    return ByteBuffer.allocate(OWNER_BYTES + disk.length).putLong(owner.value()).put(disk).array();
  }

  /** Sorts before all hints of the owner. */
  public static byte[] of(NodeId owner) {
    return ByteBuffer.allocate(OWNER_BYTES).putLong(owner.value()).array();
  }

  /** Sorts behind all hints of the owner, because no {@link DiskKey} begins with this byte. */
  public static byte[] behind(NodeId owner) {
    return ByteBuffer.allocate(OWNER_BYTES + 1).putLong(owner.value()).put((byte) -1).array();
  }

  public static byte[] aged(long sinceMillis, byte[] hintKey) {
    return ByteBuffer.allocate(AGE_BYTES + hintKey.length).putLong(sinceMillis).put(hintKey).array();
  }

  public static byte[] from(long sinceMillis) {
    return ByteBuffer.allocate(AGE_BYTES).putLong(Math.max(0, sinceMillis)).array();
  }

  public static long age(byte[] aged) {
    return ByteBuffer.wrap(aged).getLong();
  }

  public static NodeId owner(byte[] disk) {
    return new NodeId(ByteBuffer.wrap(disk).getLong());
  }

  public static Key key(byte[] disk) {
    return DiskKey.parse(disk, OWNER_BYTES);
  }
}
