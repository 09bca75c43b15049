package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SplitMix64;
import dev.torc.cluster.table.LongTable;

/**
 * Which replica coordinates a client's writes of a key while they have no answer. A client may send several writes
 * without waiting. They keep their order only if they take one path to one replica.
 *
 * <p>
 * The usual choice of the replica depends on which nodes are slow or down, and that can change between two writes. Then
 * the second write could overtake the first, and the first would supersede it. So a write follows the client's open
 * writes of the same key. This costs no time, because the client gets the answers in order.
 */
public final class CoordinatorAffinity {
  private static final long LINES_APART = SplitMix64.GAMMA;

  private static final class OpenWrites {
    private final Request.Write first;
    private NodeId coordinator;
    private int count;

    private OpenWrites(Request.Write first) {
      this.first = first;
    }
  }

  /** By key and line. If two of them have the same number, the later one has no entry. */
  private final LongTable<OpenWrites> openWrites = new LongTable<>();

  private static long place(Request.Write write) {
    return write.key().position() ^ write.line() * LINES_APART;
  }

  /** The client expects one more answer. */
  public void begin(Request.Write write) {
    if (write.line() != Request.Write.NO_LINE && openWrites.find(place(write)) == null) {
      openWrites.put(place(write), new OpenWrites(write));
    }
    if (of(write) instanceof OpenWrites writes) {
      writes.count++;
    }
  }

  /** One write is answered. */
  public void end(Request.Write write) {
    if (of(write) instanceof OpenWrites writes && --writes.count == 0) {
      openWrites.remove(place(write));
    }
  }

  /** The replica that coordinates the client's open writes of the key; null if there is none. */
  public NodeId coordinator(Request.Write write) {
    return of(write) instanceof OpenWrites writes ? writes.coordinator : null;
  }

  /** Records that this replica coordinates the write. */
  public void give(ReplyTarget target, NodeId coordinator) {
    if (target instanceof ReplyTarget.Writer writer && of(writer.write()) instanceof OpenWrites writes) {
      writes.coordinator = coordinator;
    }
  }

  /** Whether another replica may coordinate the write: no other write of the same line and key is open. */
  public boolean isAlone(ReplyTarget target) {
    return !(target instanceof ReplyTarget.Writer writer)
        || !(of(writer.write()) instanceof OpenWrites writes) || writes.count == 1;
  }

  private OpenWrites of(Request.Write write) {
    var writes = write.line() == Request.Write.NO_LINE ? null : openWrites.find(place(write));
    boolean isFound = writes != null && writes.first.line() == write.line() && writes.first.key().equals(write.key());
    return isFound ? writes : null;
  }
}
