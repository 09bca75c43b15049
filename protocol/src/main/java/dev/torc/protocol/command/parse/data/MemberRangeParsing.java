package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.MemberRange;
import dev.torc.protocol.collection.MemberRange.LexBound;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.SortedSetCommand.Count;
import dev.torc.protocol.command.SortedSetCommand.Range;
import dev.torc.protocol.command.SortedSetCommand.RangeStore;
import dev.torc.protocol.command.SortedSetCommand.RemRange;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;

/**
 * The commands about ranges of a sorted set: <a href="https://redis.io/commands/zrange">ZRANGE</a> and its relatives.
 */
public final class MemberRangeParsing {
  /** What the two bounds are. */
  public enum Bounds {
    INDEX,
    SCORE,
    LEX
  }

  private static final long ALL = -1;

  private final List<Bytes> words;
  private final boolean stores;
  /** Empty if BYSCORE or BYLEX may choose them. */
  private Optional<Bounds> bounds;
  /** Empty if REV may choose it. */
  private Optional<Boolean> isReversed;
  private long offset;
  private long count = ALL;
  private boolean withScores;

  private MemberRangeParsing(List<Bytes> words, Optional<Bounds> bounds, Optional<Boolean> isReversed, boolean stores) {
    this.words = words;
    this.bounds = bounds;
    this.isReversed = isReversed;
    this.stores = stores;
  }

  public static Command range(List<Bytes> words) {
    return new MemberRangeParsing(words, Optional.empty(), Optional.empty(), false).range();
  }

  /** The older commands, whose names say what ZRANGE has options for. */
  public static Parsing range(Bounds bounds, boolean isReversed) {
    return words -> new MemberRangeParsing(words, Optional.of(bounds), Optional.of(isReversed), false).range();
  }

  public static Command store(List<Bytes> words) {
    var parsing = new MemberRangeParsing(words, Optional.empty(), Optional.empty(), true);
    return new RangeStore(words.get(1), words.get(2), parsing.selection(3));
  }

  public static Parsing count(Bounds bounds) {
    return words -> new Count(words.get(1), range(bounds, words.get(2), words.get(3)));
  }

  public static Parsing remove(Bounds bounds) {
    return words -> new RemRange(words.get(1), range(bounds, words.get(2), words.get(3)));
  }

  private Command range() {
    var selection = selection(2);
    return new Range(words.get(1), selection, withScores);
  }

  /** @param first the position of the first bound */
  private Selection selection(int first) {
    for (int i = first + 2; i < words.size();) {
      i += option(i);
    }
    var chosen = bounds.orElse(Bounds.INDEX);
    Words.refuseIf(count != ALL && chosen == Bounds.INDEX, Errors.LIMIT_BY_INDEX);
    Words.refuseIf(withScores && chosen == Bounds.LEX, Errors.SCORES_BY_LEX);
    boolean reversed = isReversed.orElse(false);
    boolean isMaxFirst = reversed && chosen != Bounds.INDEX;
    var min = words.get(isMaxFirst ? first + 1 : first);
    var max = words.get(isMaxFirst ? first : first + 1);
    var range = range(chosen, min, max);
    return chosen == Bounds.INDEX ? new Selection(range, reversed) : new Selection(range, reversed, offset, count);
  }

  /** The number of words that belong to the option. */
  private int option(int at) {
    if (at + 2 < words.size() && words.get(at).isWord("LIMIT")) {
      offset = Words.integer(words.get(at + 1));
      count = Words.integer(words.get(at + 2));
      return 3;
    }
    var word = words.get(at);
    if (word.isWord("WITHSCORES") && !stores) {
      withScores = true;
    } else if (word.isWord("REV") && isReversed.isEmpty()) {
      isReversed = Optional.of(true);
    } else if (word.isWord("BYSCORE") && bounds.isEmpty()) {
      bounds = Optional.of(Bounds.SCORE);
    } else if (word.isWord("BYLEX") && bounds.isEmpty()) {
      bounds = Optional.of(Bounds.LEX);
    } else {
      throw Words.syntax();
    }
    return 1;
  }

  private static MemberRange range(Bounds bounds, Bytes min, Bytes max) {
    return switch (bounds) {
      case INDEX -> new MemberRange.ByIndex(new IndexRange(Words.integer(min), Words.integer(max)));
      case SCORE -> new MemberRange.ByScore(score(min), isExcluded(min), score(max), isExcluded(max));
      case LEX -> new MemberRange.ByLex(lex(min), lex(max));
    };
  }

  private static boolean isExcluded(Bytes bound) {
    return bound.size() > 0 && bound.at(0) == '(';
  }

  private static double score(Bytes bound) {
    return Scores.parseBound(isExcluded(bound) ? bound.slice(1, bound.size()) : bound)
        .orElseThrow(() -> new RefusedException(Errors.SCORE_BOUND));
  }

  private static LexBound lex(Bytes bound) {
    if (bound.isWord("-")) {
      return LexBound.LEAST;
    }
    if (bound.isWord("+")) {
      return LexBound.GREATEST;
    }
    Words.refuseIf(bound.size() == 0 || bound.at(0) != '(' && bound.at(0) != '[', Errors.LEX_BOUND);
    return new LexBound.At(bound.slice(1, bound.size()), bound.at(0) == '(');
  }
}
