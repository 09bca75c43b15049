package dev.torc.verticles.client.connection;

import dev.torc.verticles.client.socket.ReplyOutlet;
import dev.torc.verticles.config.ClientSettings;
import dev.torc.verticles.time.SystemClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a client that is idle, stops in the middle of a command, does not log in, or reads none of its replies. */
final class ClientTimeouts {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  /** The soft limit of Redis for subscribers. */
  private static final long SUBSCRIBER_BYTES = 8 << 20;
  private static final long SUBSCRIBER_MILLIS = 60_000;

  private final ClientSettings limits;
  private final ClientSession session;
  private final ReplyOutlet outlet;
  /** Since when a command is incomplete; 0 if none is. */
  private long partialSinceMillis;
  /** When the client was last no subscriber above the soft limit. */
  private long withinLimitMillis;
  private long receivedNanos = SystemClock.nanos();

  ClientTimeouts(ClientSettings limits, ClientSession session, ReplyOutlet outlet) {
    this.limits = limits;
    this.session = session;
    this.outlet = outlet;
    this.withinLimitMillis = session.openedAtMillis;
  }

  void onReceived(long nowNanos) {
    receivedNanos = nowNanos;
  }

  /** @param isPartial whether the input ends within a command */
  void onDecoded(boolean isPartial) {
    partialSinceMillis = !isPartial ? 0 : partialSinceMillis > 0 ? partialSinceMillis : session.lastActiveMillis;
  }

  /** The time of a paused socket does not count. */
  void onResumed(long nowMillis) {
    partialSinceMillis = partialSinceMillis > 0 ? nowMillis : 0;
  }

  /**
   * Whether the connection must be closed. It logs the reason.
   *
   * @param isIdle whether the client waits for no reply or message
   * @param subscriberBytes all that waits for the client; negative unless it is a subscriber
   */
  boolean hasExpired(long nowMillis, boolean isIdle, boolean isPaused, long subscriberBytes) {
    boolean hasUnread = outlet.unsentBytes() > 0;
    withinLimitMillis = subscriberBytes > SUBSCRIBER_BYTES ? withinLimitMillis : nowMillis;
    boolean isSpared = subscriberBytes >= 0 && nowMillis - withinLimitMillis <= SUBSCRIBER_MILLIS;
    if (isIdle && !hasUnread && exceeds(nowMillis - session.lastActiveMillis, limits.idleTimeoutMillis())) {
      LOG.debug("closing {}: idle", session.address);
    } else if (!isPaused && partialSinceMillis > 0
        && exceeds(nowMillis - partialSinceMillis, limits.commandTimeoutMillis())) {
      LOG.debug("closing {}: a command was not completed in time", session.address);
    } else if (!session.identity().isKnown()
        && exceeds(nowMillis - session.unknownSinceMillis, limits.loginTimeoutMillis())) {
      LOG.debug("closing {}: it has not logged in in time", session.address);
    } else if (hasUnread && !isSpared && exceeds(stalledMillis(isPaused), limits.unreadTimeoutMillis())) {
      LOG.info("closing {}: for {} ms it has read none of its replies, and sent nothing", session.address,
          limits.unreadTimeoutMillis());
    } else {
      return false;
    }
    return true;
  }

  private static boolean exceeds(long millis, long timeoutMillis) {
    return timeoutMillis > 0 && millis > timeoutMillis;
  }

  /**
   * The milliseconds for which the client has neither read nor sent, though it has replies to read or a command to
   * complete. 0 if the client waits for this node.
   */
  long stalledMillis(boolean isPaused) {
    if (outlet.unsentBytes() > 0) {
      return Math.min(silentMillis(), outlet.stalledMillis());
    }
    return partialSinceMillis == 0 || isPaused ? 0 : silentMillis();
  }

  long silentMillis() {
    return (SystemClock.nanos() - receivedNanos) / 1_000_000;
  }
}
