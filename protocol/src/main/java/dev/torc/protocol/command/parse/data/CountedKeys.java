package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;

/** {@code numkeys key [key ...]}, and the option that SINTERCARD and ZINTERCARD have behind it. */
final class CountedKeys {
  private CountedKeys() {}

  /** The position behind the last key. */
  static int end(List<Bytes> words, int countAt) {
    return end(words, countAt, Errors.TOO_MANY_KEYS);
  }

  /** @param tooMany the error if the count is greater than the number of words */
  static int end(List<Bytes> words, int countAt, String tooMany) {
    long count = Words.integer(words.get(countAt), Errors.NO_KEYS);
    if (count < 1) {
      throw new RefusedException(Errors.NO_KEYS);
    }
    if (count > words.size() - countAt - 1) {
      throw new RefusedException(tooMany);
    }
    return countAt + 1 + (int) count;
  }

  /** The last LIMIT; 0 if there is none. */
  static long limit(List<Bytes> words, int first) {
    long limit = 0;
    for (int i = first; i < words.size(); i += 2) {
      if (!Words.isOption(words, i, "LIMIT")) {
        throw Words.syntax();
      }
      limit = Words.integer(words.get(i + 1), Errors.LIMIT_NEGATIVE);
      if (limit < 0) {
        throw new RefusedException(Errors.LIMIT_NEGATIVE);
      }
    }
    return limit;
  }
}
