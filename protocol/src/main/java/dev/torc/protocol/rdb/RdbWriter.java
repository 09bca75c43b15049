package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.resp.Decimal;
import java.util.OptionalLong;

/** Writes the parts of a value as in an RDB file. */
final class RdbWriter {
  private final ByteWriter out;

  RdbWriter(int expectedBytes) {
    this.out = new ByteWriter(expectedBytes);
  }

  RdbWriter u8(int number) {
    out.u8(number);
    return this;
  }

  RdbWriter little(long number, int bytes) {
    for (int i = 0; i < bytes; i++) {
      out.u8((int) (number >>> 8 * i));
    }
    return this;
  }

  /** As Redis writes it: a short number in binary form, and any other string as it is. */
  RdbWriter string(Bytes string) {
    var number = string.size() <= 11 ? Decimal.parse(string) : OptionalLong.empty();
    if (number.isPresent() && number.getAsLong() == (int) number.getAsLong()) {
      return number((int) number.getAsLong());
    }
    return text(string);
  }

  /** A string that is not written as a number, whatever it contains. */
  RdbWriter text(Bytes string) {
    size(string.size());
    out.raw(string.array(), 0, string.size());
    return this;
  }

  private RdbWriter number(int number) {
    int bytes = number == (byte) number ? 1 : number == (short) number ? 2 : 4;
    return u8(bytes == 1 ? DumpPayload.INT8 : bytes == 2 ? DumpPayload.INT16 : DumpPayload.INT32).little(number, bytes);
  }

  /** @param size unsigned */
  RdbWriter size(long size) {
    if (size >>> 6 == 0) {
      return u8((int) size);
    }
    if (size >>> 14 == 0) {
      return u8((int) (1 << 6 | size >> 8)).u8((int) size);
    }
    return size >>> 31 == 0
        ? u8(DumpPayload.SIZE32).little(Integer.reverseBytes((int) size), Integer.BYTES)
        : u8(DumpPayload.SIZE64).little(Long.reverseBytes(size), Long.BYTES);
  }

  RdbWriter raw(byte[] bytes) {
    out.raw(bytes, 0, bytes.length);
    return this;
  }

  int size() {
    return out.size();
  }

  byte[] toBytes() {
    return out.toArray();
  }
}
