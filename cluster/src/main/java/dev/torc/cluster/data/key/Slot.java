package dev.torc.cluster.data.key;

import dev.torc.protocol.Bytes;

/**
 * The 16,384 equal partitions of the key space, with the numbers of Redis Cluster: CRC16/XMODEM of the key modulo
 * 16,384. If the key has a hash tag, only the tag counts: the text between the first <code>{</code> and the next
 * <code>}</code>, unless it is empty (redis.io, "Redis cluster specification").
 */
public final class Slot {
  public static final int COUNT = 16_384;

  /** At 256 × n + b: the CRC of the byte b with n zeros behind it. So four bytes take one step. */
  private static final char[] CRC = new char[4 * 256];

  static {
    for (int i = 0; i < 256; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
      }
      CRC[i] = (char) crc;
    }
    for (int i = 256; i < CRC.length; i++) {
      CRC[i] = (char) (CRC[i - 256] << 8 ^ CRC[CRC[i - 256] >>> 8]);
    }
  }

  private Slot() {}

  /** The slot of a key, 0 … 16,383. It never changes. */
  public static int of(Bytes key) {
    byte[] array = key.array();
    int open = indexOf(array, '{', 0);
    int close = open < 0 ? -1 : indexOf(array, '}', open + 1);
    return close <= open + 1 ? crc16(array, 0, array.length) % COUNT : crc16(array, open + 1, close) % COUNT;
  }

  /** The slot's place on the ring: {@code slot << 114}. */
  public static Token token(int slot) {
    return new Token((long) slot << 50, 0);
  }

  private static int crc16(byte[] array, int from, int to) {
    int crc = 0;
    int i = from;
    for (; i + 4 <= to; i += 4) {
      crc = CRC[768 + ((crc >>> 8 ^ array[i]) & 0xff)] ^ CRC[512 + ((crc ^ array[i + 1]) & 0xff)]
          ^ CRC[256 + (array[i + 2] & 0xff)] ^ CRC[array[i + 3] & 0xff];
    }
    for (; i < to; i++) {
      crc = (crc << 8 ^ CRC[(crc >>> 8 ^ array[i]) & 0xff]) & 0xffff;
    }
    return crc;
  }

  private static int indexOf(byte[] array, char wanted, int from) {
    for (int i = from; i < array.length; i++) {
      if (array[i] == wanted) {
        return i;
      }
    }
    return -1;
  }
}
