package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A number that replicas increase at the same time, without a lost or a doubled count. It is the start value, which the
 * last {@code SET} or {@code DEL} decides, plus what each actor has counted since.
 *
 * <p>
 * An increment supersedes all siblings that its replica holds, and contains what they say together. So concurrent
 * increments leave siblings, and {@link #join} gives the number of all of them. A plain write keeps the tallies as
 * deleted ones. Otherwise a concurrent increment would bring the deleted counts back.
 *
 * @param isCount whether the value of the content is this number. Otherwise the content has a value of its own, and
 *   this only says which counts the write has deleted
 * @param started the write that the start value comes from
 * @param start empty if that write was a deletion, or if there was none
 * @param expirySetMillis when the expiry of the key was set or removed last. Of concurrent values, the latest expiry
 *   counts. 0 if it was never set
 * @param tallies in order, none twice
 */
public record Counter(boolean isCount, Dot started, OptionalLong start, long expirySetMillis, List<Tally> tallies) {
  private static final Dot NO_START = new Dot(0, 0);
  /** Of a key without counts. */
  public static final Counter NONE = new Counter(false, NO_START, OptionalLong.empty(), 0, List.of());

  public Counter {
    Objects.requireNonNull(started);
    Objects.requireNonNull(start);
    tallies = List.copyOf(tallies);
    if (expirySetMillis < 0 || !isCount && (!started.equals(NO_START) || start.isPresent() || expirySetMillis != 0)) {
      throw new IllegalArgumentException("a start or an expiry of a counter without a count: " + expirySetMillis);
    }
    for (int i = 1; i < tallies.size(); i++) {
      if (tallies.get(i - 1).compareTo(tallies.get(i)) >= 0) {
        throw new IllegalArgumentException("a tally is out of order");
      }
    }
  }

  /** An increment that no replica has performed yet. */
  static Counter adding(long by) {
    return new Counter(true, NO_START, OptionalLong.empty(), 0, List.of(new Tally(Tally.UNSTAMPED, 0, 0, by, 0, 0)));
  }

  /**
   * The counter that a plain write begins.
   *
   * @param value empty if it is a deletion
   * @param deleted the counts that it has deleted
   */
  static Counter startedBy(Dot write, OptionalLong value, Counter deleted) {
    return new Counter(true, write, value, 0, deleted.tallies);
  }

  boolean isUnstamped() { return tallies.size() == 1 && tallies.getFirst().actor() == Tally.UNSTAMPED; }

  /** Whether the key exists: it has a start value, or a count that no deletion has seen. */
  boolean isPresent() {
    return start.isPresent() || tallies.stream().anyMatch(tally -> !tally.isDeleted());
  }

  public long number() {
    long number = start.orElse(0);
    for (var tally : tallies) {
      number += tally.number();
    }
    return number;
  }

  Bytes text() {
    return Bytes.of(Long.toString(number()));
  }

  /** The same with one more count of the actor. */
  Counter plus(long by, Dot count) {
    var added = new ArrayList<>(tallies);
    int latest = -1;
    for (int i = 0; i < added.size(); i++) {
      latest = added.get(i).actor() == count.actor() ? i : latest;
    }
    if (latest >= 0) {
      added.set(latest, added.get(latest).plus(by, count.hlc()));
    } else {
      added.add(new Tally(count.actor(), count.hlc(), count.hlc(), by, 0, 0));
      added.sort(null);
    }
    return new Counter(true, started, start, expirySetMillis, added);
  }

  /** All counts as deleted ones, for a content with a value of its own. */
  Counter delete() {
    return tallies.isEmpty()
        ? NONE
        : new Counter(false, NO_START, OptionalLong.empty(), 0, tallies.stream().map(Tally::delete).toList());
  }

  Counter withExpirySet(long millis) {
    return new Counter(true, started, start, millis, tallies);
  }

  /** What both say together. Of two start values the later one counts. */
  Counter join(Counter other) {
    if (other == NONE || this == other) {
      return this;
    }
    if (this == NONE) {
      return other;
    }
    var later = started.compareTo(other.started) >= 0 ? this : other;
    return new Counter(isCount || other.isCount, later.started, later.start,
        Math.max(expirySetMillis, other.expirySetMillis), union(other.tallies));
  }

  private List<Tally> union(List<Tally> others) {
    var union = new ArrayList<Tally>(tallies.size() + others.size());
    int i = 0;
    int j = 0;
    while (i < tallies.size() || j < others.size()) {
      int order = i == tallies.size() ? 1 : j == others.size() ? -1 : tallies.get(i).compareTo(others.get(j));
      if (order == 0) {
        union.add(tallies.get(i++).join(others.get(j++)));
      } else {
        union.add(order < 0 ? tallies.get(i++) : others.get(j++));
      }
    }
    return union;
  }
}
