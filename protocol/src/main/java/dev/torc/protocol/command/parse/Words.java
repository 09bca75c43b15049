package dev.torc.protocol.command.parse;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Shared parsers for numbers, switches and lists. Each refuses a word that does not fit. */
public final class Words {
  /** The maximum size of a key in bytes, unless configured. */
  public static final int DEFAULT_MAX_KEY_BYTES = 1024;

  private Words() {}

  public static long integer(Bytes word) {
    return integer(word, Errors.NOT_AN_INTEGER);
  }

  public static long integer(Bytes word, String error) {
    return Decimal.parse(word).orElseThrow(() -> new RefusedException(error));
  }

  /** In the range of a C {@code int}. */
  public static int integer32(Bytes word) {
    long number = integer(word);
    refuseIf(number != (int) number, Errors.INT_RANGE);
    return (int) number;
  }

  /**
   * For arguments that Redis parses after it has looked the key up. An error in them is returned only if the key
   * exists.
   *
   * @param absent the reply if the key, the first argument, does not exist
   */
  public static Command forExisting(List<Bytes> words, RespValue absent, Supplier<Command> parsing) {
    try {
      return parsing.get();
    } catch (RefusedException refused) {
      return new DataCommand.ByExistence(words.get(1), RespValue.error(refused.getMessage()), absent);
    }
  }

  /**
   * As the method above, for a collection.
   *
   * @param type of the command. A key of another type has its own error
   */
  public static Command forExisting(List<Bytes> words, ValueType type, RespValue absent, Supplier<Command> parsing) {
    try {
      return parsing.get();
    } catch (RefusedException refused) {
      return new CollectionCommand.ByType(List.of(words.get(1)), List.of(type), RespValue.error(refused.getMessage()),
          absent);
    }
  }

  /** For arguments that Redis parses after it has compared the type of the key, the first argument. */
  public static Command forType(List<Bytes> words, ValueType type, Supplier<Command> parsing) {
    try {
      return parsing.get();
    } catch (RefusedException refused) {
      var error = RespValue.error(refused.getMessage());
      return new CollectionCommand.ByType(List.of(words.get(1)), List.of(type), error, error);
    }
  }

  /** @param name of the option, for the error */
  public static long between(String name, Bytes word, long least, long most) {
    long number = integer(word);
    if (number < least || number > most) {
      throw new RefusedException(Errors.notAllowed(name, word, least + " to " + most));
    }
    return number;
  }

  public static String lower(Bytes word) {
    return word.text().toLowerCase(Locale.ROOT);
  }

  public static List<Bytes> from(List<Bytes> words, int first) {
    return List.copyOf(words.subList(first, words.size()));
  }

  /** Whether the word is {@code option}, and another word follows. */
  public static boolean isOption(List<Bytes> words, int at, String option) {
    return at + 1 < words.size() && words.get(at).isWord(option);
  }

  public static boolean onOrOff(Bytes word) {
    return either(word, "ON", "OFF");
  }

  /** True for the first word, false for the second. */
  public static boolean either(Bytes word, String first, String second) {
    if (word.isWord(first)) {
      return true;
    }
    if (word.isWord(second)) {
      return false;
    }
    throw syntax();
  }

  /** The constant that the word names, in any case. */
  public static <E extends Enum<E>> E oneOf(Bytes word, E[] constants, String error) {
    for (var constant : constants) {
      if (word.isWord(constant.name())) {
        return constant;
      }
    }
    throw new RefusedException(error);
  }

  /** A word that is no integer gets the same error as a number below {@code min}. */
  public static long atLeast(Bytes word, long min, String error) {
    long number = integer(word, error);
    refuseIf(number < min, error);
    return number;
  }

  /** For a subcommand whose last words are optional. */
  public static void limitSubcommand(List<Bytes> words, int maxWords, String container) {
    if (words.size() > maxWords) {
      throw new RefusedException(Errors.subcommandArity(container, words.get(1)));
    }
  }

  public static void refuseIf(boolean isWrong, String error) {
    if (isWrong) {
      throw new RefusedException(error);
    }
  }

  /** For a number of words that the table of commands cannot check. */
  public static void refuseArityIf(boolean isWrong, String command) {
    if (isWrong) {
      throw new RefusedException(Errors.wrongArity(command));
    }
  }

  public static RefusedException syntax() {
    return new RefusedException(Errors.SYNTAX);
  }

  /** As C's {@code isspace}. */
  public static boolean isSpace(byte b) {
    return b == ' ' || b >= '\t' && b <= '\r';
  }

  /** The word must be empty, or consist of visible ASCII characters. */
  public static Bytes visible(Bytes word, String error) {
    for (int i = 0; i < word.size(); i++) {
      refuseIf(word.at(i) < '!' || word.at(i) > '~', error);
    }
    return word;
  }
}
