package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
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
    long count = Words.atLeast(words.get(countAt), 1, Errors.NO_KEYS);
    Words.refuseIf(count > words.size() - countAt - 1, tooMany);
    return countAt + 1 + (int) count;
  }

  /** The last LIMIT; 0 if there is none. */
  static long limit(List<Bytes> words, int first) {
    long limit = 0;
    for (int i = first; i < words.size(); i += 2) {
      Words.refuseIf(!Words.isOption(words, i, "LIMIT"), Errors.SYNTAX);
      limit = Words.atLeast(words.get(i + 1), 0, Errors.LIMIT_NEGATIVE);
    }
    return limit;
  }
}
