package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;

/**
 * One message of a {@link ChangeFeed} to a node whose clients cache keys. A report without keys shows that none is
 * missing.
 *
 * @param stream differs for each subscription, also after a restart
 * @param number counts the reports of the stream
 */
public record ChangeReport(NodeId from, long stream, long number, ChangedKeys keys) {
  public Bytes encoded() {
    var out = new ByteWriter(64).i64(from.value()).i64(stream).varint(number).bool(keys.isEverything());
    return Bytes.of(out.all(keys.names(), (name, same) -> same.bytes(name)).toArray());
  }

  /** @throws MalformedException if {@link #encoded} has not written these bytes */
  public static ChangeReport decode(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    var from = new NodeId(in.i64());
    long stream = in.i64();
    long number = in.varint();
    boolean isEverything = in.bool();
    var names = in.all(ByteReader::bytes);
    in.end();
    return new ChangeReport(from, stream, number, new ChangedKeys(names, isEverything, true));
  }
}
