package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.MemberDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares this node's time of day with that of its peers. If it is far from their median, this node's clock is wrong,
 * and its writes would sort before or after all others. One peer with a wrong clock does not move the median. At least
 * two peers are needed, because of two nodes that disagree neither can tell which one is right.
 *
 * <p>
 * The difficulty: a message may have waited for seconds, in a queue of either node or during a pause. Its sender then
 * seems to be behind. So a peer counts as far behind only if its message is proven to be recent. The proof is a recent
 * heartbeat of this node in the message. A node sends that {@linkplain #isFarAhead echo} to each peer that is far ahead
 * of it. That finding needs no proof, because waiting never makes a sender seem ahead.
 *
 * <p>
 * A difference counts for a few rounds. During a pause ({@link OwnPauses}) the earlier differences stand. Without them
 * a wrong clock would count as right.
 *
 * <p>
 * The same samples give the {@link ConfirmedTime}. Only monitors count for it, and a silent one counts as disagreeing.
 */
public final class ClockWatch {
  private static final int FEWEST_PEERS = 2;
  /** A difference counts for so many rounds of gossip. */
  private static final int ROUNDS = 5;
  /** An echo of an older heartbeat proves nothing. */
  private static final int HEARTBEATS = 16;
  /** A clock that drifts must not cause requests all the time. So a small difference is confirmed only so often. */
  private static final int ROUNDS_PER_DRIFT = 30;
  private static final int DRIFT_MILLIS = 500;

  private final int maxSkewMillis;
  private final OwnPauses pauses;
  private final TreeMap<NodeId, Long> aheadMillis = new TreeMap<>();
  private final TreeMap<NodeId, Long> observedInRound = new TreeMap<>();
  /** The latest one first. */
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private long round;
  private boolean trusted = true;

  /** Each peer's time of day minus this node's steady time. A jump of this node's clock does not change it. */
  private final TreeMap<NodeId, Long> offsetMillis = new TreeMap<>();
  private ConfirmedTime confirmed = ConfirmedTime.NONE;
  private long confirmedInRound;

  private record Sent(MemberDigest digest, Moment at) {}

  /**
   * Whether this node's clock is near enough to its peers' clocks. Their median is {@code behindMillis} ahead of it.
   */
  public record Judgement(boolean isTrusted, long behindMillis) {}

  public ClockWatch(int maxSkewMillis, OwnPauses pauses) {
    this.maxSkewMillis = maxSkewMillis;
    this.pauses = pauses;
  }

  /** Takes this node's heartbeat before it is sent for the first time. */
  public void onRound(MemberDigest self, Moment now) {
    round++;
    sent.addFirst(new Sent(self, now));
    if (sent.size() > HEARTBEATS) {
      sent.removeLast();
    }
  }

  /**
   * Takes the time of day at which a peer sent a message of unknown age, and the time at which it arrived here. Returns
   * whether the message counts.
   */
  public boolean observe(NodeId peer, long theirWallMillis, long wallMillis, long awakeMillis) {
    long ahead = theirWallMillis - wallMillis;
    boolean counts = isFarAhead(theirWallMillis, wallMillis)
        || (ahead >= -maxSkewMillis && pauses.hasCaughtUp(awakeMillis));
    if (counts) {
      keep(peer, ahead);
    }
    return counts;
  }

  /** The same for a message with these digests, which may prove that it is recent. */
  public void observe(NodeId peer, long theirWallMillis, List<MemberDigest> digests, Moment now, long awakeMillis) {
    long ahead = theirWallMillis - now.wallMillis();
    if (ahead < -maxSkewMillis && digests.stream().anyMatch(digest -> mostAgeMillis(digest, now) < -(ahead / 2))) {
      keep(peer, ahead);
    } else if (!observe(peer, theirWallMillis, now.wallMillis(), awakeMillis)) {
      return;
    }
    if (pauses.hasCaughtUp(awakeMillis)) {
      offsetMillis.put(peer, theirWallMillis - now.steadyMillis());
    }
  }

  /**
   * Returns the confirmed time. It is the machine's if a majority of this node and its monitors agrees with that.
   * Otherwise it is one on which a majority of monitors agrees. Without a majority it stays as it is.
   */
  public ConfirmedTime confirm(List<NodeId> monitors, Moment now) {
    long own = now.wallMillis() - now.steadyMillis();
    var offsets = new ArrayList<Long>(monitors.size());
    for (var monitor : monitors) {
      if (offsetMillis.get(monitor) instanceof Long offset) {
        offsets.add(offset);
      }
    }
    int majority = (monitors.size() + 1) / 2 + 1;
    var before = confirmed;
    if (monitors.isEmpty()) {
      confirmed = ConfirmedTime.ALONE;
    } else if (ConfirmedTime.ALONE.equals(confirmed)) {
      confirmed = new ConfirmedTime.Agreed(own);
    } else if (1 + agreeing(own, offsets) >= majority) {
      confirmed = followsMachine(now) ? confirmed : new ConfirmedTime.Agreed(own);
    } else if (offsets.size() >= majority) {
      Collections.sort(offsets);
      long median = offsets.get(offsets.size() / 2);
      boolean stands = confirmed instanceof ConfirmedTime.Agreed it
          && Math.abs(it.offsetMillis() - median) <= maxSkewMillis / 2;
      confirmed = stands || agreeing(median, offsets) < majority ? confirmed : new ConfirmedTime.Agreed(median);
    }
    confirmedInRound = confirmed.equals(before) ? confirmedInRound : round;
    return confirmed;
  }

  private long agreeing(long offset, List<Long> offsets) {
    long agreeing = 0;
    for (long other : offsets) {
      agreeing += Math.abs(other - offset) <= maxSkewMillis ? 1 : 0;
    }
    return agreeing;
  }

  private boolean followsMachine(Moment now) {
    return confirmed.at(now.steadyMillis(), now.wallMillis()).equals(now);
  }

  /** Whether the monitors must be asked for their time. In a large cluster they send no heartbeats to this node. */
  public boolean needsSamples(Moment now) {
    return !trusted || !followsMachine(now) && (round - confirmedInRound >= ROUNDS_PER_DRIFT || !isDrift(now));
  }

  private boolean isDrift(Moment now) {
    return confirmed instanceof ConfirmedTime.Agreed it
        && Math.abs(now.wallMillis() - now.steadyMillis() - it.offsetMillis()) < DRIFT_MILLIS;
  }

  /** Whether the sender of a message needs an echo of its heartbeat, to compare the clocks. */
  public boolean isFarAhead(long theirWallMillis, long wallMillis) {
    return theirWallMillis - wallMillis > maxSkewMillis;
  }

  /** The greatest age of a message with this digest. The steady clock stands still while a machine is suspended. */
  private long mostAgeMillis(MemberDigest digest, Moment now) {
    for (var own : sent) {
      if (own.digest.id().equals(digest.id()) && !own.digest.isNewerThan(digest)) {
        return Math.max(now.steadyMillis() - own.at.steadyMillis(), now.wallMillis() - own.at.wallMillis());
      }
    }
    return Long.MAX_VALUE;
  }

  private void keep(NodeId peer, long ahead) {
    aheadMillis.put(peer, ahead);
    observedInRound.put(peer, round);
  }

  /** Returns the judgement if it has changed. Drops old differences, and those of peers that are not alive. */
  public Optional<Judgement> review(Predicate<NodeId> isAlive) {
    observedInRound.entrySet().removeIf(seen -> round - seen.getValue() > ROUNDS || !isAlive.test(seen.getKey()));
    aheadMillis.keySet().retainAll(observedInRound.keySet());
    offsetMillis.keySet().retainAll(observedInRound.keySet());
    long median = medianMillis(aheadMillis.values().stream());
    boolean near = Math.abs(median) <= maxSkewMillis;
    if (near == trusted) {
      return Optional.empty();
    }
    trusted = near;
    return Optional.of(new Judgement(near, median));
  }

  /** The peers that refuse requests, because their clocks are far from those of all others. */
  public List<NodeId> wrongPeers() {
    long median = medianMillis(Stream.concat(Stream.of(0L), aheadMillis.values().stream()));
    return aheadMillis.keySet().stream()
        .filter(peer -> Math.abs(aheadMillis.get(peer) - median) > maxSkewMillis / 2 && isWrong(peer)).toList();
  }

  /** Compares the peer as it compares itself: with the median of all other clocks, this node's included. */
  private boolean isWrong(NodeId peer) {
    long ahead = aheadMillis.get(peer);
    var others = aheadMillis.entrySet().stream().filter(other -> !other.getKey().equals(peer))
        .map(other -> other.getValue() - ahead);
    return Math.abs(medianMillis(Stream.concat(Stream.of(-ahead), others))) > maxSkewMillis;
  }

  /** Of an even number of differences, the smaller one of the two in the middle. 0 if there are too few. */
  private static long medianMillis(Stream<Long> differences) {
    var sorted = differences.sorted().toList();
    if (sorted.size() < FEWEST_PEERS) {
      return 0;
    }
    long upper = sorted.get(sorted.size() / 2);
    long lower = sorted.get((sorted.size() - 1) / 2);
    return Math.abs(lower) < Math.abs(upper) ? lower : upper;
  }
}
