package dev.torc.verticles.client.command;

import dev.torc.cluster.version.Element;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.MemberRange;
import dev.torc.protocol.collection.MemberRange.LexBound;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.ElementRequests.Span;
import dev.torc.verticles.client.connection.ConnectionTerms;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Reads the members of a sorted set in their order, and only as many as a command needs. */
final class MemberReads {
  private static final int ALL = Integer.MAX_VALUE;

  private final ElementRequests elements;

  MemberReads(ElementRequests elements) {
    this.elements = elements;
  }

  /** The orders ({@link Element#order}) between which a range is. */
  private record Bounds(Optional<Bytes> from, Optional<Bytes> to) {
    boolean areEmpty() {
      return from.isPresent() && to.isPresent() && from.get().compareTo(to.get()) >= 0;
    }
  }

  /** @param then gets the members of the selection, in its order */
  void select(Bytes key, Selection selection, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ScoredMember>> then) {
    switch (selection.range()) {
      case MemberRange.ByIndex range -> select(key, range.range(), selection.isReversed(), by, reply, then);
      case MemberRange.ByScore range -> select(key, bounds(range), selection, by, reply, then);
      case MemberRange.ByLex range when isEverything(range) ->
        select(key, new Bounds(Optional.empty(), Optional.empty()), selection, by, reply, then);
      case MemberRange.ByLex range -> select(key, range, selection, by, reply, then);
    }
  }

  /** Members with one score are in the order of their names. If the scores differ, all members are read. */
  private void select(Bytes key, MemberRange.ByLex range, Selection selection, ConnectionTerms by,
      Consumer<RespValue> reply, Consumer<List<ScoredMember>> then) {
    first(key, by, reply, first -> {
      if (first.isEmpty()) {
        then.accept(List.of());
        return;
      }
      double score = first.get().score();
      read(key, new Span(Optional.of(after(score)), Optional.empty(), false, 1), 0, by, reply, higher -> {
        if (higher.isEmpty()) {
          select(key, bounds(range, score), selection, by, reply, then);
        } else {
          read(key, everything(false), 0, by, reply, all -> then.accept(selection.of(all)));
        }
      });
    });
  }

  /** Positions count from the begin or from the end. If one does each, all members are read. */
  private void select(Bytes key, IndexRange range, boolean isReversed, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ScoredMember>> then) {
    boolean isFromEnd = range.start() < 0 && range.stop() < 0;
    boolean isFromBegin = range.start() >= 0 && range.stop() >= 0;
    if (!isFromEnd && !isFromBegin) {
      read(key, everything(isReversed), 0, by, reply, all -> then.accept(range.of(all)));
    } else if (range.start() > range.stop()) {
      first(key, by, reply, first -> then.accept(List.of()));
    } else {
      long skipped = isFromEnd ? -1 - range.stop() : range.start();
      int limit = (int) Math.min(ALL - 1, range.stop() - range.start()) + 1;
      read(key, new Span(Optional.empty(), Optional.empty(), isReversed != isFromEnd, limit), skipped, by, reply,
          found -> then.accept(isFromEnd ? found.reversed() : found));
    }
  }

  private static Span everything(boolean isReversed) {
    return new Span(Optional.empty(), Optional.empty(), isReversed, ALL);
  }

  private void read(Bytes key, Span span, long skipped, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ScoredMember>> then) {
    elements.inOrder(key, span, skipped, by, reply, found -> then.accept(members(found)));
  }

  private void select(Bytes key, Bounds bounds, Selection selection, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<ScoredMember>> then) {
    if (bounds.areEmpty() || selection.offset() < 0 || selection.count() == 0) {
      first(key, by, reply, first -> then.accept(List.of()));
    } else {
      int limit = selection.count() < 0 ? ALL : (int) Math.min(ALL, selection.count());
      read(key, new Span(bounds.from, bounds.to, selection.isReversed(), limit), selection.offset(), by, reply, then);
    }
  }

  /** @param then gets the number of members in the range */
  void count(Bytes key, MemberRange range, ConnectionTerms by, Consumer<RespValue> reply, LongConsumer then) {
    if (range instanceof MemberRange.ByScore scores && !bounds(scores).areEmpty()) {
      elements.countBetween(key, bounds(scores).from, bounds(scores).to, by, reply, then);
    } else {
      select(key, new Selection(range, false), by, reply, members -> then.accept(members.size()));
    }
  }

  private void first(Bytes key, ConnectionTerms by, Consumer<RespValue> reply, Consumer<Optional<ScoredMember>> then) {
    elements.inOrder(key, new Span(Optional.empty(), Optional.empty(), false, 1), by, reply,
        found -> then.accept(members(found).stream().findFirst()));
  }

  /** @param then gets how many members come before this one */
  void rank(Bytes key, ScoredMember member, boolean isReversed, ConnectionTerms by, Consumer<RespValue> reply,
      LongConsumer then) {
    elements.countBetween(key, isReversed ? Optional.of(after(member)) : Optional.empty(),
        isReversed ? Optional.empty() : Optional.of(order(member)), by, reply, then);
  }

  static List<ScoredMember> members(List<ElementRequests.Found> found) {
    return found.stream().map(it -> new ScoredMember(it.name(), StoredScore.read(it.content().value()))).toList();
  }

  private static Bounds bounds(MemberRange.ByScore range) {
    return new Bounds(Optional.of(range.isMinExcluded() ? after(range.min()) : StoredScore.of(range.min())),
        Optional.of(range.isMaxExcluded() ? StoredScore.of(range.max()) : after(range.max())));
  }

  /** Whether the range has all members, whatever their scores are. */
  private static boolean isEverything(MemberRange.ByLex range) {
    return range.min() instanceof LexBound.Least && range.max() instanceof LexBound.Greatest;
  }

  /** @param score of all members */
  private static Bounds bounds(MemberRange.ByLex range, double score) {
    return new Bounds(Optional.of(bound(range.min(), score, true)), Optional.of(bound(range.max(), score, false)));
  }

  private static Bytes bound(LexBound bound, double score, boolean isMin) {
    return switch (bound) {
      case LexBound.Least least -> StoredScore.of(score);
      case LexBound.Greatest greatest -> after(score);
      case LexBound.At at -> {
        var member = new ScoredMember(at.member(), score);
        yield at.isExcluded() == isMin ? after(member) : order(member);
      }
    };
  }

  private static Bytes order(ScoredMember member) {
    return Element.order(ValueType.SORTED_SET, member.member(), StoredScore.of(member.score()));
  }

  /** The order right behind a member. */
  private static Bytes after(ScoredMember member) {
    var order = order(member).array();
    return Bytes.of(Arrays.copyOf(order, order.length + 1));
  }

  /** The order right behind all members with this score. */
  private static Bytes after(double score) {
    long stored = ByteBuffer.wrap(StoredScore.of(score).array()).getLong();
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(stored + 1).array());
  }
}
