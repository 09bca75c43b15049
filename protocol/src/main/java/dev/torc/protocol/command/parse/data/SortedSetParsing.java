package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ScoredCombination;
import dev.torc.protocol.collection.ScoredCombination.Aggregate;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.SortedSetCommand.End;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** The commands on sorted sets, except {@link ScoreParsing} and {@link MemberRangeParsing}. */
public final class SortedSetParsing {
  private SortedSetParsing() {}

  /** @param name {@code zrank} or {@code zrevrank} */
  public static Parsing rank(String name) {
    return words -> {
      Words.refuseArityIf(words.size() > 4, name);
      Words.refuseIf(words.size() == 4 && !words.get(3).isWord("WITHSCORE"), Errors.SYNTAX);
      return new SortedSetCommand.Rank(words.get(1), words.get(2), name.equals("zrevrank"), words.size() == 4);
    };
  }

  public static Command randomMember(List<Bytes> words) {
    var draw = DrawOption.of(words, "WITHSCORES");
    return new SortedSetCommand.RandomMember(words.get(1), draw.draw(), draw.isDetailed());
  }

  public static Command scan(List<Bytes> words) {
    long cursor = KeyParsing.cursor(words.get(2));
    return Words.forExisting(words, ValueType.SORTED_SET, ScanOptions.NOTHING, () -> {
      var options = new ScanOptions(words, 3, "");
      return new SortedSetCommand.Scan(words.get(1), cursor, options.pattern(), options.count());
    });
  }

  // ---- pops

  public static Parsing pop(End end) {
    return words -> {
      Words.refuseIf(words.size() > 3, Errors.SYNTAX);
      return new SortedSetCommand.Pop(words.get(1), end, PopOptions.count(words));
    };
  }

  public static Parsing blockingPop(End end) {
    return words -> new SortedSetCommand.BlockingPop(List.copyOf(words.subList(1, words.size() - 1)), end,
        PopOptions.timeoutMillis(words.getLast()));
  }

  public static Parsing mPop(boolean blocks) {
    return PopOptions.several(blocks, word -> Words.either(word, "MIN", "MAX") ? End.MIN : End.MAX,
        SortedSetCommand.MPop::new);
  }

  // ---- combinations

  public static Command interCard(List<Bytes> words) {
    return ofKeys(words, 1, "zintercard",
        (keys, end) -> new SortedSetCommand.InterCard(keys, CountedKeys.limit(words, end)));
  }

  public static Parsing combine(SetOperation operation, String name) {
    return words -> ofKeys(words, 1, name, (keys, end) -> {
      var options = new CombinationOptions(words, end, keys.size(), operation, false);
      return new SortedSetCommand.Combine(options.combination(), keys, options.withScores);
    });
  }

  public static Parsing combineStore(SetOperation operation, String name) {
    return words -> ofKeys(words, 2, name, (keys, end) -> {
      var options = new CombinationOptions(words, end, keys.size(), operation, true);
      return new SortedSetCommand.CombineStore(options.combination(), words.get(1), keys);
    });
  }

  /**
   * Redis compares the types of the keys before it reads the options.
   *
   * @param parsing gets the keys and the position behind them
   */
  private static Command ofKeys(List<Bytes> words, int countAt, String name,
      BiFunction<List<Bytes>, Integer, Command> parsing) {
    if (Words.integer(words.get(countAt)) < 1) {
      throw new RefusedException(Errors.noInputKey(name));
    }
    int end = CountedKeys.end(words, countAt, Errors.SYNTAX);
    var keys = List.copyOf(words.subList(countAt + 1, end));
    try {
      return parsing.apply(keys, end);
    } catch (RefusedException refused) {
      var error = RespValue.error(refused.getMessage());
      return new CollectionCommand.ByType(keys, List.of(ValueType.SET, ValueType.SORTED_SET), error, error);
    }
  }

  /** WEIGHTS, AGGREGATE and WITHSCORES. If one is repeated, the last one applies. */
  private static final class CombinationOptions {
    private final SetOperation operation;
    private List<Double> weights = List.of();
    private Aggregate aggregate = Aggregate.SUM;
    private boolean withScores;

    CombinationOptions(List<Bytes> words, int first, int keys, SetOperation operation, boolean stores) {
      this.operation = operation;
      boolean isWeighted = operation != SetOperation.DIFFERENCE;
      for (int i = first; i < words.size(); i++) {
        if (isWeighted && words.get(i).isWord("WEIGHTS") && i + keys < words.size()) {
          weights = weights(words.subList(i + 1, i + 1 + keys));
          i += keys;
        } else if (isWeighted && Words.isOption(words, i, "AGGREGATE")) {
          i++;
          aggregate = Words.oneOf(words.get(i), Aggregate.values(), Errors.SYNTAX);
        } else if (!stores && words.get(i).isWord("WITHSCORES")) {
          withScores = true;
        } else {
          throw Words.syntax();
        }
      }
    }

    ScoredCombination combination() {
      return new ScoredCombination(operation, weights, aggregate);
    }

    private static List<Double> weights(List<Bytes> words) {
      var weights = new ArrayList<Double>(words.size());
      for (var word : words) {
        weights.add(Scores.parse(word).orElseThrow(() -> new RefusedException(Errors.WEIGHT)));
      }
      return List.copyOf(weights);
    }
  }
}
