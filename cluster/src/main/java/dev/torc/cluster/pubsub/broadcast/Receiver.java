package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Another node, as a receiver of this node's envelopes. It is <em>timely</em> while it keeps acknowledging them, and
 * otherwise <em>late</em>. A late one becomes timely when it acknowledges the latest probe.
 */
final class Receiver {
  /** A node is late after this time without an acknowledgement, beyond its round trip. */
  static final long LATE_MILLIS = 400;
  private static final long BYTES_PER_MILLI = 10_000;
  /** A node may have subscribers until it says otherwise. */
  private static final int UNKNOWN_KINDS = Message.Kind.CHANNEL.bit() | Message.Kind.SHARD.bit()
      | Message.Kind.EVENT.bit();

  final NodeId node;
  private Broadcast.Member member;
  private int wanted = UNKNOWN_KINDS;
  private long stream;
  private long heardMillis = Long.MIN_VALUE / 2;
  private long sent;
  private long acknowledged;
  /** Since then it has owed an acknowledgement, and has sent none. */
  private long silentSinceMillis;
  /** Of the envelopes since it last owed nothing. */
  private long largestBytes;
  private boolean isLate;
  private long probe;
  private long probeMillis = Long.MIN_VALUE / 2;
  /** The end of each other stream that was passed on, until the envelope {@link #lastRelay} is acknowledged. */
  private final Map<Long, StreamPart.Position> relayed = new LinkedHashMap<>();
  private long lastRelay;

  Receiver(Broadcast.Member member) {
    this.node = member.node();
    this.member = member;
  }

  Broadcast.Member member() {
    return member;
  }

  /** Returns whether the node is back after it was down. Its clients may have subscribed meanwhile. */
  boolean onMember(Broadcast.Member latest) {
    boolean isBack = member.isDown() && !latest.isDown();
    member = latest;
    if (isBack) {
      wanted |= UNKNOWN_KINDS;
      isLate = false;
      acknowledged = sent;
    }
    return isBack;
  }

  /** A node that is down was paused or cut off from most others, and disconnects its subscribers itself. */
  int wanted() {
    return member.isDown() ? 0 : wanted;
  }

  boolean isLate() { return isLate; }

  boolean has(long number) {
    return acknowledged >= number;
  }

  boolean hasStream(long id) {
    return stream == id;
  }

  boolean owes() {
    return !member.isDown() && (isLate || acknowledged < sent);
  }

  List<StreamPart.Position> relayed() {
    return List.copyOf(relayed.values());
  }

  void onSent(long number, long bytes, Moment now) {
    if (acknowledged == sent) {
      silentSinceMillis = now.steadyMillis();
      largestBytes = 0;
    }
    sent = number;
    largestBytes = Math.max(largestBytes, bytes);
  }

  /** The last envelope has passed on this part. */
  void onRelayed(StreamPart part) {
    relayed.merge(part.first().stream(), part.end(), (known, end) -> known.index() > end.index() ? known : end);
    lastRelay = sent;
  }

  /** The last envelope was a probe. */
  void onProbed(Moment now) {
    probe = sent;
    probeMillis = now.steadyMillis();
  }

  void onHeard(Envelope envelope, Moment now) {
    stream = envelope.sent().stream();
    wanted = envelope.wanted();
    heardMillis = now.steadyMillis();
  }

  /** Another node has passed on a part of this one. That may be older than the last envelope. */
  void onHeardOf(StreamPart part) {
    wanted |= part.wanted();
  }

  void onAcknowledged(long number, Moment now) {
    acknowledged = Math.clamp(number, acknowledged, sent);
    isLate &= acknowledged < probe;
    if (!isLate) {
      silentSinceMillis = now.steadyMillis();
    }
    if (acknowledged >= lastRelay) {
      relayed.clear();
    }
  }

  boolean isOverdue(Moment now) {
    return !isLate && owes()
        && now.steadyMillis() - silentSinceMillis >= limitMillis() + largestBytes / BYTES_PER_MILLI;
  }

  boolean wasHeardLately(Moment now) {
    return now.steadyMillis() - heardMillis < limitMillis();
  }

  boolean needsProbe(Moment now) {
    return isLate && !member.isDown() && now.steadyMillis() - probeMillis >= limitMillis();
  }

  /** A probe must follow. */
  void becomeLate() {
    isLate = true;
  }

  private long limitMillis() {
    return LATE_MILLIS + member.roundTripMillis();
  }
}
