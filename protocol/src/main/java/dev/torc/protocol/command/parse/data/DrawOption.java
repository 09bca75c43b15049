package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of HRANDFIELD, SRANDMEMBER and ZRANDMEMBER behind the key.
 *
 * @param draw empty if there is no count
 * @param isDetailed whether the values or scores are requested, too
 */
record DrawOption(Optional<Draw> draw, boolean isDetailed) {
  /** @param details WITHVALUES or WITHSCORES */
  static DrawOption of(List<Bytes> words, String details) {
    if (words.size() == 2) {
      return new DrawOption(Optional.empty(), false);
    }
    long count = Words.integer(words.get(2));
    Words.refuseIf(count == Long.MIN_VALUE, Errors.LONG_RANGE);
    boolean isDetailed = words.size() > 3;
    Words.refuseIf(words.size() > 4 || isDetailed && !words.get(3).isWord(details), Errors.SYNTAX);
    Words.refuseIf(isDetailed && Math.abs(count) > Long.MAX_VALUE / 2, Errors.OUT_OF_RANGE);
    return new DrawOption(Optional.of(draw(words.get(2), count)), isDetailed);
  }

  static Draw draw(Bytes word, long count) {
    if (count < -Draw.MOST_REPEATED) {
      throw new RefusedException(Errors.notAllowed("count", word, -Draw.MOST_REPEATED + " and more"));
    }
    return new Draw(count);
  }
}
