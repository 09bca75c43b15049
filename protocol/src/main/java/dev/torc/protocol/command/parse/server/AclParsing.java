package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;

/** <a href="https://redis.io/commands/acl-setuser">ACL</a>. The rules of a user are read later, in their order. */
public final class AclParsing {
  private static final long MOST_BITS = 4096;
  private static final long USUAL_BITS = 256;
  private static final long USUAL_ENTRIES = 10;

  /** Each rule is compared with those before it. */
  private static final long MOST_RULES = 5_000;

  private AclParsing() {}

  public static Command category(List<Bytes> words) {
    return new AclCommand.Cat(optional(words));
  }

  public static Command generatePassword(List<Bytes> words) {
    long bits = optional(words).map(Words::integer).orElse(USUAL_BITS);
    Words.refuseIf(bits < 1 || bits > MOST_BITS, Errors.PASSWORD_BITS);
    return new AclCommand.GenPass((int) bits);
  }

  public static Command log(List<Bytes> words) {
    var word = optional(words);
    if (word.isPresent() && word.get().isWord("RESET")) {
      return new AclCommand.LogReset();
    }
    long count = word.map(Words::integer).orElse(USUAL_ENTRIES);
    return new AclCommand.Log(Math.clamp(count, 0, Integer.MAX_VALUE));
  }

  /** A selector holds several rules, with blanks between them. */
  private static long rulesIn(Bytes word) {
    long rules = 1;
    for (int i = 0; i < word.size(); i++) {
      rules += Words.isSpace(word.at(i)) ? 1 : 0;
    }
    return rules;
  }

  public static Command setUser(List<Bytes> words) {
    long rules = words.stream().skip(3).mapToLong(AclParsing::rulesIn).sum();
    if (rules > MOST_RULES) {
      throw new RefusedException("ERR " + rules + " rules in one ACL SETUSER; allowed: " + MOST_RULES);
    }
    var name = words.get(2);
    for (int i = 0; i < name.size(); i++) {
      Words.refuseIf(Words.isSpace(name.at(i)) || name.at(i) == 0, Errors.USER_NAME);
    }
    return new AclCommand.SetUser(name, Words.from(words, 3));
  }

  private static Optional<Bytes> optional(List<Bytes> words) {
    Words.limitSubcommand(words, 3, "acl");
    return words.size() == 3 ? Optional.of(words.get(2)) : Optional.empty();
  }
}
