package dev.torc.engine.scan;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;

/**
 * The least and the greatest id among the records of a collection, tombstones included. Of a stream only the entries
 * count. A pushed item, an appended entry and each further piece of a stored result lie outside, so their writes need
 * no read. The bounds only grow.
 */
record NameBounds(Bytes least, Bytes greatest) {
  /** Of no record. */
  static final NameBounds NONE = new NameBounds(Bytes.of(new byte[] {-1}), Bytes.EMPTY);

  /** Of any records. No id begins with this byte. */
  static final NameBounds UNKNOWN = new NameBounds(Bytes.EMPTY, Bytes.of(new byte[] {-1}));

  private static final int MOST_BYTES = 64;

  boolean excludes(Bytes id) {
    return id.compareTo(greatest) > 0 || id.compareTo(least) < 0;
  }

  NameBounds with(Bytes id) {
    if (!excludes(id)) {
      return this;
    }
    return id.size() > MOST_BYTES
        ? UNKNOWN
        : new NameBounds(id.compareTo(least) < 0 ? id : least, id.compareTo(greatest) > 0 ? id : greatest);
  }

  void write(ByteWriter out) {
    out.bytes(least).bytes(greatest);
  }

  static NameBounds read(ByteReader in) {
    return new NameBounds(in.bytes(), in.bytes());
  }
}
