package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.sim.kernel.SimKernel;

/**
 * The connection of one event loop to a peer that gossip reports as up. It carries the requests of that loop and their
 * answers. The real {@link LinkWatch} decides on its pings, and closes it if it is dead.
 *
 * <p>
 * As in TCP, a ping that the network drops is sent again. A connection that a firewall has forgotten carries nothing.
 */
final class SimLink {
  private static final long RETRANSMIT_MILLIS = 200;
  private static final long REOPEN_MILLIS = 100;
  /** A ping waits in the socket of a peer that is paused, and is tried at this interval. */
  private static final long UNREAD_MILLIS = 5;

  private final SimLoop loop;
  private final SimNode node;
  private final SimNode peer;
  private final SimKernel kernel;
  private final SimNetwork network;
  /** Null while the link is closed. */
  private LinkWatch watch;
  /** Changes when a connection ends, so that its pings end too. */
  private int connection;
  private boolean isForgotten;
  private long usedMillis;

  SimLink(SimLoop loop, SimNode node, SimNode peer) {
    this.loop = loop;
    this.node = node;
    this.peer = peer;
    this.kernel = node.cluster().kernel();
    this.network = node.cluster().network();
  }

  boolean isOpen() { return watch != null; }

  /** The hello gives an estimate its first sample, before the peer counts as up. */
  void open() {
    var estimates = loop.coordinator().estimates();
    if (estimates.distanceMicros(peer.id()) == 0) {
      long millis = network.delayMillis(node.index(), peer.index()) + network.delayMillis(peer.index(), node.index());
      estimates.onRoundTrip(peer.id(), 1_000 * Math.max(1, millis));
    }
    watch = new LinkWatch(peer.id(), estimates, micros());
    usedMillis = kernel.now();
    node.onLinkUp(loop, peer);
  }

  void close() {
    connection++;
    isForgotten = false;
    if (isOpen()) {
      watch = null;
      node.onLinkDown(loop, peer);
    }
  }

  void setForgotten(boolean forgotten) { isForgotten = forgotten && isOpen(); }

  /** Whether the firewall lets bytes of this connection pass now. */
  boolean passes() {
    isForgotten |= isOpen() && kernel.now() - usedMillis > network.idleTimeoutMillis();
    usedMillis = kernel.now();
    return !isForgotten;
  }

  void onBytes() {
    if (isOpen()) {
      watch.onBytes(micros());
    }
  }

  void onTick(Moment now) {
    switch (isOpen() ? watch.onTick(1_000 * now.steadyMillis(), now) : LinkWatch.Action.NONE) {
      case PING -> ping(connection, () -> watch.onPong(micros()));
      case CLOSE -> reopen();
      case NONE -> {
      }
    }
  }

  /** A new connection takes two round trips: one of TCP, and one for the hello. */
  private void reopen() {
    kernel.trace(() -> node.index() + " closes its dead link to " + peer.index());
    node.cluster().costs().onLinkClosed();
    close();
    int next = connection;
    kernel.after(REOPEN_MILLIS, () -> ping(next, () -> ping(next, this::open)));
  }

  private void ping(int on, Runnable onPong) {
    send(on, true, () -> answer(on, onPong));
  }

  private void answer(int on, Runnable onPong) {
    if (peer.isAwake()) {
      send(on, false, () -> loop.execute(() -> {
        if (on == connection) {
          onPong.run();
        }
      }));
    } else if (isCurrent(on)) {
      kernel.after(peer.isUp() ? UNREAD_MILLIS : RETRANSMIT_MILLIS, () -> answer(on, onPong));
    }
  }

  private void send(int on, boolean isPing, Runnable onArrival) {
    if (isCurrent(on) && !(passes()
        && network.signal(isPing ? node : peer, isPing ? peer : node, loop.number(), isPing, onArrival))) {
      kernel.after(RETRANSMIT_MILLIS, () -> send(on, isPing, onArrival));
    }
  }

  private boolean isCurrent(int on) {
    return on == connection && loop.isRunning();
  }

  private long micros() {
    return 1_000 * node.machine().steadyMillis();
  }
}
