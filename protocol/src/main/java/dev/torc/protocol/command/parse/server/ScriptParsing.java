package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.Words;
import java.util.List;

/** EVAL and SCRIPT. */
public final class ScriptParsing {
  static final int FIRST_KEY = 3;
  private static final int SHA_LENGTH = 40;

  private ScriptParsing() {}

  public static Parsing eval(boolean isSha, boolean isReadOnly) {
    return words -> eval(words, isSha, isReadOnly);
  }

  /** As in Redis, a digest that cannot be one is refused before the number of keys is looked at. */
  private static Command eval(List<Bytes> words, boolean isSha, boolean isReadOnly) {
    Words.refuseIf(isSha && words.get(1).size() != SHA_LENGTH, Errors.NO_SCRIPT);
    int firstArgument = firstArgument(words, Words.integer(words.get(2)));
    return new ScriptCommand.Eval(words.get(1), isSha, isReadOnly, List.copyOf(words.subList(FIRST_KEY, firstArgument)),
        List.copyOf(words.subList(firstArgument, words.size())));
  }

  /** The position behind so many keys of EVAL or FCALL. */
  static int firstArgument(List<Bytes> words, long keys) {
    Words.refuseIf(keys > words.size() - FIRST_KEY, Errors.TOO_MANY_KEYS);
    Words.refuseIf(keys < 0, Errors.NEGATIVE_SCRIPT_KEYS);
    return FIRST_KEY + (int) keys;
  }

  public static Command flush(List<Bytes> words) {
    boolean fits = words.size() == 2
        || words.size() == 3 && (words.get(2).isWord("SYNC") || words.get(2).isWord("ASYNC"));
    Words.refuseIf(!fits, Errors.SCRIPT_FLUSH_OPTION);
    return new ScriptCommand.Flush();
  }
}
