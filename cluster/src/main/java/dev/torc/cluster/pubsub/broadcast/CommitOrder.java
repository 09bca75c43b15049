package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.commands.keyspace.KeyLink;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Delivers announcements in the order of their arrival, except that one of an earlier commit of a key comes first. Each
 * client's node announces its own requests, so the announcements of one key may overtake each other.
 *
 * <p>
 * An announcement names its predecessor at each key ({@link KeyLink}). Until that has arrived, it waits, and all later
 * ones wait behind it. The node of the predecessor may have died, so the wait has an end. The predecessor is
 * <em>skipped</em> then, and is never delivered.
 */
final class CommitOrder {
  /** A predecessor is awaited for this time, beyond two round trips. Its request may have had to change executors. */
  static final long HOLD_MILLIS = 1_000;
  /** So long the last delivery of a key is remembered. No announcement waits for an older predecessor. */
  private static final long MEMORY_MILLIS = 10_000;
  private static final int MAX_KEYS = 100_000;
  private static final int MAX_KEYS_WITH_SKIPS = 10_000;
  /** What a message that waits keeps for each of its receivers. */
  private static final long RECEIVER_BYTES = 48;

  enum Verdict {
    NEW,
    /** A client has repeated its request under the same id. */
    DUPLICATE,
    /** A later commit of one of its keys has been delivered. */
    SKIPPED
  }

  /** The commits after {@code skippedAfter} and up to {@code skippedUpTo} may lack their delivery. */
  private record History(long hlc, long skippedAfter, long skippedUpTo, long atMillis, boolean hasWaited) {
    private static final History NONE = new History(0, 0, 0, 0, false);
  }

  private record Commit(long key, long hlc) {}

  private static final class Held {
    private final List<KeyLink> links;
    private final List<Subscribers.Parcel> parcels;
    private final long bytes;
    private final long sinceMillis;
    /** So many of its links have their predecessors. */
    private int ready;
    private boolean isDue;
    private boolean isDone;

    private Held(Announcement announcement, List<Subscribers.Parcel> parcels, long sinceMillis) {
      this.links = announcement.links();
      this.parcels = parcels;
      this.bytes = announcement.bytes()
          + RECEIVER_BYTES * parcels.stream().mapToLong(Subscribers.Parcel::receivers).sum();
      this.sinceMillis = sinceMillis;
    }
  }

  private final long maxBytes;
  /** By key, the eldest first. */
  private final SequencedMap<Long, History> histories = new LinkedHashMap<>();
  /** Those of keys whose predecessor was awaited in vain stay for longer, because its node may wake up much later. */
  private final SequencedMap<Long, History> withSkips = new LinkedHashMap<>();
  private final Deque<Held> arrived = new ArrayDeque<>();
  private final NavigableMap<Commit, Held> byCommit = new TreeMap<>(
      Comparator.comparingLong(Commit::key).thenComparingLong(Commit::hlc));
  /** The eldest announcement at the bottom, and above each one a predecessor. */
  private final Deque<Held> due = new ArrayDeque<>();
  private long heldBytes;
  /** This node does not know whether it has got the commits up to here. */
  private long unknownHlc;

  /** @param maxBytes of the announcements that wait */
  CommitOrder(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** The node may lack earlier announcements, and has no subscriber from their time. The latest may still come. */
  void restart(Moment now) {
    unknownHlc = Math.max(unknownHlc, Hlc.atMillis(now.wallMillis() - HOLD_MILLIS));
  }

  boolean isWaiting() { return !arrived.isEmpty(); }

  Verdict judge(List<KeyLink> links) {
    for (var link : links) {
      var history = history(link);
      if (link.hlc() <= history.hlc) {
        return link.hlc() > history.skippedAfter && link.hlc() <= history.skippedUpTo
            ? Verdict.SKIPPED
            : Verdict.DUPLICATE;
      }
      if (!byCommit.isEmpty() && byCommit.containsKey(new Commit(link.key(), link.hlc()))) {
        return Verdict.DUPLICATE;
      }
    }
    return Verdict.NEW;
  }

  /** Takes an announcement that is {@link Verdict#NEW}. */
  void add(Announcement announcement, List<Subscribers.Parcel> parcels, Moment now) {
    var links = announcement.links();
    if (arrived.isEmpty() && (links.isEmpty() || links.stream().noneMatch(this::isExpected))) {
      deliver(links, parcels, now);
      return;
    }
    var held = new Held(announcement, parcels, now.steadyMillis());
    arrived.add(held);
    heldBytes += held.bytes;
    held.links.forEach(link -> byCommit.put(new Commit(link.key(), link.hlc()), held));
    release(Long.MIN_VALUE, now);
  }

  /** @param overdueMillis the announcements that have arrived up to this time skip their missing predecessors */
  void release(long overdueMillis, Moment now) {
    while (!arrived.isEmpty()) {
      var eldest = arrived.peek();
      if (eldest.isDone) {
        arrived.remove();
      } else if (due.isEmpty()) {
        makeDue(eldest);
      } else if (!advance(due.peek(), eldest.sinceMillis <= overdueMillis || heldBytes > maxBytes, now)) {
        return;
      }
    }
  }

  /** Returns false if the announcement must wait. */
  private boolean advance(Held held, boolean skips, Moment now) {
    for (; held.ready < held.links.size(); held.ready++) {
      var link = held.links.get(held.ready);
      var earlier = byCommit.lowerEntry(new Commit(link.key(), link.hlc()));
      if (earlier != null && earlier.getKey().key == link.key() && !earlier.getValue().isDue) {
        makeDue(earlier.getValue());
        return true;
      }
      if (isExpected(link) && !skips) {
        return false;
      }
    }
    due.pop();
    held.isDone = true;
    heldBytes -= held.bytes;
    held.links.forEach(link -> byCommit.remove(new Commit(link.key(), link.hlc())));
    deliver(held.links, held.parcels, now);
    return true;
  }

  private void makeDue(Held held) {
    held.isDue = true;
    due.push(held);
  }

  /** Whether the predecessor may still arrive. */
  private boolean isExpected(KeyLink link) {
    return link.previousHlc() > Math.max(unknownHlc, history(link).hlc)
        && Hlc.millis(link.hlc() - link.previousHlc()) < MEMORY_MILLIS;
  }

  private History history(KeyLink link) {
    var history = histories.get(link.key());
    return history != null ? history : withSkips.getOrDefault(link.key(), History.NONE);
  }

  private void deliver(List<KeyLink> links, List<Subscribers.Parcel> parcels, Moment now) {
    for (var link : links) {
      var before = history(link);
      boolean skips = link.previousHlc() > before.hlc;
      histories.putLast(link.key(), new History(link.hlc(),
          skips && before.skippedUpTo == 0 ? before.hlc : before.skippedAfter,
          skips ? link.previousHlc() : before.skippedUpTo, now.steadyMillis(), before.hasWaited || isExpected(link)));
    }
    forgetOld(now);
    parcels.forEach(Subscribers.Parcel::deliver);
  }

  void forgetOld(Moment now) {
    while (!histories.isEmpty() && (histories.size() > MAX_KEYS
        || histories.firstEntry().getValue().atMillis + MEMORY_MILLIS <= now.steadyMillis())) {
      var eldest = histories.pollFirstEntry();
      unknownHlc = Math.max(unknownHlc, eldest.getValue().hlc);
      if (eldest.getValue().hasWaited) {
        withSkips.putLast(eldest.getKey(), eldest.getValue());
      }
      if (withSkips.size() > MAX_KEYS_WITH_SKIPS) {
        withSkips.pollFirstEntry();
      }
    }
  }
}
