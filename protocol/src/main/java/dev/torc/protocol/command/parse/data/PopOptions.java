package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** The arguments that pops from lists and from sorted sets have in common. */
final class PopOptions {
  private static final BigDecimal LONGEST_MILLIS = BigDecimal.valueOf(ExpiryOption.LONGEST_MILLIS);

  private PopOptions() {}

  /** The time limit of a blocking command in seconds, rounded up to milliseconds. 0: no limit. */
  static long timeoutMillis(Bytes word) {
    if (FloatText.isInfinite(word)) {
      throw new RefusedException(word.at(0) == '-' ? Errors.TIMEOUT_NEGATIVE : Errors.TIMEOUT_RANGE);
    }
    var millis = FloatText.parse(word).orElseThrow(() -> new RefusedException(Errors.TIMEOUT_NOT_A_FLOAT))
        .movePointRight(3).setScale(0, RoundingMode.CEILING);
    Words.refuseIf(millis.signum() < 0, Errors.TIMEOUT_NEGATIVE);
    Words.refuseIf(millis.compareTo(LONGEST_MILLIS) > 0, Errors.TIMEOUT_RANGE);
    return millis.longValueExact();
  }

  /** The count behind the only key, which must be the last word. */
  static OptionalLong count(List<Bytes> words) {
    return words.size() == 2
        ? OptionalLong.empty()
        : OptionalLong.of(Words.atLeast(words.get(2), 0, Errors.NOT_POSITIVE));
  }

  /** {@code [COUNT count]} at the end of the command; 1 without it. */
  private static long countOption(List<Bytes> words, int at) {
    if (at == words.size()) {
      return 1;
    }
    Words.refuseIf(!Words.isOption(words, at, "COUNT"), Errors.SYNTAX);
    long count = Words.atLeast(words.get(at + 1), 1, Errors.COUNT_ZERO);
    Words.refuseIf(at + 2 < words.size(), Errors.SYNTAX);
    return count;
  }

  /** Makes the command of LMPOP, ZMPOP or a blocking form of them. */
  interface OfSeveral<E> {
    Command of(List<Bytes> keys, E end, long count, OptionalLong timeoutMillis);
  }

  /**
   * {@code [timeout] numkeys key [key ...] end [COUNT count]}.
   *
   * @param end parses the word that says where to pop
   */
  static <E> Parsing several(boolean blocks, Function<Bytes, E> end, OfSeveral<E> command) {
    int countAt = blocks ? 2 : 1;
    return words -> {
      int behind = CountedKeys.end(words, countAt, Errors.SYNTAX);
      Words.refuseIf(behind == words.size(), Errors.SYNTAX);
      return command.of(List.copyOf(words.subList(countAt + 1, behind)), end.apply(words.get(behind)),
          countOption(words, behind + 1), blocks ? OptionalLong.of(timeoutMillis(words.get(1))) : OptionalLong.empty());
    };
  }
}
