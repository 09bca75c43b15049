package dev.torc.protocol.rdb;

/** The checksum of Redis's dumps: CRC-64 with the Jones polynomial, reflected, with initial value 0. */
final class Crc64 {
  private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;
  private static final long[] TABLE = table();

  private Crc64() {}

  static long of(byte[] bytes, int size) {
    return after(0, bytes, size);
  }

  /** @param before the checksum of the bytes before these */
  static long after(long before, byte[] bytes, int size) {
    long crc = before;
    for (int i = 0; i < size; i++) {
      crc = TABLE[(int) (crc ^ bytes[i]) & 0xff] ^ crc >>> 8;
    }
    return crc;
  }

  private static long[] table() {
    var table = new long[256];
    for (int i = 0; i < table.length; i++) {
      long crc = i;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 1) == 1 ? crc >>> 1 ^ POLYNOMIAL : crc >>> 1;
      }
      table[i] = crc;
    }
    return table;
  }
}
