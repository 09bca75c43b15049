package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.StrongCommand.Add;
import dev.torc.protocol.command.StrongCommand.AddDecimal;
import dev.torc.protocol.command.StrongCommand.Copy;
import dev.torc.protocol.command.StrongCommand.Expire;
import dev.torc.protocol.command.StrongCommand.MSetNx;
import dev.torc.protocol.command.StrongCommand.Remove;
import dev.torc.protocol.command.StrongCommand.SetRange;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/** The commands that read before they write, except those that set a whole value. */
public final class StrongParsing {
  private StrongParsing() {}

  public static Command incrBy(List<Bytes> words) {
    return new Add(words.get(1), Words.integer(words.get(2)));
  }

  public static Command decrBy(List<Bytes> words) {
    long by = Words.integer(words.get(2));
    Words.refuseIf(by == Long.MIN_VALUE, Errors.DECREMENT_OVERFLOW);
    return new Add(words.get(1), -by);
  }

  public static Command incrByFloat(List<Bytes> words) {
    var word = words.get(2);
    return new AddDecimal(words.get(1), FloatText.parse(word).orElseThrow(
        () -> new RefusedException(FloatText.isInfinite(word) ? Errors.NAN_OR_INFINITY : Errors.NOT_A_FLOAT)));
  }

  public static Command setRange(List<Bytes> words) {
    long offset = Words.integer(words.get(2));
    Words.refuseIf(offset < 0, Errors.OFFSET);
    return new SetRange(words.get(1), offset, words.get(3));
  }

  public static Command mSetNx(List<Bytes> words) {
    return new MSetNx(KeyParsing.entries(words, "msetnx"));
  }

  public static Command getdel(List<Bytes> words) {
    return new Remove(words.get(1), Condition.ALWAYS, Remove.Form.GETDEL);
  }

  public static Command delEx(List<Bytes> words) {
    Words.refuseArityIf(words.size() != 2 && words.size() != 4, "delex");
    var condition = words.size() == 2
        ? Condition.ALWAYS
        : ConditionOption.comparison(words.get(2), words.get(3));
    return new Remove(words.get(1), condition, Remove.Form.DELEX);
  }

  public static Command delIfEq(List<Bytes> words) {
    return new Remove(words.get(1), new Condition(Condition.Kind.IFEQ, words.get(2)), Remove.Form.DELIFEQ);
  }

  /** @param unit the option of SET with the same unit: EX for EXPIRE, PXAT for PEXPIREAT */
  public static Parsing expire(String unit) {
    var command = (unit.startsWith("P") ? "pexpire" : "expire") + (unit.endsWith("AT") ? "at" : "");
    return words -> {
      var rule = rule(words);
      return new Expire(words.get(1), ExpiryOption.any(unit, words.get(2), command), rule);
    };
  }

  private static ExpireRule rule(List<Bytes> words) {
    if (words.size() == 3) {
      return ExpireRule.ANY;
    }
    boolean nx = false;
    boolean xx = false;
    boolean gt = false;
    boolean lt = false;
    for (var word : Words.from(words, 3)) {
      switch (word.size() == 2 ? word.text().toUpperCase(Locale.ROOT) : "") {
        case "NX" -> nx = true;
        case "XX" -> xx = true;
        case "GT" -> gt = true;
        case "LT" -> lt = true;
        default -> throw new RefusedException(Errors.unsupportedOption(word));
      }
    }
    Words.refuseIf(nx && (xx || gt || lt), Errors.NX_ALONE);
    Words.refuseIf(gt && lt, Errors.GT_AND_LT);
    return new ExpireRule(nx, xx, gt, lt);
  }

  public static Command copy(List<Bytes> words) {
    boolean replace = false;
    var database = OptionalInt.empty();
    for (int i = 3; i < words.size(); i++) {
      if (words.get(i).isWord("REPLACE")) {
        replace = true;
      } else if (Words.isOption(words, i, "DB")) {
        i++;
        database = OptionalInt.of(database(words.get(i)));
      } else {
        throw Words.syntax();
      }
    }
    Words.refuseIf(database.isEmpty() && words.get(1).equals(words.get(2)), Errors.SAME_OBJECT);
    return new Copy(words.get(1), words.get(2), database, replace);
  }

  public static Command move(List<Bytes> words) {
    return new StrongCommand.Move(words.get(1), database(words.get(2)));
  }

  private static int database(Bytes word) {
    int database = Words.integer32(word);
    Words.refuseIf(database < 0 || database >= KeyspaceCommand.DATABASES, Errors.DB_INDEX);
    return database;
  }

  /** Whether the key exists is checked first. Errors in the TTL or the payload are reported after that. */
  public static Command restore(List<Bytes> words) {
    var options = new RestoreOptions();
    for (int i = 4; i < words.size();) {
      i += options.take(words, i);
    }
    long ttl = 0;
    try {
      ttl = Words.integer(words.get(2));
      Words.refuseIf(ttl < 0 || ttl > ExpiryOption.LONGEST_MILLIS, Errors.RESTORE_TTL);
    } catch (RefusedException refused) {
      if (options.replace) {
        throw refused;
      }
      return new DataCommand.ByExistence(words.get(1), RespValue.error(Errors.BUSY_KEY),
          RespValue.error(refused.getMessage()));
    }
    var expiry = ttl == 0 ? Expiry.NONE : options.absolute ? new Expiry.At(ttl) : new Expiry.In(ttl);
    return new StrongCommand.Restore(words.get(1), words.get(3), expiry, options.replace);
  }

  /** IDLETIME and FREQ are checked but have no effect, because Torc does not evict keys. */
  private static final class RestoreOptions {
    private boolean replace;
    private boolean absolute;
    private String eviction = "";

    /** The number of words that belong to the option. */
    int take(List<Bytes> words, int at) {
      if (words.get(at).isWord("REPLACE")) {
        replace = true;
        return 1;
      }
      if (words.get(at).isWord("ABSTTL")) {
        absolute = true;
        return 1;
      }
      for (var option : List.of("IDLETIME", "FREQ")) {
        if (Words.isOption(words, at, option) && (eviction.isEmpty() || eviction.equals(option))) {
          long number = Words.integer(words.get(at + 1));
          boolean idles = option.equals("IDLETIME");
          if (number < 0 || !idles && number > 255) {
            throw new RefusedException(idles ? Errors.RESTORE_IDLE_TIME : Errors.RESTORE_FREQUENCY);
          }
          eviction = option;
          return 2;
        }
      }
      throw Words.syntax();
    }
  }
}
