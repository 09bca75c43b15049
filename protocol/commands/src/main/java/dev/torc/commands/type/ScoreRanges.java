package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.MemberRange;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.collection.StoredScore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the members of a sorted set by rank, score or name. It seeks to the beginning of the range. */
record ScoreRanges(CommandRun run, OpenCollection set) {
  /** From the first position to before the second one. */
  private record Span(SortPosition from, SortPosition to) {
    boolean contains(KeyElement member) {
      return member.position().compareTo(from) >= 0 && member.position().compareTo(to) < 0;
    }
  }

  List<KeyElement> select(Selection selection) {
    if (selection.range() instanceof MemberRange.ByIndex byIndex) {
      int count = set.count();
      int from = byIndex.range().from(count);
      int to = byIndex.range().to(count);
      return selection.isReversed() ? set.range(count - to, count - from).reversed() : set.range(from, to);
    }
    return within(selection).map(run::counted).toList();
  }

  /** For a range of scores or names. */
  private Stream<KeyElement> within(Selection selection) {
    boolean isReversed = selection.isReversed();
    if (selection.offset() < 0) {
      return Stream.empty();
    }
    var members = span(selection.range())
        .map(span -> set.inOrder(isReversed ? span.to : span.from, isReversed, selection.offset())
            .takeWhile(span::contains))
        .orElseGet(() -> named((MemberRange.ByLex) selection.range(), isReversed).skip(selection.offset()));
    return members.limit(selection.count() < 0 ? Long.MAX_VALUE : selection.count());
  }

  /** Returns how many members it has removed. */
  int remove(MemberRange range, String event) {
    var writes = set.inBulk();
    int removed = 0;
    long bytes = 0;
    boolean mayPurge = true;
    for (var each = members(range).iterator(); each.hasNext();) {
      if (writes.isFull()) {
        run.leave(rest(range, removed));
        break;
      }
      var name = each.next().name();
      removed++;
      bytes += name.size();
      // A short range is not counted first.
      if (mayPurge && (removed == run.limits().minPurged() || bytes > run.limits().maxHeldBytes())) {
        mayPurge = false;
        int purged = purge(range);
        if (purged > 0) {
          set.onChanged(event);
          return purged;
        }
      }
      writes.remove(name);
    }
    writes.finish();
    if (removed > 0) {
      set.onChanged(event);
    }
    return removed;
  }

  private static Rest rest(MemberRange range, int removed) {
    return new Rest(removed, range instanceof MemberRange.ByIndex(var ranks)
        ? Optional.of(new IndexRange(ranks.start() + (ranks.start() < 0 ? removed : 0),
            ranks.stop() - (ranks.stop() < 0 ? 0 : removed)))
        : Optional.empty());
  }

  private Stream<KeyElement> members(MemberRange range) {
    return range instanceof MemberRange.ByIndex(var ranks)
        ? set.fromNearerEnd(ranks.from(set.count()), ranks.to(set.count()))
        : within(new Selection(range, false, 0, -1));
  }

  /** Returns how many members it has removed: all of the range, or none. */
  private int purge(MemberRange range) {
    if (range instanceof MemberRange.ByIndex(var ranks)) {
      int count = set.count();
      int from = ranks.from(count);
      int to = ranks.to(count);
      return purge(to - from, () -> set.fromNearerEnd(0, from), () -> set.fromNearerEnd(to, count));
    }
    return span(range).map(span -> purge(set.countBetween(span.from, span.to),
        () -> set.between(SortPosition.FIRST, span.from, false, 0),
        () -> set.between(span.to, SortPosition.END, false, 0)))
        .orElseGet(() -> purge(count(range), () -> unnamed((MemberRange.ByLex) range), Stream::empty));
  }

  private Stream<KeyElement> unnamed(MemberRange.ByLex names) {
    return set.fromEnd(false, 0).filter(member -> !span(names, member.order()).contains(member));
  }

  private int purge(int removed, Supplier<Stream<KeyElement>> before, Supplier<Stream<KeyElement>> behind) {
    return set.purge(removed, () -> Stream.concat(before.get(), behind.get())) ? removed : 0;
  }

  int count(MemberRange range) {
    return span(range).map(span -> set.countBetween(span.from, span.to))
        .orElseGet(() -> (int) named((MemberRange.ByLex) range, false).count());
  }

  /** Empty for a range of names if the scores differ, because its members may then be anywhere. */
  private Optional<Span> span(MemberRange range) {
    return switch (range) {
      case MemberRange.ByScore scores -> Optional
          .of(new Span(atScore(scores.min(), scores.isMinExcluded()), atScore(scores.max(), !scores.isMaxExcluded())));
      case MemberRange.ByLex names -> {
        var order = orderAtEnd(false);
        yield order.equals(orderAtEnd(true)) ? Optional.of(span(names, order)) : Optional.empty();
      }
      case MemberRange.ByIndex ranks -> throw new IllegalArgumentException("ranks have no positions");
    };
  }

  private Bytes orderAtEnd(boolean isLast) {
    return set.fromEnd(isLast, 0).findFirst().map(KeyElement::order).orElse(Bytes.EMPTY);
  }

  /** Reads all members, and keeps those whose names are in the range. */
  private Stream<KeyElement> named(MemberRange.ByLex names, boolean isReversed) {
    return set.fromEnd(isReversed, 0).filter(member -> span(names, member.order()).contains(member));
  }

  private static Span span(MemberRange.ByLex names, Bytes order) {
    return new Span(atName(names.min(), true, order), atName(names.max(), false, order));
  }

  private static SortPosition atScore(double score, boolean isBehind) {
    return isBehind ? SortPosition.behind(StoredScore.of(score)) : SortPosition.before(StoredScore.of(score));
  }

  private static SortPosition atName(MemberRange.LexBound bound, boolean isLower, Bytes order) {
    return switch (bound) {
      case MemberRange.LexBound.Least least -> SortPosition.FIRST;
      case MemberRange.LexBound.Greatest greatest -> SortPosition.END;
      case MemberRange.LexBound.At at -> {
        var position = new SortPosition(order, at.member());
        yield at.isExcluded() == isLower ? position.next() : position;
      }
    };
  }
}
