package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.json.JsonException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The payload of DUMP and RESTORE, in Redis's format. It consists of the type (1 byte), the value as in an RDB file,
 * the version of the format (2 bytes), and the {@link Crc64} of all these (8 bytes). Numbers are little-endian. Redis 7
 * can restore the dumps of Torc, and Torc reads a payload of any version if its checksum is right and its type known.
 */
public final class DumpPayload {
  static final int INT8 = 0xc0;
  static final int INT16 = 0xc1;
  static final int INT32 = 0xc2;
  static final int SIZE32 = 0x80;
  static final int SIZE64 = 0x81;
  static final int FOOTER_BYTES = 10;

  /** The version of Redis 7.0, which all later versions accept. */
  private static final int VERSION = 10;
  /** The version of Redis 7.4, which is the first one whose fields expire. */
  private static final int VERSION_WITH_EXPIRIES = 12;
  /** The version of Redis 8.8, which is the first one whose streams have released entries. */
  private static final int VERSION_WITH_RELEASES = 14;

  private static final int STRING = 0;
  /** All libraries are stored as one value. Their texts may take this many times its limit in memory. */
  private static final long LIBRARIES_TIMES = 3;

  /** The content of a payload. */
  public sealed interface Content permits Content.Value, Content.Elements, DumpedStream, DumpedDocument,
      Content.Damaged, Content.Malformed, Content.OtherType, Content.TooLong {
    record Value(Bytes bytes) implements Content {}

    /**
     * The elements of a collection, at least one.
     *
     * @param elements of a list in its order
     */
    record Elements(ValueType type, List<DumpedElement> elements) implements Content {
      public Elements {
        elements = List.copyOf(elements);
      }
    }

    /** The checksum is wrong. */
    record Damaged() implements Content {}

    /** The checksum is correct, but the value cannot be decoded. */
    record Malformed() implements Content {}

    /** A value that Torc cannot hold, or a form of a later version. */
    record OtherType() implements Content {}

    /** The value is larger than the caller allows. */
    record TooLong() implements Content {}
  }

  private DumpPayload() {}

  public static Bytes of(Bytes value) {
    return withFooter(new RdbWriter(value.size() + FOOTER_BYTES + 6).u8(STRING).string(value), VERSION);
  }

  public static Bytes of(Content.Elements collection) {
    var out = new RdbWriter(32 * collection.elements().size());
    DumpedCollection.write(collection, out);
    return withFooter(out, DumpedCollection.firstExpiry(collection) != 0 ? VERSION_WITH_EXPIRIES : VERSION);
  }

  public static Bytes of(DumpedStream stream) {
    var out = new RdbWriter(32 * stream.entries().size());
    stream.write(out);
    return withFooter(out, stream.fitsRedis7() ? VERSION : VERSION_WITH_RELEASES);
  }

  public static Bytes of(DumpedDocument document) {
    return withFooter(document.write(new RdbWriter(document.text().size() + 32).u8(RdbFile.MODULE_VALUE)), VERSION);
  }

  /** Whether the payload begins as that of a document, or of another type of a module. */
  public static boolean isOfModule(Bytes payload) {
    return form(payload) == RdbFile.MODULE_VALUE;
  }

  /** Whether the payload begins as that of a stream. */
  public static boolean isStream(Bytes payload) {
    return DumpedStream.isForm(form(payload));
  }

  /** -1 if the payload has none. */
  private static int form(Bytes payload) {
    int at = payload.size() > 0 && Dialect.REDIS.isMark(payload.at(0) & 0xff) ? 1 : 0;
    return at < payload.size() ? payload.at(at) & 0xff : -1;
  }

  /** The payload of FUNCTION DUMP. */
  public static Bytes ofLibraries(List<Bytes> texts) {
    var out = new RdbWriter(FOOTER_BYTES);
    texts.forEach(text -> out.u8(RdbFile.LIBRARY).text(text));
    return withFooter(out, VERSION);
  }

  private static Bytes withFooter(RdbWriter content, int version) {
    var summed = content.little(version, 2).toBytes();
    return Bytes.of(content.little(Crc64.of(summed, summed.length), 8).toBytes());
  }

  public static long unsigned(byte[] in, int at, int bytes) {
    long number = 0;
    for (int i = bytes - 1; i >= 0; i--) {
      number = number << 8 | in[at + i] & 0xff;
    }
    return number;
  }

  static boolean isDamaged(byte[] in) {
    int end = in.length - FOOTER_BYTES;
    return end < 0 || unsigned(in, end + 2, 8) != Crc64.of(in, end + 2);
  }

  static Dialect dialect(byte[] payload) {
    return Dialect.ofVersion(unsigned(payload, payload.length - FOOTER_BYTES, 2));
  }

  /** Redis 8.10 logs HIMPORT as a RESTORE whose checksum is 0. The result has the right one in its place. */
  public static Bytes withChecksum(Bytes payload) {
    int end = payload.size() - Long.BYTES;
    if (payload.size() < FOOTER_BYTES || unsigned(payload.array(), end, Long.BYTES) != 0) {
      return payload;
    }
    var summed = payload.array().clone();
    long checksum = Crc64.of(summed, end);
    for (int i = 0; i < Long.BYTES; i++) {
      summed[end + i] = (byte) (checksum >>> Byte.SIZE * i);
    }
    return Bytes.of(summed);
  }

  /**
   * The texts of libraries.
   *
   * @throws IllegalArgumentException with Redis's error, if the payload is none of FUNCTION DUMP
   */
  public static List<Bytes> readLibraries(Bytes payload, int maxBytes) {
    byte[] in = payload.array();
    if (isDamaged(in)) {
      throw new IllegalArgumentException("ERR DUMP payload version or checksum are wrong");
    }
    long[] left = {LIBRARIES_TIMES * maxBytes};
    var reader = new RdbReader(in, in.length - FOOTER_BYTES, maxBytes, bytes -> (left[0] -= bytes) >= 0);
    var texts = new ArrayList<Bytes>();
    while (!reader.isAtEnd()) {
      if (reader.u8() != RdbFile.LIBRARY) {
        throw new IllegalArgumentException("ERR given type is not a function");
      }
      try {
        texts.add(reader.string());
      } catch (RdbReader.Refused refused) {
        throw new IllegalArgumentException("ERR Failed loading library data", refused);
      }
    }
    return texts;
  }

  /** @param maxBytes the maximum size of a string in the value */
  public static Content read(Bytes payload, int maxBytes) {
    return read(payload, maxBytes, bytes -> true);
  }

  /**
   * @param maxBytes the maximum size of a string in the value
   * @param memory gets the memory of each string before it is made. If it refuses, the result is
   *   {@link Content.TooLong}
   */
  public static Content read(Bytes payload, int maxBytes, LongPredicate memory) {
    byte[] in = payload.array();
    if (isDamaged(in)) {
      return new Content.Damaged();
    }
    var reader = new RdbReader(in, in.length - FOOTER_BYTES, maxBytes, memory);
    try {
      int form = dialect(in).form(reader);
      if (!dialect(in).shares(form)) {
        return new Content.OtherType();
      }
      if (DumpedStream.isForm(form)) {
        return DumpedStream.read(form, reader);
      }
      if (form == RdbFile.MODULE_VALUE) {
        return readDocument(reader, maxBytes);
      }
      if (form != STRING) {
        return DumpedCollection.read(form, reader).<Content>map(it -> it).orElseGet(Content.OtherType::new);
      }
      var value = reader.string();
      reader.checkEnd();
      return new Content.Value(value);
    } catch (RdbReader.Refused refused) {
      return refused.isTooLong() ? new Content.TooLong() : new Content.Malformed();
    }
  }

  private static Content readDocument(RdbReader reader, int maxBytes) {
    long moduleId = reader.unsigned();
    if (!DumpedDocument.isReadable(moduleId)) {
      return new Content.OtherType();
    }
    try {
      var document = DumpedDocument.read(moduleId, reader, maxBytes).orElseThrow();
      reader.checkEnd();
      return document;
    } catch (JsonException unfit) {
      return unfit.isTooLong() ? new Content.TooLong() : new Content.Malformed();
    }
  }
}
