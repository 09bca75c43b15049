package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;

/**
 * One of NX, XX, IFEQ, IFNE, IFDEQ, IFDNE. If the same one is repeated, the last one applies. Two different ones are a
 * syntax error.
 */
final class ConditionOption {
  private static final List<Condition.Kind> PLAIN = List.of(Condition.Kind.NX, Condition.Kind.XX);
  private static final List<Condition.Kind> COMPARING = List.of(Condition.Kind.IFEQ, Condition.Kind.IFNE,
      Condition.Kind.IFDEQ, Condition.Kind.IFDNE);

  private Condition.Kind chosen = Condition.Kind.ALWAYS;
  private Bytes operand = Bytes.EMPTY;

  /**
   * The number of words that belong to the option. 0 if the word is not such an option, or if another one was given
   * before.
   */
  int take(List<Bytes> words, int at) {
    for (var kind : PLAIN) {
      if (words.get(at).isWord(kind.name()) && isFree(kind)) {
        chosen = kind;
        return 1;
      }
    }
    for (var kind : COMPARING) {
      if (Words.isOption(words, at, kind.name()) && isFree(kind)) {
        chosen = kind;
        operand = words.get(at + 1);
        return 2;
      }
    }
    return 0;
  }

  private boolean isFree(Condition.Kind kind) {
    return chosen == Condition.Kind.ALWAYS || chosen == kind;
  }

  /** {@link Condition#ALWAYS} itself if none was given. */
  Condition condition() {
    return chosen == Condition.Kind.ALWAYS ? Condition.ALWAYS : checked(chosen, operand);
  }

  /** The condition of DELEX, which must be a comparison. */
  static Condition comparison(Bytes word, Bytes operand) {
    for (var kind : COMPARING) {
      if (word.isWord(kind.name())) {
        return checked(kind, operand);
      }
    }
    throw new RefusedException(Errors.INVALID_CONDITION);
  }

  private static Condition checked(Condition.Kind kind, Bytes operand) {
    Words.refuseIf(kind.comparesDigests() && !Condition.isDigest(operand), Errors.NOT_A_DIGEST);
    return new Condition(kind, operand);
  }
}
