package dev.torc.protocol.rdb;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.List;

/**
 * The three forms in which Redis packs the strings of a small collection into one value. Numbers are little-endian.
 * Each form states its count and its size, and a value that contradicts them is malformed.
 */
final class PackedStrings {
  private static final int END = 0xff;
  private static final int LONG_LENGTH = 0xfe;
  /** The count in the header of a ziplist or a listpack with this many entries, or more. */
  private static final int UNCOUNTED = 0xffff;
  private static final int MORE = 0x80;

  private PackedStrings() {}

  /** Numbers of equal length. */
  static List<Bytes> ofIntset(RdbReader in) {
    int bytes = (int) in.little(4);
    long count = in.little(4);
    RdbReader.check(bytes == 2 || bytes == 4 || bytes == 8);
    var strings = new ArrayList<Bytes>();
    for (long left = count; left > 0; left--) {
      strings.add(number(in, bytes));
    }
    in.checkEnd();
    return strings;
  }

  /** Each entry begins with the length of the entry before it. The header says where the last one is. */
  static List<Bytes> ofZiplist(RdbReader in) {
    long size = in.little(4);
    long tail = in.little(4);
    long count = in.little(2);
    var strings = new ArrayList<Bytes>();
    int last = in.position();
    for (int first = in.u8(); first != END; first = in.u8()) {
      int from = in.position() - 1;
      RdbReader.check((first == LONG_LENGTH ? in.little(4) : first) == from - last);
      strings.add(ziplistEntry(in));
      last = from;
    }
    RdbReader.check(tail == last);
    checkHeader(in, size, count, strings);
    return strings;
  }

  private static void checkHeader(RdbReader in, long size, long count, List<Bytes> strings) {
    RdbReader.check(size == in.position() && (count == UNCOUNTED || count == strings.size()));
    in.checkEnd();
  }

  private static Bytes ziplistEntry(RdbReader in) {
    int first = in.u8();
    return switch (first >> 6) {
      case 0 -> in.bytes(first);
      case 1 -> in.bytes((first & 0x3f) << 8 | in.u8());
      case 2 -> in.bytes(Integer.reverseBytes((int) in.little(4)));
      default -> switch (first) {
        case 0xc0 -> number(in, 2);
        case 0xd0 -> number(in, 4);
        case 0xe0 -> number(in, 8);
        case 0xf0 -> number(in, 3);
        case 0xfe -> number(in, 1);
        default -> {
          RdbReader.check(first >= 0xf1 && first <= 0xfd);
          yield in.text(first - 0xf1);
        }
      };
    };
  }

  static List<Bytes> ofListpack(RdbReader in) {
    long size = in.little(4);
    long count = in.little(2);
    var strings = new ArrayList<Bytes>();
    for (int first = in.u8(); first != END; first = in.u8()) {
      int from = in.position() - 1;
      strings.add(listpackEntry(first, in));
      checkBackLength(in, in.position() - from);
    }
    checkHeader(in, size, count, strings);
    return strings;
  }

  static Bytes listpack(List<Bytes> strings) {
    var out = new RdbWriter(8 * strings.size()).little(0, 4).little(Math.min(UNCOUNTED, strings.size()), 2);
    for (var string : strings) {
      int from = out.size();
      writeListpackEntry(string, out);
      int length = out.size() - from;
      // For a length of 16,383, Redis 8 expects two bytes and Redis 7.0 three.
      int shift = length < MORE ? 0 : (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(length)) / 7 * 7;
      out.u8(length >> shift);
      for (shift -= 7; shift >= 0; shift -= 7) {
        out.u8(length >> shift | MORE);
      }
    }
    var packed = out.u8(END).toBytes();
    BigEndian.put(Integer.reverseBytes(packed.length), packed, 0);
    return Bytes.of(packed);
  }

  private static void writeListpackEntry(Bytes string, RdbWriter out) {
    var parsed = Decimal.parse(string);
    long number = parsed.orElse(0);
    if (parsed.isEmpty()) {
      (string.size() < 0x40 ? out.u8(0x80 | string.size()) : out.u8(0xf0).little(string.size(), 4)).raw(string.array());
    } else if (number >>> 7 == 0) {
      out.u8((int) number);
    } else if (number == (short) number) {
      out.u8(0xf1).little(number, 2);
    } else {
      out.u8(0xf4).little(number, 8);
    }
  }

  private static Bytes listpackEntry(int first, RdbReader in) {
    if (first < 0x80) {
      return in.text(first);
    }
    if (first < 0xc0) {
      return in.bytes(first & 0x3f);
    }
    if (first < 0xe0) {
      return in.text(((first & 0x1f) << 8 | in.u8()) << 19 >> 19);
    }
    return switch (first) {
      case 0xf0 -> in.bytes((int) in.little(4));
      case 0xf1 -> number(in, 2);
      case 0xf2 -> number(in, 3);
      case 0xf3 -> number(in, 4);
      case 0xf4 -> number(in, 8);
      default -> {
        RdbReader.check(first < 0xf0);
        yield in.bytes((first & 0x0f) << 8 | in.u8());
      }
    };
  }

  /**
   * Each entry is followed by its length, with 7 bits in a byte and the highest bits first. For the lengths 16,383,
   * 2,097,151 and 268,435,455 Redis writes a leading zero, and Valkey 9 does not.
   */
  private static void checkBackLength(RdbReader in, int length) {
    long found = in.u8();
    RdbReader.check(found < MORE);
    for (int more = 0; more < Integer.BYTES && found < length; more++) {
      int next = in.u8();
      RdbReader.check(next >= MORE);
      found = found << 7 | next - MORE;
    }
    RdbReader.check(found == length);
  }

  private static Bytes number(RdbReader in, int bytes) {
    return in.text(in.signed(bytes));
  }
}
