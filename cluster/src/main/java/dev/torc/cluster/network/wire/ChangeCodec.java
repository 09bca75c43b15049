package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.ChangeRow;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/**
 * The binary form of logged changes, in a store and at the target of backups. From format 7 on.
 *
 * <pre>
 * row    = stored count change…
 * change = time key record
 * </pre>
 */
public final class ChangeCodec {
  private ChangeCodec() {}

  public static ByteWriter write(ChangeRow row, ByteWriter out) {
    return out.varint(row.storedMillis()).all(row.changes(), ChangeCodec::write);
  }

  /** @throws MalformedException if the next bytes are no row */
  public static ChangeRow readRow(ByteReader in) {
    return new ChangeRow(in.varint(), in.all(ChangeCodec::read));
  }

  public static ByteWriter write(Change change, ByteWriter out) {
    return RecordCodec.write(change.record(), out.varint(change.millis()).put(change.key()));
  }

  /** @throws MalformedException if the next bytes are no change */
  public static Change read(ByteReader in) {
    return new Change(in.varint(), Key.read(in), RecordCodec.read(in));
  }
}
