package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.meter.Traffic;
import dev.torc.verticles.client.socket.ReplyOutlet;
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
  private final Tracker tracker;
  private final ReplyHold replies;
  private final Traffic traffic;
  /** The texts of the replies that are not encoded yet, and their objects. */
  private long heldBytes;
  private long overheadBytes;

  ClientOutput(ReplyPipeline pipeline, ReplyOutlet outlet, Listener listener, Tracker tracker, ReplyHold replies,
      Traffic traffic) {
    this.traffic = traffic;
    this.tracker = tracker;
    this.pipeline = pipeline;
    this.outlet = outlet;
    this.listener = listener;
    this.replies = replies;
  }

  /**
   * Takes the reply to a command. If there is no room for it, the error takes the place of the reply to a read.
   *
   * @param onlyReads whether the command has changed nothing
   * @param reservedBytes what the command has reserved for its reply
   * @param limitBytes of the connection
   * @return that error; null if the reply was taken
   */
  RespValue add(long ticket, RespValue reply, boolean onlyReads, long reservedBytes, long limitBytes) {
    long bytes = ReplyHold.bytesOf(reply);
    if (onlyReads && bytes > limitBytes) {
      return refuse(ticket,
          ErrorCode.ERR.error("the reply has more than " + limitBytes + " bytes (client.output-limit)"));
    }
    long overhead = ReplyHold.overheadOf(reply);
    boolean isLarge = heldBytes + overheadBytes + bytes + overhead > ByteBudget.LARGE_BYTES;
    if (isLarge && bytes + overhead > Math.max(SMALL_BYTES, reservedBytes)
        && !replies.admits(onlyReads ? 1 : TIMES_FOR_WRITES, overheadBytes)) {
      return onlyReads ? refuse(ticket, OutcomeReplies.NO_ROOM) : OutcomeReplies.NO_ROOM;
    }
    pipeline.complete(ticket, reply);
    heldBytes += bytes;
    overheadBytes += overhead;
    if (isLarge) {
      count();
    }
    return null;
  }

  private RespValue refuse(long ticket, RespValue error) {
    pipeline.complete(ticket, error);
    return error;
  }

  /** Whether the socket is full, and more than a few messages wait. */
  boolean isBehindWithMessages() {
    return !outlet.isFree() && listener.bytes() + listener.sendingBytes() > ByteBudget.LARGE_BYTES;
  }

  /** What the client has not read, as {@code client.output-limit} counts it. */
  long unsentBytes() {
    return outlet.unsentBytes() + heldBytes + listener.bytes();
  }

  /** The same with the objects of the replies. */
  long memoryBytes() {
    return unsentBytes() + overheadBytes;
  }

  /** @param out a buffer of the event loop. After an exception, it may hold a part of a reply to another client */
  void flush(RespBuffer out) {
    out.takePieces();
    out.clear();
    tracker.release();
    while (outlet.isFree() && drainTo(out)) {
      long bytes = out.wholeSize();
      heldBytes = pipeline.isEmpty() ? 0 : Math.max(0, heldBytes - bytes);
      overheadBytes = pipeline.isEmpty() ? 0 : Math.max(0, overheadBytes - OVERHEAD_PER_BYTE * bytes);
      if (bytes > 0) {
        traffic.onWritten(bytes);
        outlet.write(out);
      }
    }
    if (outlet.isFree()) {
      listener.onSent();
    }
    count();
  }

  /** An invalidation that has waited for a reply leaves in the same packet. */
  private boolean drainTo(RespBuffer out) {
    boolean hasAny = listener.drainTo(out, WRITE_BYTES, pipeline);
    hasAny |= pipeline.drainTo(out, WRITE_BYTES, listener.lastTicketBeforeMessages());
    if (tracker.release()) {
      hasAny |= listener.drainTo(out, WRITE_BYTES, pipeline);
    }
    return hasAny;
  }

  /** Messages are shared with other listeners, and are counted once for the node. */
  private void count() {
    long sending = Math.max(0, outlet.unsentBytes() - listener.sendingBytes());
    replies.onUnsent(sending + heldBytes + overheadBytes, outlet.unsentBytes() > 0);
  }
}
