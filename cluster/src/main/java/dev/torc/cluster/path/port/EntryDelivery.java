package dev.torc.cluster.path.port;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;

/**
 * What one program has added to streams, for the clients of one node that wait in XREAD.
 *
 * @param node that of the clients
 */
public record EntryDelivery(NodeId node, List<Part> parts) {
  /** @param lastReader the readers up to this number had begun before the program was sent */
  public record Part(long lastReader, AddedEntries entries) {}

  public static EntryDelivery read(ByteReader in) {
    return new EntryDelivery(new NodeId(in.i64()), in.all(part -> new Part(part.i64(), AddedEntries.read(part))));
  }

  public ByteWriter write(ByteWriter out) {
    return out.i64(node.value()).all(parts, (part, to) -> part.entries.write(to.i64(part.lastReader)));
  }
}
