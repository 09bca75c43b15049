package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Reports the keys that were written through this node to the nodes whose clients cache keys. Each subscriber gets a
 * numbered stream, so its {@link ChangeWatch} notices a lost report. A subscription ends unless it is renewed.
 *
 * <p>
 * A write may become visible after its report, when a client has cached the old value again. So a write that is not
 * known to be on a majority is reported a second time. Hints and repairs deliver writes much later. After them, the
 * feed reports everything. So it does for the {@link LateCommits} of uncertain writes.
 */
public final class ChangeFeed {
  static final long LEASE_MILLIS = 10_000;
  /** So many bytes may wait in each of the two lists. Beyond that, everything is reported. */
  static final int MOST_BYTES = 2 << 20;
  /** A larger message would be sent in chunks, and later ones could pass it. */
  static final int REPORT_BYTES = 8 << 10;
  private static final int NAME_BYTES = 80;
  private static final long NEVER = Long.MAX_VALUE;

  private final NodeId self;
  private final long settleMillis;
  private final LateCommits lateCommits;
  private final TreeMap<NodeId, Subscriber> subscribers = new TreeMap<>();
  private final LinkedHashSet<Bytes> waiting = new LinkedHashSet<>();
  /** When each key is reported again, the earliest first. */
  private final LinkedHashMap<Bytes, Long> unsettled = new LinkedHashMap<>();
  private long waitingBytes;
  private long unsettledBytes;
  private boolean isEverythingWaiting;
  /** Between these times, everything is reported once a second. */
  private long everythingFromMillis = NEVER;
  private long everythingUntilMillis;
  private long lateWrites;
  private long lastStream;

  private static final class Subscriber {
    private final long stream;
    private long reports;
    private long untilMillis;

    private Subscriber(long stream) {
      this.stream = stream;
    }
  }

  /**
   * @param settleMillis after this time, a write has reached the replicas that get it directly
   * @param lifeMillis after this time, no request commits any more
   * @param random tells the streams of this process from those of earlier ones
   */
  public ChangeFeed(NodeId self, long settleMillis, long lifeMillis, long random) {
    this.lateCommits = new LateCommits(settleMillis, lifeMillis);
    this.self = self;
    this.settleMillis = settleMillis;
    this.lastStream = random;
  }

  public boolean hasSubscribers() {
    return !subscribers.isEmpty();
  }

  /** A node begins or renews its subscription. Returns the answer. */
  public ChangeReport onSubscribed(NodeId node, long nowMillis) {
    var subscriber = subscribers.computeIfAbsent(node, unknown -> new Subscriber(++lastStream));
    subscriber.untilMillis = nowMillis + LEASE_MILLIS;
    return report(subscriber, ChangedKeys.NONE);
  }

  /** The keys leave with the next {@link #drain}. */
  public void onChanged(ChangedKeys keys, long nowMillis) {
    if (!keys.isSettled()) {
      repeatAt(keys, nowMillis + settleMillis);
    }
    if (subscribers.isEmpty()) {
      return;
    }
    isEverythingWaiting |= keys.isEverything();
    for (int i = 0; i < keys.names().size() && !isEverythingWaiting; i++) {
      waitingBytes += waiting.add(keys.names().get(i)) ? bytesOf(keys.names().get(i)) : 0;
      isEverythingWaiting = waitingBytes > MOST_BYTES;
    }
  }

  /** A write through this node has ended without an outcome. */
  public void onUncertain(long nowMillis) {
    lateCommits.onDoubt(nowMillis);
  }

  private void repeatAt(ChangedKeys keys, long dueMillis) {
    boolean isEverything = keys.isEverything();
    for (var name : keys.names()) {
      if (unsettledBytes + bytesOf(name) > MOST_BYTES) {
        isEverything = true;
      } else if (unsettled.putLast(name, dueMillis) == null) {
        unsettledBytes += bytesOf(name);
      }
    }
    if (isEverything) {
      everythingAt(dueMillis);
    }
  }

  private void everythingAt(long dueMillis) {
    everythingUntilMillis = everythingFromMillis == NEVER ? dueMillis : Math.max(everythingUntilMillis, dueMillis);
    everythingFromMillis = Math.min(everythingFromMillis, dueMillis);
  }

  /**
   * Returns the keys that have to be reported again, to the clients of this node too.
   *
   * @param late how many writes this node has delivered by hints and repairs, since its start
   */
  public ChangedKeys onTick(long late, long nowMillis) {
    subscribers.values().removeIf(subscriber -> subscriber.untilMillis <= nowMillis);
    if (late != lateWrites) {
      lateWrites = late;
      everythingAt(nowMillis + ChangeWatch.DROP_EVERY_MILLIS);
    }
    if (lateCommits.onTick(nowMillis)) {
      everythingAt(nowMillis);
    }
    var due = new ArrayList<Bytes>();
    while (!unsettled.isEmpty() && unsettled.firstEntry().getValue() <= nowMillis) {
      due.add(unsettled.pollFirstEntry().getKey());
      unsettledBytes -= bytesOf(due.getLast());
    }
    if (nowMillis < everythingFromMillis) {
      return new ChangedKeys(due, false, true);
    }
    everythingFromMillis = nowMillis < everythingUntilMillis ? nowMillis + ChangeWatch.DROP_EVERY_MILLIS : NEVER;
    return ChangedKeys.EVERYTHING;
  }

  /** Passes on the reports of all keys that wait. They must be sent in this order. */
  public void drain(BiConsumer<NodeId, ChangeReport> send) {
    for (var part : isEverythingWaiting ? List.of(ChangedKeys.EVERYTHING) : parts()) {
      subscribers.forEach((node, subscriber) -> send.accept(node, report(subscriber, part)));
    }
    waiting.clear();
    waitingBytes = 0;
    isEverythingWaiting = false;
  }

  private List<ChangedKeys> parts() {
    var parts = new ArrayList<ChangedKeys>();
    var names = waiting.iterator();
    while (names.hasNext()) {
      var some = new ArrayList<Bytes>();
      for (int bytes = 0; bytes < REPORT_BYTES && names.hasNext(); bytes += some.getLast().size() + 2) {
        some.add(names.next());
      }
      parts.add(new ChangedKeys(some, false, true));
    }
    return parts;
  }

  private ChangeReport report(Subscriber to, ChangedKeys keys) {
    return new ChangeReport(self, to.stream, ++to.reports, keys);
  }

  private static int bytesOf(Bytes name) {
    return NAME_BYTES + name.size();
  }
}
