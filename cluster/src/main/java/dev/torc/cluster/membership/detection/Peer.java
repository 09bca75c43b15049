package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.MemberDigest;

/** What a {@link Detector} holds of one peer. */
final class Peer {
  private static final long NEVER = -1;

  final NodeId id;
  private final PhiAccrual arrivals = new PhiAccrual();
  long generation = NEVER;
  long heartbeat = NEVER;
  /** Whether a heartbeat of it has arrived since this node started. */
  boolean isHeard;
  /** Whether this node is one of its monitors. */
  boolean isWatched;
  /** Whether the last probe failed and no later heartbeat has arrived. */
  boolean isUnreached;
  boolean isDown;
  long suspectAtMillis;
  long probeEndsMillis;
  private long lastMillis;
  private double meanMillis;
  private double sigmaMillis;

  Peer(NodeId id, long nowMillis) {
    this.id = id;
    this.lastMillis = nowMillis;
  }

  boolean isAway() { return isUnreached || isDown; }

  boolean isOlderThan(long otherGeneration, long otherHeartbeat) {
    return otherGeneration > generation || otherGeneration == generation && otherHeartbeat > heartbeat;
  }

  boolean isNewerThan(long otherGeneration, long otherHeartbeat) {
    return otherGeneration < generation || otherGeneration == generation && otherHeartbeat < heartbeat;
  }

  /** An absence does not count as an interval. Otherwise the next crash would be noticed late. */
  void onHeartbeat(MemberDigest digest, long nowMillis) {
    if (isAway() || digest.generation() != generation) {
      arrivals.reset();
    } else {
      arrivals.onInterval(nowMillis - lastMillis);
    }
    generation = digest.generation();
    heartbeat = digest.heartbeat();
    lastMillis = nowMillis;
    isHeard = true;
    isUnreached = false;
    isDown = false;
  }

  /** Computes from when on its silence is suspicious. */
  void expect(Rhythm rhythm, int peers) {
    meanMillis = arrivals.meanMillis(rhythm.meanMillis(isWatched, peers));
    sigmaMillis = arrivals.sigmaMillis(rhythm.sigmaMillis(isWatched, peers));
    suspectAtMillis = lastMillis + (long) Math.ceil(meanMillis + rhythm.sigmas() * sigmaMillis);
  }

  double phi(long nowMillis) {
    return PhiAccrual.phi(nowMillis - lastMillis, meanMillis, sigmaMillis);
  }
}
