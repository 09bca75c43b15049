package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.FloatType;
import dev.torc.protocol.json.JsonBuffer;
import dev.torc.protocol.json.JsonException;
import dev.torc.protocol.json.JsonText;
import java.math.BigInteger;

/** Reads the CBOR (RFC 8949) in which RedisJSON keeps the precision of arrays. These are the typed ones of RFC 8746. */
final class Cbor {
  private static final int FIRST_TYPED = 64;
  private static final int FIRST_SIGNED = 72;
  private static final int FLOAT16_ARRAY = 84;
  private static final int FLOAT64_ARRAY = 86;
  private static final int BFLOAT16_ARRAY = 0x10000;

  private final RdbReader in;
  private final JsonBuffer out;

  private Cbor(Bytes cbor, int maxBytes) {
    this.in = new RdbReader(cbor.array(), cbor.size(), maxBytes, bytes -> true);
    this.out = new JsonBuffer(cbor.size(), maxBytes);
  }

  /** @throws JsonException if the bytes cannot be decoded, or the text is too long */
  static Bytes toJson(Bytes cbor, int maxBytes) {
    var reader = new Cbor(cbor, maxBytes);
    try {
      reader.item(0);
      reader.in.checkEnd();
    } catch (RdbReader.Refused malformed) {
      throw new JsonException("malformed CBOR");
    }
    return reader.out.toBytes();
  }

  private void item(int depth) {
    RdbReader.check(depth <= DumpedDocument.MAX_DEPTH);
    int first = in.u8();
    long argument = argument(first);
    switch (first >> 5) {
      case 0 -> add(Long.toUnsignedString(argument));
      case 1 -> add(new BigInteger(Long.toUnsignedString(argument)).not().toString());
      case 3 -> out.add(JsonText.quote(JsonText.decode(in.bytes(argument))));
      case 4, 5 -> container(first >> 5 == 5, argument, depth);
      case 6 -> typedArray(argument);
      default -> add(switch (first) {
        case 0xf4 -> "false";
        case 0xf5 -> "true";
        case 0xf6 -> "null";
        case 0xf9, 0xfa, 0xfb -> text(FloatType.FP64, floatOf(argument, 1 << (first - 0xf8)));
        default -> throw RdbReader.malformed();
      });
    }
  }

  private long argument(int first) {
    int info = first & 0x1f;
    RdbReader.check(info < 28);
    int bytes = info < 24 ? 0 : 1 << (info - 24);
    return bytes == 0 ? info : Long.reverseBytes(in.little(bytes)) >>> (Long.SIZE - Byte.SIZE * bytes);
  }

  private void container(boolean isMap, long count, int depth) {
    out.add(isMap ? '{' : '[');
    for (long left = count; left != 0; left--) {
      out.separate();
      item(depth + 1);
      if (isMap) {
        out.add(':');
        item(depth + 1);
      }
    }
    out.add(isMap ? '}' : ']');
  }

  /** The tag names the type of the items, which are little-endian. */
  private void typedArray(long tag) {
    RdbReader.check(tag == BFLOAT16_ARRAY || (tag >= FIRST_TYPED && tag <= FLOAT64_ARRAY));
    int width = tag == BFLOAT16_ARRAY ? 2 : (tag >= FLOAT16_ARRAY ? 2 : 1) << (int) (tag & 3);
    int first = in.u8();
    long bytes = argument(first);
    RdbReader.check(first >> 5 == 2 && bytes % width == 0);
    out.add('[');
    for (long left = bytes; left != 0; left -= width) {
      out.separate();
      if (tag == BFLOAT16_ARRAY) {
        add(text(FloatType.BF16, Float.intBitsToFloat((int) in.little(width) << 16)));
      } else if (tag >= FLOAT16_ARRAY) {
        add(text(width == 2 ? FloatType.FP16 : width == 4 ? FloatType.FP32 : FloatType.FP64,
            floatOf(in.little(width), width)));
      } else {
        add(tag >= FIRST_SIGNED ? Long.toString(in.signed(width)) : Long.toUnsignedString(in.little(width)));
      }
    }
    out.add(']');
  }

  private static double floatOf(long bits, int bytes) {
    return switch (bytes) {
      case 2 -> Float.float16ToFloat((short) bits);
      case 4 -> Float.intBitsToFloat((int) bits);
      default -> Double.longBitsToDouble(bits);
    };
  }

  private static String text(FloatType type, double number) {
    return Double.isFinite(number) ? type.text(number) : "null";
  }

  private void add(String text) {
    out.add(Bytes.of(text));
  }
}
