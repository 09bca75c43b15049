package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/** MATCH, COUNT and one more option of the SCAN family. If one is repeated, the last one applies. */
final class ScanOptions {
  /** The reply for a key that does not exist. */
  static final RespValue NOTHING = RespValue.array(RespValue.bulk("0"), RespValue.EMPTY_ARRAY);

  private static final long USUAL_COUNT = 10;

  private Optional<Glob> pattern = Optional.empty();
  private long count = USUAL_COUNT;
  private Optional<String> type = Optional.empty();
  private boolean namesOnly;

  /**
   * @param first the position of the first option
   * @param more TYPE or NOVALUES if the command has this option, else empty
   */
  ScanOptions(List<Bytes> words, int first, String more) {
    for (int i = first; i < words.size(); i += 2) {
      if (Words.isOption(words, i, "MATCH")) {
        var glob = new Glob(words.get(i + 1));
        pattern = glob.matchesAll() ? Optional.empty() : Optional.of(glob);
      } else if (Words.isOption(words, i, "COUNT")) {
        count = Words.integer(words.get(i + 1));
        Words.refuseIf(count < 1, Errors.SYNTAX);
      } else if (more.equals("TYPE") && Words.isOption(words, i, more)) {
        type = Optional.of(Words.lower(words.get(i + 1)));
      } else if (more.equals("NOVALUES") && words.get(i).isWord(more)) {
        namesOnly = true;
        i--;
      } else {
        throw Words.syntax();
      }
    }
  }

  /** Empty for all names. */
  Optional<Glob> pattern() {
    return pattern;
  }

  long count() {
    return count;
  }

  /** In lower case; empty for all types. */
  Optional<String> type() {
    return type;
  }

  /** Whether NOVALUES was given. */
  boolean namesOnly() {
    return namesOnly;
  }
}
