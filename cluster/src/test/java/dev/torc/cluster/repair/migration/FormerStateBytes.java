package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;

/** Acceptors' states as formats 1 and 2 stored them, of one transaction. */
public final class FormerStateBytes {
  /** The dot of each lock of format 2. */
  public static final Dot LOCK = new Dot(7, 100);

  private FormerStateBytes() {}

  public static FormerState accepted(long ballot, StoredRecord value) {
    return end(head(ballot, value).u8(0).varint(0));
  }

  /** @param format 1 or 2 */
  public static FormerState locked(long ballot, StoredRecord value, Key primary, int format) {
    var out = transaction(head(ballot, value).u8(format)).put(primary).i64(0);
    if (format == Format.SECOND) {
      RecordCodec.writeVersion(value.version(), out.u8(0).i64(0).i64(0).i64(LOCK.actor()).i64(LOCK.hlc()));
    }
    return end(out.varint(0));
  }

  /** The state of the primary key after the commit. The other key is to get the text. */
  public static FormerState committed(long ballot, StoredRecord value, Key other, String text, int format) {
    var out = transaction(head(ballot, value).u8(0).varint(1)).varint(1).put(other);
    RecordCodec.writeContent(Content.of(Bytes.of(text)), out.u8(format == Format.SECOND ? 3 : 1));
    return end(format == Format.SECOND ? out.i64(LOCK.actor()).i64(LOCK.hlc()).u8(0) : out);
  }

  private static ByteWriter head(long ballot, StoredRecord value) {
    var out = new ByteWriter(128).u8(1).i64(ballot).i64(1).i64(ballot).i64(1);
    RecordCodec.write(value, out);
    return out.varint(0);
  }

  private static ByteWriter transaction(ByteWriter out) {
    return out.i64(7).i64(1);
  }

  private static FormerState end(ByteWriter out) {
    return FormerState.decode(out.i64(1).toArray());
  }
}
