package dev.torc.client;

import dev.torc.client.ClientCall.Lane;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A node as the client knows it: its connections, and whether it answers. A connection opens when a request needs it.
 *
 * <p>
 * A late reply does not show that a node is dead, because a command may take long. So the client then sends PING on
 * another connection. It avoids the node while that is late too, and closes all connections after two seconds.
 */
final class KnownNode {
  private static final long MILLI = 1_000_000;
  private static final long FIRST_PAUSE_NANOS = 50 * MILLI;
  private static final long LONGEST_PAUSE_NANOS = 1_000 * MILLI;
  private static final long CONNECT_MILLIS = 5_000;
  /** For so long a request waits for a new connection to its best node. */
  private static final long CONNECT_PATIENCE_NANOS = 250 * MILLI;
  private static final long PROBE_AFTER_NANOS = 200 * MILLI;
  private static final long SLOW_AFTER_NANOS = 100 * MILLI;
  private static final long DEAD_AFTER_NANOS = 2_000 * MILLI;
  private static final long AVOIDED_NANOS = 1_000 * MILLI;
  private static final long IDLE_NANOS = 60_000 * MILLI;
  private static final long LEAST_LATE_NANOS = 20 * MILLI;
  private static final long REFRESH_NANOS = 5_000 * MILLI;
  /** Two clocks drift apart by less than a millisecond in this time. */
  private static final long DRIFT_NANOS = 1_000 * MILLI;
  private static final int MOST_EXCLUSIVE = 256;
  private static final byte[][] PING = TorcCommand.words("PING");

  /** The client of the node. */
  interface Owner {
    /** A connection that is ready for the requests of the lane. */
    Future<NodeSocket> connect(KnownNode node, Lane lane, long timeoutMillis);

    void onConnected(Lane lane);

    void onUnreachable(KnownNode node, Throwable cause);
  }

  private static final class Sockets {
    private final List<NodeSocket> open = new ArrayList<>(1);
    private boolean isConnecting;
    private long connectingSinceNanos;
  }

  final ClusterAddress.Host host;
  /** Of equally good nodes, the client takes the one with the lowest rank. */
  final int rank = ThreadLocalRandom.current().nextInt();
  /** Whether the ring names it as up, and in the client's data centre. Without a ring, the seeds are. */
  boolean isPreferred = true;
  /** Of the node that has announced this address; empty if none has. */
  volatile String name = "";
  private final Owner owner;
  private final int mostAwaited;
  private final Sockets[] lanes = Stream.generate(Sockets::new).limit(Lane.values().length).toArray(Sockets[]::new);
  private int failures;
  private long reconnectNanos = System.nanoTime();
  private long avoidedUntilNanos = reconnectNanos;
  private long probedNanos = reconnectNanos;
  private boolean isProbed;
  private boolean isRetired;
  private boolean knowsClock;
  private long answeredNanos = reconnectNanos;
  private long refreshNanos = reconnectNanos + REFRESH_NANOS;
  private long usualNanos;
  /** The node's wall clock, minus the client's steady one. */
  private long clockOffsetMillis = System.currentTimeMillis() - System.nanoTime() / MILLI;

  KnownNode(ClusterAddress.Host host, Owner owner, int mostAwaited) {
    this.host = host;
    this.owner = owner;
    this.mostAwaited = mostAwaited;
  }

  // ---- connections

  /** A connection that takes a request now. Null if there is none, and then one opens if it may. */
  NodeSocket socket(Lane lane, long nowNanos) {
    var sockets = lanes[lane.ordinal()];
    boolean isExclusive = lane == Lane.EXCLUSIVE;
    for (int i = 0; i < sockets.open.size(); i++) {
      var socket = sockets.open.get(i);
      if (socket.awaited() < (isExclusive ? 1 : mostAwaited) && !socket.isFull()) {
        return socket;
      }
    }
    if (!sockets.isConnecting && !isRetired && sockets.open.size() < (isExclusive ? MOST_EXCLUSIVE : 1)
        && nowNanos - reconnectNanos >= 0) {
      connect(lane, sockets, nowNanos);
    }
    return null;
  }

  /** Whether a connection will probably be ready soon. */
  boolean isWorthWaiting(Lane lane, long nowNanos) {
    var sockets = lanes[lane.ordinal()];
    return sockets.isConnecting && failures == 0 && nowNanos - sockets.connectingSinceNanos < CONNECT_PATIENCE_NANOS;
  }

  private void connect(Lane lane, Sockets sockets, long nowNanos) {
    sockets.isConnecting = true;
    sockets.connectingSinceNanos = nowNanos;
    owner.connect(this, lane, CONNECT_MILLIS).onComplete((socket, failure) -> {
      sockets.isConnecting = false;
      if (failure != null) {
        pause();
        owner.onUnreachable(this, failure);
      } else if (isRetired) {
        socket.close(new IOException("the client does not use the node any more"));
      } else {
        failures = 0;
        isProbed = false;
        sockets.open.add(socket);
        socket.closed().onSuccess(cause -> {
          if (sockets.open.remove(socket) && (lane != Lane.EXCLUSIVE || socket.awaited() > 0)) {
            pause();
          }
        });
        owner.onConnected(lane);
      }
    });
  }

  /** The pause doubles with each failure. A random part keeps clients from returning all at once. */
  private void pause() {
    long now = System.nanoTime();
    if (now - reconnectNanos >= 0) {
      long pause = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(failures++, 10));
      reconnectNanos = now + ThreadLocalRandom.current().nextLong(pause / 2, pause);
    }
  }

  private Stream<NodeSocket> sockets() {
    return Stream.of(lanes).flatMap(lane -> lane.open.stream());
  }

  int connections() {
    return (int) sockets().count();
  }

  /** Closes the connections that requests have not needed for long. */
  void closeIdle(long nowNanos) {
    var exclusive = lanes[Lane.EXCLUSIVE.ordinal()].open;
    for (var socket : List.copyOf(exclusive)) {
      if (socket.awaited() == 0 && nowNanos - socket.activeNanos() > IDLE_NANOS) {
        exclusive.remove(socket);
        socket.close(new IOException("the connection was idle"));
      }
    }
  }

  /** Closes all connections for good. */
  void retire(String why) {
    isRetired = true;
    closeAll(why);
  }

  private void closeAll(String why) {
    sockets().toList().forEach(socket -> socket.close(new IOException(why)));
  }

  // ---- health

  boolean isHealthy(long nowNanos) {
    return isPreferred && nowNanos - avoidedUntilNanos >= 0
        && !(isProbed && nowNanos - probedNanos > SLOW_AFTER_NANOS);
  }

  /** The node could not serve a request, so others come first for a moment. */
  void avoid(long nowNanos) {
    avoidedUntilNanos = nowNanos + AVOIDED_NANOS;
  }

  /** Finds out whether a node with late replies is alive. Called often while requests are open. */
  void watch(long nowNanos) {
    if (isProbed && nowNanos - probedNanos > DEAD_AFTER_NANOS) {
      isProbed = false;
      if (sockets().noneMatch(socket -> socket.awaited() == 0 && socket.activeNanos() - probedNanos > 0)) {
        closeAll("the node " + host + " has not answered for " + DEAD_AFTER_NANOS / MILLI + " ms");
      }
    } else if (!isProbed && nowNanos - probedNanos > PROBE_AFTER_NANOS && hasLateSocket(nowNanos)) {
      isProbed = true;
      probedNanos = nowNanos;
      var control = socket(Lane.CONTROL, nowNanos);
      if (control != null) {
        control.ask(PING).onSuccess(reply -> isProbed = false);
      }
    }
  }

  private boolean hasLateSocket(long nowNanos) {
    for (var lane : lanes) {
      for (var socket : lane.open) {
        if (socket.awaited() > 0 && nowNanos - socket.activeNanos() > PROBE_AFTER_NANOS) {
          return true;
        }
      }
    }
    return false;
  }

  void onReply() {
    isProbed = false;
  }

  void onRead(long tookNanos) {
    usualNanos += (tookNanos - usualNanos) / 16;
  }

  /** After this time, a read also goes to another node. */
  long lateNanos() {
    return Math.max(LEAST_LATE_NANOS, 4 * usualNanos);
  }

  // ---- time

  /**
   * Takes the node's answer to KV.RING. The node has read its time between the question and now. The latest moment
   * counts, so that {@link #wallMillis} is not ahead. An answer may have waited, so an earlier one that agrees with it
   * still counts.
   */
  void onAnswer(TorcReply ring, long askedNanos, long nowNanos) {
    if (ring.kind() == TorcReply.Kind.MAP) {
      long min = ring.field("time").asLong() - nowNanos / MILLI;
      long max = ring.field("time").asLong() - askedNanos / MILLI;
      long known = clockOffsetMillis - Math.ceilDiv(nowNanos - answeredNanos, DRIFT_NANOS);
      clockOffsetMillis = knowsClock && known <= max ? Math.max(min, known) : min;
      knowsClock = true;
      answeredNanos = nowNanos;
      refreshNanos = nowNanos + (max - clockOffsetMillis > SLOW_AFTER_NANOS / MILLI ? 0 : REFRESH_NANOS);
    }
  }

  /** Clocks drift, so a node that gets plain writes is asked now and then. */
  void refresh(byte[][] question, long nowNanos) {
    var plain = lanes[Lane.PLAIN.ordinal()].open;
    if (nowNanos - refreshNanos > 0 && !plain.isEmpty()) {
      refreshNanos = nowNanos + REFRESH_NANOS;
      plain.getFirst().ask(question).onSuccess(ring -> onAnswer(ring, nowNanos, System.nanoTime()));
    }
  }

  /** Whether it has answered KV.RING. Without its clock, the client cannot name the time of UNTIL. */
  boolean takesUntil() {
    return knowsClock;
  }

  /** What the node's clock shows, whatever that of the client does. */
  long wallMillis(long nowNanos) {
    return nowNanos / MILLI + clockOffsetMillis;
  }
}
