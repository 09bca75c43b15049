package dev.torc.verticles.peer;

import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.NodeMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The notices of one link that keep their order, such as the messages of clients. One that finds no room on the
 * connection waits here, and later ones wait behind it. They count as published, so publishers slow down meanwhile.
 *
 * <p>
 * A frozen or slow peer must not stop the publishers. While no notice leaves, those that wait do not count. If a notice
 * has waited for two seconds and some round trips, all that wait are dropped. Further ones then wait only after the
 * connection has drained.
 */
final class OrderedNotices {
  private static final long STALLED_NANOS = 2_000_000_000L;
  private static final long FROZEN_NANOS = 300_000_000L;
  /** A connection needs them to reach its rate. */
  private static final int ROUND_TRIPS = 4;

  private final Deque<Waiting> waiting = new ArrayDeque<>(0);
  private final Function<PeerMessage, ByteWriter> written;
  private final LoopBacklog published;
  private final LoopBacklog own;
  private boolean isStalled;
  private boolean hasMoved;
  private long movedNanos;
  /** Each one ends the count of a waiting notice as published. The latest ones lack that if the peer is frozen. */
  private final Deque<Runnable> counted = new ArrayDeque<>(0);

  /** See {@link FrameSocket#sendInOrder}. */
  interface Outlet {
    boolean sendInOrder(int bytes, Supplier<ByteWriter> message);
  }

  /** @param release gives its memory back */
  private record Waiting(PeerMessage.Notice notice, int bytes, long sinceNanos, Runnable release) {}

  OrderedNotices(NodeMemory memory, Function<PeerMessage, ByteWriter> written) {
    this.written = written;
    this.published = memory.published();
    this.own = new LoopBacklog(2 * memory.commands().limitBytes());
  }

  /** False if the notice is dropped. */
  boolean send(PeerMessage.Notice notice, Outlet outlet, long nowNanos) {
    var encoded = written.apply(notice);
    int bytes = encoded.size();
    if (waiting.isEmpty() && outlet.sendInOrder(bytes, () -> encoded)) {
      return true;
    }
    if (isStalled || own.isFull()) {
      return false;
    }
    movedNanos = waiting.isEmpty() ? nowNanos : movedNanos;
    if (counted.size() == waiting.size()) {
      counted.add(published.counted(bytes, () -> {}));
    }
    return waiting.add(new Waiting(notice, bytes, nowNanos, own.counted(bytes, () -> {})));
  }

  boolean isEmpty() { return waiting.isEmpty(); }

  void onDrained() {
    isStalled = false;
  }

  /** Sends those that have room by now. False if none has. */
  boolean sendWaiting(Outlet outlet) {
    int before = waiting.size();
    while (!waiting.isEmpty() && outlet.sendInOrder(waiting.peek().bytes, () -> written.apply(waiting.peek().notice))) {
      waiting.remove().release.run();
      Optional.ofNullable(counted.poll()).ifPresent(Runnable::run);
      hasMoved = true;
    }
    return waiting.size() < before;
  }

  void dropIfStalled(long nowNanos, long roundTripMillis) {
    long farNanos = ROUND_TRIPS * roundTripMillis * 1_000_000;
    movedNanos = hasMoved ? nowNanos : movedNanos;
    hasMoved = false;
    if (nowNanos - movedNanos > FROZEN_NANOS + farNanos) {
      endCounts();
    }
    if (!waiting.isEmpty() && nowNanos - waiting.peek().sinceNanos > STALLED_NANOS + farNanos) {
      clear();
      isStalled = true;
    }
  }

  void clear() {
    waiting.forEach(it -> it.release.run());
    waiting.clear();
    endCounts();
  }

  private void endCounts() {
    counted.forEach(Runnable::run);
    counted.clear();
  }
}
