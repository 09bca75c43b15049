package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.collection.PositionSearch;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.ListCommand.Side;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.OptionalLong;

/** The commands on lists. */
public final class ListParsing {
  private ListParsing() {}

  public static Parsing push(Side side, boolean onlyIfExists) {
    return words -> new ListCommand.Push(words.get(1), side, Words.from(words, 2), onlyIfExists);
  }

  public static Command range(List<Bytes> words) {
    return new ListCommand.Range(words.get(1), indexes(words));
  }

  public static Command between(List<Bytes> words) {
    return new ListCommand.Between(words.get(1), words.get(2), words.get(3),
        Words.atLeast(words.get(4), 0, Errors.COUNT_NEGATIVE));
  }

  public static Command trim(List<Bytes> words) {
    return new ListCommand.Trim(words.get(1), indexes(words));
  }

  private static IndexRange indexes(List<Bytes> words) {
    return new IndexRange(Words.integer(words.get(2)), Words.integer(words.get(3)));
  }

  public static Command index(List<Bytes> words) {
    return Words.forExisting(words, ValueType.LIST, RespValue.NIL,
        () -> new ListCommand.Index(words.get(1), Words.integer(words.get(2))));
  }

  public static Command set(List<Bytes> words) {
    return Words.forExisting(words, ValueType.LIST, RespValue.error(Errors.NO_SUCH_KEY),
        () -> new ListCommand.Set(words.get(1), Words.integer(words.get(2)), words.get(3)));
  }

  public static Command insert(List<Bytes> words) {
    boolean isBefore = Words.either(words.get(2), "BEFORE", "AFTER");
    return new ListCommand.Insert(words.get(1), isBefore, words.get(3), words.get(4));
  }

  public static Command remove(List<Bytes> words) {
    return new ListCommand.Rem(words.get(1), PositionSearch.removal(words.get(3), Words.integer(words.get(2))));
  }

  /** RANK, COUNT and MAXLEN. If one is repeated, the last one applies. */
  public static Command position(List<Bytes> words) {
    long rank = 1;
    var count = OptionalLong.empty();
    long longest = 0;
    for (int i = 3; i < words.size(); i += 2) {
      if (Words.isOption(words, i, "RANK")) {
        rank = rank(words.get(i + 1));
      } else if (Words.isOption(words, i, "COUNT")) {
        count = OptionalLong.of(Words.atLeast(words.get(i + 1), 0, Errors.COUNT_NEGATIVE));
      } else if (Words.isOption(words, i, "MAXLEN")) {
        longest = Words.atLeast(words.get(i + 1), 0, Errors.MAXLEN_NEGATIVE);
      } else {
        throw Words.syntax();
      }
    }
    return new ListCommand.Position(words.get(1), new PositionSearch(words.get(2), rank, count.orElse(1), longest),
        count.isPresent());
  }

  private static long rank(Bytes word) {
    long rank = Words.integer(word);
    Words.refuseIf(rank == Long.MIN_VALUE, Errors.LONG_RANGE);
    Words.refuseIf(rank == 0, Errors.RANK_ZERO);
    return rank;
  }

  // ---- pops

  /** @param name {@code lpop} or {@code rpop} */
  public static Parsing pop(Side side, String name) {
    return words -> {
      Words.refuseArityIf(words.size() > 3, name);
      return new ListCommand.Pop(words.get(1), side, PopOptions.count(words));
    };
  }

  public static Parsing blockingPop(Side side) {
    return words -> new ListCommand.BlockingPop(List.copyOf(words.subList(1, words.size() - 1)), side,
        PopOptions.timeoutMillis(words.getLast()));
  }

  public static Parsing mPop(boolean blocks) {
    return PopOptions.several(blocks, ListParsing::side, ListCommand.MPop::new);
  }

  /** LMOVE and BLMOVE. */
  public static Command move(List<Bytes> words) {
    var from = side(words.get(3));
    var to = side(words.get(4));
    return new ListCommand.Move(words.get(1), words.get(2), from, to, timeout(words, 5));
  }

  /** RPOPLPUSH and BRPOPLPUSH. */
  public static Command popPush(List<Bytes> words) {
    return new ListCommand.Move(words.get(1), words.get(2), Side.RIGHT, Side.LEFT, timeout(words, 3));
  }

  private static OptionalLong timeout(List<Bytes> words, int at) {
    return words.size() > at ? OptionalLong.of(PopOptions.timeoutMillis(words.get(at))) : OptionalLong.empty();
  }

  private static Side side(Bytes word) {
    return Words.either(word, "LEFT", "RIGHT") ? Side.LEFT : Side.RIGHT;
  }
}
