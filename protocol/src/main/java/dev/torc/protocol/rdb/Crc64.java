package dev.torc.protocol.rdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** The checksum of Redis's dumps: CRC-64 with the Jones polynomial, reflected, with initial value 0. */
final class Crc64 {
  private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  /** At 256 × n + b: the CRC of the byte b with n zeros behind it. So eight bytes take one step. */
  private static final long[] TABLE = table();

  private Crc64() {}

  static long of(byte[] bytes, int size) {
    return after(0, bytes, size);
  }

  /** @param before the checksum of the bytes before these */
  static long after(long before, byte[] bytes, int size) {
    long crc = before;
    int i = 0;
    for (; i <= size - Long.BYTES; i += Long.BYTES) {
      crc ^= (long) LONG.get(bytes, i);
      crc = entry(7, crc) ^ entry(6, crc >>> 8) ^ entry(5, crc >>> 16) ^ entry(4, crc >>> 24) ^ entry(3, crc >>> 32)
          ^ entry(2, crc >>> 40) ^ entry(1, crc >>> 48) ^ entry(0, crc >>> 56);
    }
    for (; i < size; i++) {
      crc = entry(0, crc ^ bytes[i]) ^ crc >>> 8;
    }
    return crc;
  }

  private static long entry(int zeros, long lowestByte) {
    return TABLE[256 * zeros + ((int) lowestByte & 0xff)];
  }

  private static long[] table() {
    var table = new long[256 * Long.BYTES];
    for (int i = 0; i < table.length; i++) {
      long crc = i < 256 ? i : table[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 1) == 1 ? crc >>> 1 ^ POLYNOMIAL : crc >>> 1;
      }
      table[i] = crc;
    }
    return table;
  }
}
