package dev.torc.cluster.network.link;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;

/**
 * Decides when an open link carries a ping, and when it is dead. A firewall may forget a connection without a packet to
 * either end. Pings keep it in use, find its end, and measure its round trip.
 *
 * <p>
 * Silence counts from a ping on. So a peer that is paused for less than {@link #DEAD_AFTER_MICROS} keeps its links.
 */
public final class LinkWatch {
  static final long PING_EVERY_MICROS = 1_000_000;
  /** A peer that owes an answer gets a ping after this time without a byte. So a busy peer does not seem silent. */
  public static final long PROBE_AFTER_MILLIS = 40;
  public static final long DEAD_AFTER_MICROS = 3_000_000;

  public enum Action {
    NONE,
    PING,
    CLOSE
  }

  private final NodeId peer;
  private final PeerEstimates estimates;
  private boolean isPinging;
  /** Whether this node has read its socket all the time since the ping. */
  private boolean isMeasuring;
  private long pingMicros;
  /** The later one of the last ping and the last byte. */
  private long heardMicros;
  private long tickMicros;

  /** All times are steady. The first tick sends a ping. */
  public LinkWatch(NodeId peer, PeerEstimates estimates, long nowMicros) {
    this.peer = peer;
    this.estimates = estimates;
    this.pingMicros = nowMicros - PING_EVERY_MICROS;
    this.heardMicros = nowMicros;
    this.tickMicros = nowMicros;
    onReceiving(0);
    estimates.onNoPingOpen(peer);
  }

  public void onBytes(long nowMicros) {
    heardMicros = nowMicros;
    estimates.onBytes(peer, nowMicros / 1_000);
  }

  /** So many bytes of unfinished messages have arrived. */
  public void onReceiving(long bytes) {
    estimates.onReceiving(peer, bytes);
  }

  /** This node does not read the link, because it waits for memory. */
  public void onUnread(long nowMicros) {
    isMeasuring = false;
    onBytes(nowMicros);
  }

  public void onPong(long nowMicros) {
    onBytes(nowMicros);
    if (isPinging && isMeasuring && !wasPaused(nowMicros)) {
      estimates.onRoundTrip(peer, nowMicros - pingMicros);
    }
    isPinging = false;
    estimates.onNoPingOpen(peer);
  }

  /** Called at each tick of the event loop. The time of a pause of this node is no silence. */
  public Action onTick(long nowMicros, Moment now) {
    if (wasPaused(nowMicros)) {
      heardMicros = Math.min(nowMicros, heardMicros + nowMicros - tickMicros);
      isMeasuring = false;
    }
    tickMicros = nowMicros;
    if (isPinging) {
      estimates.onPingOpen(peer, isMeasuring ? nowMicros - pingMicros : 0, now);
      return nowMicros - heardMicros > DEAD_AFTER_MICROS ? Action.CLOSE : Action.NONE;
    }
    if (nowMicros - pingMicros < PING_EVERY_MICROS
        && Math.max(estimates.quietMillis(peer, now), estimates.delayMillis(peer, now)) < PROBE_AFTER_MILLIS) {
      return Action.NONE;
    }
    isPinging = true;
    isMeasuring = true;
    pingMicros = nowMicros;
    heardMicros = nowMicros;
    return Action.PING;
  }

  /** Whether no byte has followed a ping for its round trip and half of the time between pings, at the last tick. */
  public boolean isSilent() {
    return isPinging && tickMicros - heardMicros > 1_000 * estimates.roundTripMillis(peer) + PING_EVERY_MICROS / 2;
  }

  private boolean wasPaused(long nowMicros) {
    return nowMicros - tickMicros > 1_000 * PeerEstimates.PAUSED_MILLIS;
  }
}
