package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.KvCommand.PolicySet;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KvOptions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/** KV.POLICY. If an attribute is repeated, the last value applies. */
public final class PolicyParsing {
  private Optional<Conflict> conflict = Optional.empty();
  private Optional<Level> read = Optional.empty();
  private Optional<Level> write = Optional.empty();
  private OptionalInt replicas = OptionalInt.empty();
  private Optional<Mode> mode = Optional.empty();

  private PolicyParsing() {}

  /** @param made creates the command from the prefix */
  public static Parsing prefixed(Function<Bytes, Command> made) {
    return words -> made.apply(prefix(words));
  }

  public static Command set(List<Bytes> words) {
    var prefix = prefix(words);
    var policy = new PolicyParsing();
    for (int i = 3; i < words.size(); i += 2) {
      Words.refuseIf(i + 1 == words.size(), Errors.SYNTAX);
      policy.take(words.get(i), words.get(i + 1));
    }
    return new PolicySet(prefix, policy.conflict, policy.read, policy.write, policy.replicas, policy.mode);
  }

  private void take(Bytes attribute, Bytes word) {
    if (attribute.isWord("CONFLICT")) {
      conflict = Conflict.of(lower(word));
      if (conflict.isEmpty()) {
        throw new RefusedException(Errors.notAllowed("CONFLICT", word, "siblings, latest or counter"));
      }
    } else if (attribute.isWord("READ")) {
      read = Optional.of(KvOptions.level(word, false));
    } else if (attribute.isWord("WRITE")) {
      write = Optional.of(KvOptions.level(word, true));
    } else if (attribute.isWord("N")) {
      replicas = OptionalInt.of((int) Words.between("N", word, 1, KvOptions.MOST_REPLICAS));
    } else if (attribute.isWord("MODE")) {
      mode = Mode.of(lower(word));
      if (mode.isEmpty()) {
        throw new RefusedException(Errors.notAllowed("MODE", word, "normal, strong or merge"));
      }
    } else {
      throw Words.syntax();
    }
  }

  private static String lower(Bytes word) {
    return word.size() <= 16 ? Words.lower(word) : "";
  }

  /** A prefix may have as many bytes as a key by default. */
  private static Bytes prefix(List<Bytes> words) {
    var prefix = words.get(2);
    if (prefix.size() > Words.DEFAULT_MAX_KEY_BYTES) {
      throw new RefusedException(Errors.prefixTooLong(prefix.size(), Words.DEFAULT_MAX_KEY_BYTES));
    }
    return prefix;
  }
}
