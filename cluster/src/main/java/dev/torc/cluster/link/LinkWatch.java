package dev.torc.cluster.link;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.time.Moment;

/**
 * Decides when an open link carries a ping, and when it is dead. A firewall may forget a connection without a packet to
 * either end. Pings keep it in use, find its end, and measure its round trip.
 */
public final class LinkWatch {
  static final long PING_EVERY_MICROS = 1_000_000;
  /** A peer that owes an answer gets a ping after this time without a byte. So a busy peer does not seem silent. */
  static final long PROBE_AFTER_MILLIS = 40;
  static final long DEAD_AFTER_MICROS = 3_000_000;

  public enum Action {
    NONE,
    PING,
    CLOSE
  }

  private final NodeId peer;
  private final PeerEstimates estimates;
  private boolean isPinging;
  private long pingMicros;
  private long heardMicros;
  private long tickMicros;

  /** All times are steady. The first tick sends a ping. */
  public LinkWatch(NodeId peer, PeerEstimates estimates, long nowMicros) {
    this.peer = peer;
    this.estimates = estimates;
    this.pingMicros = nowMicros - PING_EVERY_MICROS;
    this.heardMicros = nowMicros;
    this.tickMicros = nowMicros;
  }

  public void onBytes(long nowMicros) {
    heardMicros = nowMicros;
    estimates.onBytes(peer, nowMicros / 1_000);
  }

  public void onPong(long nowMicros) {
    onBytes(nowMicros);
    if (isPinging) {
      isPinging = false;
      estimates.onRoundTrip(peer, nowMicros - pingMicros);
    }
  }

  /** Called at each tick of the event loop. The time of a pause of this node is no silence. */
  public Action onTick(long nowMicros, Moment now) {
    if (nowMicros - tickMicros > 1_000 * PeerEstimates.PAUSED_MILLIS) {
      heardMicros = Math.min(nowMicros, heardMicros + nowMicros - tickMicros);
    }
    tickMicros = nowMicros;
    if (isPinging) {
      return nowMicros - heardMicros > DEAD_AFTER_MICROS ? Action.CLOSE : Action.NONE;
    }
    isPinging = nowMicros - pingMicros >= PING_EVERY_MICROS || estimates.quietMillis(peer, now) >= PROBE_AFTER_MILLIS;
    pingMicros = isPinging ? nowMicros : pingMicros;
    return isPinging ? Action.PING : Action.NONE;
  }
}
