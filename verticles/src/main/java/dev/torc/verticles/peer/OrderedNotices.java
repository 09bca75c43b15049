package dev.torc.verticles.peer;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;

/**
 * The notices of one link that keep their order, such as the messages of clients. One that finds no room on the
 * connection waits here, and later ones wait behind it. They count as published, so publishers slow down meanwhile.
 *
 * <p>
 * A frozen peer must not stop the publishers. If no notice has left for two seconds, all that wait are dropped. Further
 * ones then wait only after the connection has drained.
 */
final class OrderedNotices {
  private static final long STALLED_NANOS = 2_000_000_000L;

  private final Deque<Waiting> waiting = new ArrayDeque<>(0);
  private final Function<PeerMessage, ByteWriter> written;
  private final LoopBacklog published;
  private final LoopBacklog own;
  private long movedNanos;
  private boolean isStalled;

  /** @param release gives its memory back */
  private record Waiting(PeerMessage.Notice notice, int bytes, Runnable release) {}

  OrderedNotices(NodeMemory memory, Function<PeerMessage, ByteWriter> written) {
    this.written = written;
    this.published = memory.published();
    this.own = new LoopBacklog(2 * memory.commands().limitBytes());
  }

  /** False if the notice is dropped. */
  boolean send(PeerMessage.Notice notice, FrameSocket socket) {
    var encoded = written.apply(notice);
    int bytes = encoded.size();
    if (waiting.isEmpty() && socket.sendInOrder(bytes, () -> encoded)) {
      return true;
    }
    if (isStalled || own.isFull()) {
      return false;
    }
    movedNanos = waiting.isEmpty() ? SystemClock.nanos() : movedNanos;
    return waiting.add(new Waiting(notice, bytes, published.counted(bytes, own.counted(bytes, () -> {}))));
  }

  void onDrained(FrameSocket socket) {
    isStalled = false;
    sendWaiting(socket);
  }

  /** Sends those that have room by now. */
  void sendWaiting(FrameSocket socket) {
    while (!waiting.isEmpty() && socket.sendInOrder(waiting.peek().bytes, () -> written.apply(waiting.peek().notice))) {
      waiting.remove().release.run();
      movedNanos = SystemClock.nanos();
    }
    if (!waiting.isEmpty() && SystemClock.nanos() - movedNanos > STALLED_NANOS) {
      clear();
      isStalled = true;
    }
  }

  void clear() {
    waiting.forEach(it -> it.release.run());
    waiting.clear();
  }
}
