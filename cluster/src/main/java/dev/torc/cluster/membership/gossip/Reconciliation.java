package dev.torc.cluster.membership.gossip;

import dev.torc.cluster.membership.gossip.GossipEffect.FetchState;
import java.util.Optional;

/**
 * Decides when to fetch the whole state of another node. A node does that after its start, from the first node that
 * answers, and when its view still differs after two exchanges in a row. The state may be large, so it goes over TCP
 * and at most once in ten seconds.
 */
final class Reconciliation {
  private static final int EXCHANGES = 2;
  private static final int PAUSE_MILLIS = 10_000;

  private boolean hasJoined;
  private int differing;
  private long nextMillis = Long.MIN_VALUE;

  /** @param isEqual whether both nodes have the same view after an exchange */
  Optional<FetchState> onView(boolean isEqual, Contact other, long nowMillis) {
    differing = isEqual ? 0 : differing + 1;
    boolean wanted = !hasJoined || differing >= EXCHANGES;
    if (!wanted || nowMillis < nextMillis) {
      return Optional.empty();
    }
    hasJoined = true;
    differing = 0;
    nextMillis = nowMillis + PAUSE_MILLIS;
    return Optional.of(new FetchState(other));
  }
}
