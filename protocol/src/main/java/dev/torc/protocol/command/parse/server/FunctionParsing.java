package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;

/** FCALL and FUNCTION. */
public final class FunctionParsing {
  private FunctionParsing() {}

  public static Parsing call(boolean isReadOnly) {
    return words -> {
      try {
        int firstArgument = ScriptParsing.firstArgument(words, Words.integer(words.get(2), Errors.FUNCTION_KEYS));
        return new FunctionCommand.Call(words.get(1), isReadOnly,
            List.copyOf(words.subList(ScriptParsing.FIRST_KEY, firstArgument)),
            Words.from(words, firstArgument), Optional.empty());
      } catch (RefusedException wrong) {
        return new FunctionCommand.Call(words.get(1), isReadOnly, List.of(), List.of(),
            Optional.of(wrong.getMessage()));
      }
    };
  }

  public static Command load(List<Bytes> words) {
    var options = words.subList(2, words.size() - 1);
    options.stream().filter(option -> !option.isWord("REPLACE")).findFirst().ifPresent(unknown -> {
      throw new RefusedException(Errors.functionOption("Unknown option given: ", unknown));
    });
    return new FunctionCommand.Load(words.getLast(), !options.isEmpty());
  }

  public static Command libraries(List<Bytes> words) {
    Optional<Glob> name = Optional.empty();
    boolean withCode = false;
    for (int i = 2; i < words.size(); i++) {
      var word = words.get(i);
      if (!withCode && word.isWord("WITHCODE")) {
        withCode = true;
      } else if (name.isEmpty() && word.isWord("LIBRARYNAME")) {
        Words.refuseIf(++i == words.size(), Errors.FUNCTION_LIST_NAME);
        name = Optional.of(new Glob(words.get(i)));
      } else {
        throw new RefusedException(Errors.functionOption("Unknown argument ", word));
      }
    }
    return new FunctionCommand.Libraries(name, withCode);
  }

  public static Command restore(List<Bytes> words) {
    Words.limitSubcommand(words, 4, "function");
    return new FunctionCommand.Restore(words.get(2), words.size() == 3
        ? FunctionCommand.Policy.APPEND
        : Words.oneOf(words.get(3), FunctionCommand.Policy.values(), Errors.FUNCTION_POLICY));
  }

  public static Command flush(List<Bytes> words) {
    Words.limitSubcommand(words, 3, "function");
    if (words.size() == 3 && !words.get(2).isWord("SYNC") && !words.get(2).isWord("ASYNC")) {
      throw new RefusedException(Errors.FLUSH_OPTION);
    }
    return new FunctionCommand.Flush();
  }
}
