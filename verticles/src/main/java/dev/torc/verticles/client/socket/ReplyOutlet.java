package dev.torc.verticles.client.socket;

import dev.torc.protocol.resp.RespBuffer;
import dev.torc.verticles.loop.SocketBytes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.net.NetSocket;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Passes encoded replies to a socket. Large replies are passed in pieces as the client reads them, because the socket
 * copies each piece to direct memory.
 */
public final class ReplyOutlet {
  private static final int PIECE_BYTES = 256 * 1024;

  private final NetSocket socket;
  private final ClientSocket client;
  private final Runnable onSent;
  private final Deque<byte[]> waiting = new ArrayDeque<>(0);
  /** The bytes of the first waiting array that the socket has. */
  private int at;
  private long unsentBytes;
  private long movedNanos;

  public ReplyOutlet(NetSocket socket, ClientSocket client, Runnable onSent) {
    this.socket = socket;
    this.client = client;
    this.onSent = onSent;
    socket.setWriteQueueMaxSize(PIECE_BYTES);
    socket.drainHandler(drained -> pump());
  }

  /** Whether the next bytes may be passed to the socket. */
  public boolean isFree() {
    return waiting.isEmpty() && !socket.writeQueueFull();
  }

  /** Bytes that were passed to the socket and not sent. */
  public long unsentBytes() {
    return unsentBytes;
  }

  /** The milliseconds for which the client has read none of the waiting bytes; 0 if none wait. */
  public long stalledMillis() {
    if (unsentBytes == 0) {
      return 0;
    }
    long millis = (SystemClock.nanos() - movedNanos) / 1_000_000;
    return millis == 0 ? 0 : Math.min(millis, client.millisSinceSent());
  }

  /** Empties the buffer. */
  public void write(RespBuffer replies) {
    if (unsentBytes == 0) {
      movedNanos = SystemClock.nanos();
    }
    unsentBytes += replies.wholeSize();
    var pieces = replies.takePieces();
    if (pieces.isEmpty() && replies.size() <= PIECE_BYTES) {
      send(replies.array(), 0, replies.size());
      replies.clear();
      return;
    }
    waiting.addAll(pieces);
    waiting.add(replies.take());
    pump();
  }

  private void pump() {
    while (!waiting.isEmpty() && !socket.writeQueueFull()) {
      var current = waiting.peek();
      int from = at;
      int length = Math.min(PIECE_BYTES, current.length - from);
      at += length;
      if (at == current.length) {
        waiting.poll();
        at = 0;
      }
      send(current, from, length);
    }
    onSent.run();
  }

  private void send(byte[] array, int from, int bytes) {
    SocketBytes.write(socket, array, from, bytes, (nothing, failure) -> {
      unsentBytes -= bytes;
      movedNanos = SystemClock.nanos();
      if (failure != null) {
        // The client would take the next reply for the missing one. A close that first sends the remaining bytes could
        // still send it.
        client.reset();
      }
      onSent.run();
    });
  }
}
