package dev.torc.commands.keyspace;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * What a request has read of one sorted set, list or stream, with its writes applied. A <em>span</em> is a range of
 * positions whose elements are all known. The <em>mark</em> is the last position that was found by its rank. So a loop
 * over neighbours reads each element once, and does not pass the elements again that it has removed.
 */
final class KnownOrder {
  /** The keyspace skips a longer distance, because it need not read the elements for that. */
  private static final int LONGEST_WALK = 32;
  private static final long AHEAD_BYTES = 1 << 20;
  /** The memory of an element or a span, beside its strings. */
  private static final long EACH_BYTES = 200;

  private final Keyspace keyspace;
  private final KeyName key;
  private final LongConsumer growth;
  private final NavigableMap<SortPosition, KeyElement> elements = new TreeMap<>();
  /** By their first positions. No two touch. */
  private final NavigableMap<SortPosition, Span> spans = new TreeMap<>();
  private SortPosition mark = SortPosition.FIRST;
  /** The number of elements before the mark. */
  private long markRank;

  /** @param read how many elements were read for it. A walk that leaves it reads as many ahead */
  private record Span(SortPosition from, SortPosition to, long read) {}

  /** @param growth gets the bytes that are about to be added, and may {@link #clear} what is known */
  KnownOrder(Keyspace keyspace, KeyName key, LongConsumer growth) {
    this.keyspace = keyspace;
    this.key = key;
    this.growth = growth;
  }

  /** Frees the memory. The mark stays valid. */
  void clear() {
    elements.clear();
    spans.clear();
  }

  // ---- writes

  void onRemoved(SortPosition position) {
    markRank -= position.compareTo(mark) < 0 ? 1 : 0;
    var removed = elements.remove(position);
    if (removed != null) {
      growth.accept(-bytes(removed));
    }
  }

  /** All elements up to this position are removed. */
  void onRemovedUpTo(SortPosition last) {
    mark = SortPosition.FIRST;
    markRank = 0;
    List.copyOf(elements.headMap(last, true).keySet()).forEach(this::onRemoved);
  }

  void onAdded(KeyElement element) {
    markRank += element.position().compareTo(mark) < 0 ? 1 : 0;
    if (spanAt(element.position(), false) != null) {
      elements.put(element.position(), element);
      growth.accept(bytes(element));
    }
  }

  private static long bytes(KeyElement element) {
    return EACH_BYTES + element.name().size() + element.payload().heldBytes();
  }

  // ---- reads

  /** As {@link Keyspace#between}. */
  Stream<KeyElement> between(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    if (skipped == 0 || !from.equals(SortPosition.FIRST) || !to.equals(SortPosition.END)) {
      return walk(from, to, isDescending, skipped);
    }
    int count = keyspace.count(key);
    return skipped < count && moveMark(isDescending ? count - 1 - skipped : skipped, count)
        ? walk(isDescending ? from : mark, isDescending ? mark.next() : to, isDescending, 0)
        : Stream.empty();
  }

  /** It starts at an end if that is nearer. False only in a run that has guessed, and is discarded. */
  private boolean moveMark(long rank, int count) {
    if (Math.min(rank, count - rank) < Math.abs(rank - markRank)) {
      markRank = rank < count - rank ? 0 : count;
      mark = markRank == 0 ? SortPosition.FIRST : SortPosition.END;
    }
    var found = rank < markRank
        ? walk(SortPosition.FIRST, mark, true, markRank - rank - 1).findFirst()
        : walk(mark, SortPosition.END, false, rank - markRank).findFirst();
    found.ifPresent(element -> {
      mark = element.position();
      markRank = rank;
      if (spanAt(mark, false) == null) {
        learn(new Span(mark, mark.next(), 1), List.of(element), bytes(element));
      }
    });
    return found.isPresent();
  }

  private Stream<KeyElement> walk(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    return skipped > LONGEST_WALK
        ? keyspace.between(key, from, to, isDescending, skipped)
        : Stream.generate(new Walk(from, to, isDescending)::next).takeWhile(Objects::nonNull).skip(skipped);
  }

  /** The span that a walk from this position passes first; null if it must read. */
  private Span spanAt(SortPosition position, boolean isDescending) {
    var entry = isDescending ? spans.lowerEntry(position) : spans.floorEntry(position);
    return entry != null && entry.getValue().to.compareTo(position) >= (isDescending ? 0 : 1) ? entry.getValue() : null;
  }

  /** Joins the span with all that it touches. */
  private void learn(Span span, List<KeyElement> found, long bytes) {
    growth.accept(EACH_BYTES + bytes + span.from.name().size() + span.to.name().size());
    found.forEach(element -> elements.put(element.position(), element));
    var joined = span;
    for (var entry = spans.floorEntry(span.to); entry != null
        && entry.getValue().to.compareTo(span.from) >= 0; entry = spans.floorEntry(span.to)) {
      var other = spans.remove(entry.getKey());
      joined = new Span(Collections.min(List.of(joined.from, other.from)),
          Collections.max(List.of(joined.to, other.to)), joined.read + other.read);
    }
    spans.put(joined.from, joined);
  }

  /** The elements of a range, which shrinks with each step. */
  private final class Walk {
    private final boolean isDescending;
    private SortPosition from;
    private SortPosition to;
    /** A listing of the keyspace, and the position at which it goes on. Both are null before the first read. */
    private Iterator<KeyElement> listing;
    private SortPosition listed;

    private Walk(SortPosition from, SortPosition to, boolean isDescending) {
      this.from = from;
      this.to = to;
      this.isDescending = isDescending;
    }

    /** Null after the last one. */
    private KeyElement next() {
      while (from.compareTo(to) < 0) {
        var span = spanAt(start(), isDescending);
        var known = isDescending ? elements.lowerEntry(to) : elements.ceilingEntry(from);
        if (span == null) {
          read();
        } else if (known != null && isIn(known.getKey(), span.from, span.to) && isIn(known.getKey(), from, to)) {
          moveTo(behind(known.getValue()));
          return known.getValue();
        } else {
          moveTo(isDescending ? span.from : span.to);
        }
      }
      return null;
    }

    private void read() {
      if (!start().equals(listed)) {
        listing = keyspace.between(key, from, to, isDescending, 0).iterator();
      }
      var passed = spanAt(start(), !isDescending);
      long wanted = passed == null ? 1 : Math.max(1, passed.read);
      var found = new ArrayList<KeyElement>();
      long bytes = 0;
      while (found.size() < wanted && bytes < AHEAD_BYTES && listing.hasNext()) {
        found.add(listing.next());
        bytes += bytes(found.getLast());
      }
      var end = isDescending ? from : to;
      listed = (found.size() < wanted && bytes < AHEAD_BYTES) ? end : behind(found.getLast());
      learn(new Span(isDescending ? listed : from, isDescending ? to : listed, found.size()), found, bytes);
    }

    private SortPosition start() {
      return isDescending ? to : from;
    }

    private SortPosition behind(KeyElement element) {
      return isDescending ? element.position() : element.position().next();
    }

    private void moveTo(SortPosition position) {
      from = isDescending ? from : position;
      to = isDescending ? position : to;
    }
  }

  private static boolean isIn(SortPosition position, SortPosition from, SortPosition to) {
    return from.compareTo(position) <= 0 && position.compareTo(to) < 0;
  }
}
