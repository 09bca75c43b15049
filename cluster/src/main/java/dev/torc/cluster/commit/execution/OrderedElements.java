package dev.torc.cluster.commit.execution;

import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.version.Element;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The elements of a sorted set, a list or a stream in their order: those of the copy, merged with those that were
 * written.
 */
final class OrderedElements {
  /** Most commands need one element. A page that must be fetched has more, because that takes a round trip. */
  private static final int FIRST_LOCAL_PAGE = 2;
  private static final int FIRST_FETCHED_PAGE = 32;
  private static final int FIRST_COUNTED = 64;

  private final KeyState state;
  private final KeyState.Layer layer;
  private final Function<Selected, StoreAnswer.Seen> pages;

  /** @param pages reads a part of the copy */
  OrderedElements(KeyState state, Function<Selected, StoreAnswer.Seen> pages) {
    this.state = state;
    this.layer = state.layer();
    this.pages = pages;
  }

  /** As {@link Keyspace#between}. The store skips most elements, so they are not read. */
  Stream<KeyElement> between(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    if (from.compareTo(to) >= 0) {
      return Stream.empty();
    }
    var inside = layer.added.subMap(from, true, to, false);
    var added = isDescending ? inside.descendingMap() : inside;
    long skippedInCopy = state.isCleared()
        ? 0
        : layer.changes.isEmpty() ? skipped : Math.max(0, skipped - layer.added.size());
    var copied = new Copied(range(untrimmed(from), to, isDescending), skippedInCopy);
    long left = skipped - skippedInCopy;
    if (skippedInCopy > 0 && !layer.changes.isEmpty()) {
      if (copied.peek() == null) {
        return fromOtherEnd(from, to, isDescending, skipped);
      }
      var reached = copied.peek().position();
      var hidden = isDescending
          ? layer.hidden.subSet(reached, false, to, false)
          : layer.hidden.subSet(untrimmed(from), true, reached, false);
      left += hidden.size() - added.headMap(reached, false).size();
      added = added.tailMap(reached, true);
    }
    return merged(copied, added.values().iterator(), isDescending).skip(left);
  }

  /** All elements of the copy are skipped, so few are left. */
  private Stream<KeyElement> fromOtherEnd(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    return between(from, to, !isDescending, 0).limit(Math.max(0, countBetween(from, to) - skipped)).toList().reversed()
        .stream();
  }

  private Stream<KeyElement> merged(Copied copied, Iterator<KeyElement> added, boolean isDescending) {
    var nextAdded = new KeyElement[] {added.hasNext() ? added.next() : null};
    return Stream.generate(() -> {
      while (copied.peek() != null && !layer.hidden.isEmpty() && layer.hidden.contains(copied.peek().position())) {
        copied.take();
      }
      var mine = nextAdded[0];
      if (mine == null
          || copied.peek() != null && copied.peek().position().compareTo(mine.position()) < 0 != isDescending) {
        return copied.take();
      }
      nextAdded[0] = added.hasNext() ? added.next() : null;
      return mine;
    }).takeWhile(Objects::nonNull);
  }

  /** The elements of the copy in a range, page by page. */
  private final class Copied {
    private final Deque<KeyElement> page = new ArrayDeque<>();
    private Optional<Selected> next;

    private Copied(Optional<Selected.Range> range, long skipped) {
      int limit = state.copy.origin == KeyCopy.Origin.LOCAL ? FIRST_LOCAL_PAGE : FIRST_FETCHED_PAGE;
      next = range
          .map(it -> new Selected.Range(it.type(), it.from(), it.to(), it.isReversed(), skipped, limit, List.of()));
    }

    /** Null after the last one. */
    private KeyElement peek() {
      while (page.isEmpty() && next.isPresent()) {
        var seen = pages.apply(next.get());
        seen.survey().listed().forEach(element -> state.view(element.id(), element.record()).ifPresent(page::add));
        next = Need.Look.after(next.get(), seen);
      }
      return page.peek();
    }

    private KeyElement take() {
      peek();
      return page.poll();
    }
  }

  /** Counts what is inside and what is outside in turns, so the smaller part decides the cost. */
  long countBetween(SortPosition from, SortPosition to) {
    if (from.compareTo(to) >= 0) {
      return 0;
    }
    var kept = untrimmed(from);
    long added = layer.added.subMap(from, to).size();
    if (state.isCleared() || kept.compareTo(to) >= 0) {
      return added;
    }
    long written = added - layer.hidden.subSet(kept, to).size();
    var inside = new Count(range(kept, to, false));
    if (state.copy.origin != KeyCopy.Origin.LOCAL) {
      return written + inside.all();
    }
    var before = new Count(range(SortPosition.FIRST, kept, false));
    var behind = new Count(range(to, SortPosition.END, false));
    for (long more = FIRST_COUNTED; !inside.isDone(); more *= 2) {
      if (before.goOn(more) && behind.goOn(more)) {
        return written + state.copy.summary().count() - before.counted - behind.counted;
      }
      inside.goOn(more);
    }
    return written + inside.counted;
  }

  /** The number of the copy's elements in a range. */
  private final class Count {
    private Optional<Selected.Range> rest;
    private long counted;

    private Count(Optional<Selected.Range> range) {
      rest = range;
    }

    private boolean isDone() { return rest.isEmpty(); }

    /** Counts about so many more. Returns whether all are counted. */
    private boolean goOn(long more) {
      rest.ifPresent(it -> take(new Selected.Range(it.type(), it.from(), it.to(), false, more, 1, List.of())));
      return isDone();
    }

    private long all() {
      while (rest.isPresent()) {
        take(rest.get());
      }
      return counted;
    }

    private void take(Selected.Range range) {
      var survey = pages.apply(range).survey();
      counted += survey.count() + survey.listed().size();
      rest = survey.next().map(next -> range.behind(survey));
    }
  }

  /** The position, or a later one if the copy's entries there are trimmed. */
  private SortPosition untrimmed(SortPosition from) {
    return from.compareTo(layer.floor) < 0 ? layer.floor : from;
  }

  /** Empty if the copy has no element in it for certain. */
  private Optional<Selected.Range> range(SortPosition from, SortPosition to, boolean isReversed) {
    return state.isCleared() || from.compareTo(to) >= 0
        ? Optional.empty()
        : Optional
            .of(new Selected.Range(state.copy.type, from.equals(SortPosition.FIRST) ? Optional.empty() : order(from),
                to.equals(SortPosition.END) ? Optional.empty() : order(to), isReversed, 0, 0, List.of()));
  }

  /** A score with one more byte stands for the position behind all members with that score. */
  private Optional<Bytes> order(SortPosition position) {
    var score = position.order();
    return Optional.of(score.size() > Long.BYTES
        ? BigEndian.of(BigEndian.read(score.slice(0, Long.BYTES)) + 1)
        : Element.order(state.copy.type, position.name(), score));
  }
}
