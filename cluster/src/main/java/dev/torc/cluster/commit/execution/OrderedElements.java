package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Element;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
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
  /** Beside writes, so few elements are skipped by reading them. */
  private static final int SHORT_SKIP = 32;

  private final KeyState state;
  private final KeyState.Layer layer;
  private final Function<Selected, Optional<StoreAnswer.Seen>> pages;
  private final ElementRanks ranks;

  /** @param pages reads a part of the copy; empty if it must be fetched */
  OrderedElements(KeyState state, Function<Selected, Optional<StoreAnswer.Seen>> pages) {
    this.state = state;
    this.layer = state.layer();
    this.pages = pages;
    this.ranks = new ElementRanks(state, pages);
  }

  /** As {@link Keyspace#between}. Skipped elements are not read. */
  Stream<KeyElement> between(SortPosition from, SortPosition to, boolean isDescending, long skipped) {
    if (from.compareTo(to) >= 0) {
      return Stream.empty();
    }
    if (layer.changes.isEmpty() || skipped <= SHORT_SKIP) {
      long inCopy = layer.changes.isEmpty() ? skipped : 0;
      int limit = state.copy.origin == KeyCopy.Origin.LOCAL ? FIRST_LOCAL_PAGE : FIRST_FETCHED_PAGE;
      Optional<Selected> range = range(from, to, isDescending).map(it -> it.page(inCopy, limit, List.of()));
      return merged(new Copied(range), added(from, to, isDescending).iterator(), isDescending).skip(skipped - inCopy);
    }
    long bounded = Math.min(skipped, Integer.MAX_VALUE);
    long rank = isDescending ? before(to) - 1 - bounded : before(untrimmed(from)) + bounded;
    return ranks.at(rank).map(KeyElement::position)
        .map(reached -> isDescending
            ? between(untrimmed(from), reached.next(), true, 0)
            : between(reached, to, false, 0))
        .orElseGet(Stream::empty);
  }

  /** As {@link Keyspace#search}. */
  void search(Keyspace.Search whole, Consumer<KeyElement> found) {
    var search = whole.wanted() == 1 ? upToAddedMatch(whole) : whole;
    int limit = (int) Math.min(search.wanted(), Need.Look.MOST_LISTED);
    var items = merged(
        new Copied(range(search.from(), search.to(), search.isDescending())
            .map(it -> it.matching(search.value(), limit))),
        added(search.from(), search.to(), search.isDescending()).iterator(), search.isDescending());
    search.among(items, found);
  }

  private Keyspace.Search upToAddedMatch(Keyspace.Search search) {
    for (var item : added(search.from(), search.to(), search.isDescending())) {
      if (search.matches(item)) {
        return search.upTo(item);
      }
    }
    return search;
  }

  private Collection<KeyElement> added(SortPosition from, SortPosition to, boolean isDescending) {
    var inside = layer.added.subMap(from, true, to, false);
    return (isDescending ? inside.descendingMap() : inside).values();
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

    private Copied(Optional<Selected> first) {
      next = first;
    }

    /** Null after the last one. */
    private KeyElement peek() {
      while (page.isEmpty() && next.isPresent()) {
        var seen = pages.apply(next.get()).orElseThrow(Unavailable::new);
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

  long countBetween(SortPosition from, SortPosition to) {
    var kept = untrimmed(from);
    return kept.compareTo(to) >= 0 ? 0 : ranks.between(lower(kept), upper(to));
  }

  /** Trimmed entries count too, as for {@link ElementRanks#at}. */
  private long before(SortPosition position) {
    return position.equals(SortPosition.FIRST) ? 0 : ranks.between(Optional.empty(), upper(position));
  }

  /** The position, or a later one if the copy's entries there are trimmed. */
  private SortPosition untrimmed(SortPosition from) {
    return from.compareTo(layer.floor) < 0 ? layer.floor : from;
  }

  /** Empty if the copy has no element in it for certain. */
  private Optional<Selected.Range> range(SortPosition from, SortPosition to, boolean isReversed) {
    var kept = untrimmed(from);
    return state.isCleared() || kept.compareTo(to) >= 0
        ? Optional.empty()
        : Optional.of(new Selected.Range(state.copy.type, lower(kept), upper(to), isReversed, 0, 0, List.of()));
  }

  private Optional<Bytes> lower(SortPosition from) {
    return from.equals(SortPosition.FIRST) ? Optional.empty() : order(from);
  }

  private Optional<Bytes> upper(SortPosition to) {
    return to.equals(SortPosition.END) ? Optional.empty() : order(to);
  }

  /** A score with one more byte stands for the position behind all members with that score. */
  private Optional<Bytes> order(SortPosition position) {
    var score = position.order();
    return Optional.of(score.size() > Long.BYTES
        ? BigEndian.of(BigEndian.read(score.slice(0, Long.BYTES)) + 1)
        : Element.order(state.type(), position.name(), score));
  }
}
