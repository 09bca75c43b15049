package dev.torc.verticles.client.connection;

import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.ReplyHold;
import dev.torc.verticles.loop.ByteBudget;

/**
 * What one connection sends: the replies in the order of their commands, and the messages of its channels. All of it is
 * counted from the moment at which it is known until the socket has sent it.
 */
final class ClientOutput {
  private static final int WRITE_BYTES = 256 * 1024;
  /** A shorter reply is no larger than the error that would replace it. */
  private static final long SMALL_BYTES = 1 << 10;
  /** The reply to a write cannot be refused, and its connection is closed instead. So it gets more room. */
  private static final int TIMES_FOR_WRITES = 3;
  /** An item of an array has at least four bytes in RESP. */
  private static final long OVERHEAD_PER_BYTE = ReplyHold.ITEM_BYTES / 4;

  private final ReplyPipeline pipeline;
  private final ReplyOutlet outlet;
  private final Listener listener;
  private final ReplyHold replies;
  /** The texts of the replies that are not encoded yet, and their objects. */
  private long heldBytes;
  private long overheadBytes;

  ClientOutput(ReplyPipeline pipeline, ReplyOutlet outlet, Listener listener, ReplyHold replies) {
    this.pipeline = pipeline;
    this.outlet = outlet;
    this.listener = listener;
    this.replies = replies;
  }

  /**
   * Takes the reply to a command, if the node has room for it.
   *
   * @param onlyReads whether the command has changed nothing
   * @param reservedBytes what the command has reserved for its reply
   */
  boolean add(long ticket, RespValue reply, boolean onlyReads, long reservedBytes) {
    long bytes = ReplyHold.bytesOf(reply);
    long overhead = ReplyHold.overheadOf(reply);
    boolean isLarge = heldBytes + overheadBytes + bytes + overhead > ByteBudget.LARGE_BYTES;
    if (isLarge && bytes + overhead > Math.max(SMALL_BYTES, reservedBytes)
        && !replies.admits(onlyReads ? 1 : TIMES_FOR_WRITES, overheadBytes)) {
      return false;
    }
    pipeline.complete(ticket, reply);
    heldBytes += bytes;
    overheadBytes += overhead;
    if (isLarge) {
      count();
    }
    return true;
  }

  /** What the client has not read, as {@code client.output-limit} counts it. */
  long unsentBytes() {
    return outlet.unsentBytes() + heldBytes + listener.bytes();
  }

  /** The same with the objects of the replies. */
  long memoryBytes() {
    return unsentBytes() + overheadBytes;
  }

  /** @param out an empty buffer, which is empty again afterwards */
  void flush(RespBuffer out) {
    while (outlet.isFree() && (listener.drainTo(out, WRITE_BYTES, pipeline) | pipeline.drainTo(out, WRITE_BYTES))) {
      long bytes = out.wholeSize();
      heldBytes = pipeline.isEmpty() ? 0 : Math.max(0, heldBytes - bytes);
      overheadBytes = pipeline.isEmpty() ? 0 : Math.max(0, overheadBytes - OVERHEAD_PER_BYTE * bytes);
      if (bytes > 0) {
        outlet.write(out);
      }
    }
    if (outlet.isFree()) {
      listener.onSent();
    }
    count();
  }

  /** Messages are shared with other listeners, and are counted once for the node. */
  private void count() {
    long sending = Math.max(0, outlet.unsentBytes() - listener.sendingBytes());
    replies.onUnsent(sending + heldBytes + overheadBytes, outlet.unsentBytes() > 0);
  }
}
