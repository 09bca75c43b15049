package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.HashCommand.FieldRule;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The commands about the expiry of hash fields, as in Redis 8: HEXPIRE, HTTL, HPERSIST, HGETEX, HSETEX, HGETDEL and
 * their relatives. The options of HEXPIRE, HGETEX and HSETEX may stand in any order, also behind the fields.
 */
public final class FieldExpiryParsing {
  /** Redis keeps 46 bits of milliseconds for a field. */
  private static final long LATEST_MILLIS = (1L << 46) - 1;
  private static final List<String> UNITS = List.of("EX", "PX", "EXAT", "PXAT");

  private final List<Bytes> words;
  private final String command;
  private List<Bytes> fields = List.of();
  private Optional<Expiry> expiry = Optional.empty();
  private ExpireRule expireRule = ExpireRule.ANY;
  private boolean hasManyRules;
  private FieldRule fieldRule = FieldRule.ALWAYS;

  private FieldExpiryParsing(List<Bytes> words, String command) {
    this.words = words;
    this.command = command;
  }

  public static Parsing ttl(TtlForm form) {
    return listed((key, fields) -> new HashCommand.Ttl(key, form, fields));
  }

  public static Command persist(List<Bytes> words) {
    return listed(HashCommand.Persist::new).parse(words);
  }

  public static Command readAndDelete(List<Bytes> words) {
    return listed(HashCommand.GetDel::new).parse(words);
  }

  /** A command without options: {@code HTTL key FIELDS numfields field [field ...]}. */
  private static Parsing listed(BiFunction<Bytes, List<Bytes>, Command> command) {
    return words -> Words.forType(words, ValueType.HASH, () -> {
      Words.refuseIf(!words.get(2).isWord("FIELDS"), Errors.FIELDS_POSITION);
      long count = Words.atLeast(words.get(3), 1, Errors.FIELD_COUNT);
      Words.refuseIf(count != words.size() - 4, Errors.FIELD_COUNT_DIFFERS);
      return command.apply(words.get(1), Words.from(words, 4));
    });
  }

  /** @param unit the option of HGETEX with the same unit: EX for HEXPIRE, PXAT for HPEXPIREAT */
  public static Parsing expire(String unit) {
    var name = (unit.startsWith("P") ? "hpexpire" : "hexpire") + (unit.endsWith("AT") ? "at" : "");
    return words -> Words.forType(words, ValueType.HASH, () -> {
      var parsing = new FieldExpiryParsing(words, name);
      var expiry = parsing.time(unit, words.get(2));
      for (int i = 3; i < words.size();) {
        i += parsing.expireOption(i);
      }
      Words.refuseIf(parsing.fields.isEmpty(), Errors.FIELDS_MISSING);
      Words.refuseIf(parsing.hasManyRules, Errors.FIELD_EXPIRY_RULES);
      return new HashCommand.Expire(words.get(1), expiry, parsing.expireRule, parsing.fields);
    });
  }

  private int expireOption(int at) {
    var word = words.get(at);
    if (word.isWord("FIELDS")) {
      Words.refuseIf(fields.isEmpty() && at + 2 >= words.size(), Errors.FIELDS_ALONE);
      return takeFields(at, 1, Errors.FIELD_COUNT_ZERO);
    }
    var rule = switch (word.size() == 2 ? word.text().toUpperCase(Locale.ROOT) : "") {
      case "NX" -> new ExpireRule(true, false, false, false);
      case "XX" -> new ExpireRule(false, true, false, false);
      case "GT" -> new ExpireRule(false, false, true, false);
      case "LT" -> new ExpireRule(false, false, false, true);
      default -> throw new RefusedException(Errors.unknownArgument(word));
    };
    hasManyRules |= !expireRule.equals(ExpireRule.ANY) && !expireRule.equals(rule);
    expireRule = rule;
    return 1;
  }

  public static Command readAndExpire(List<Bytes> words) {
    return Words.forType(words, ValueType.HASH, () -> {
      var parsing = new FieldExpiryParsing(words, "hgetex");
      parsing.options(1, "PERSIST", Expiry.NONE);
      return new HashCommand.GetEx(words.get(1), parsing.expiry, parsing.fields);
    });
  }

  public static Command setEx(List<Bytes> words) {
    var parsing = new FieldExpiryParsing(words, "hsetex");
    parsing.options(2, "KEEPTTL", Expiry.KEEP_TTL);
    return new HashCommand.SetEx(words.get(1), parsing.fieldRule, parsing.expiry.orElse(Expiry.NONE),
        HashParsing.pairs(parsing.fields));
  }

  /**
   * @param step 2 if each field has a value
   * @param instead the option that may replace an expiry time
   */
  private void options(int step, String instead, Expiry meaning) {
    for (int i = 2; i < words.size();) {
      if (words.get(i).isWord("FIELDS")) {
        i += takeFields(i, step, Errors.FIELD_COUNT_INVALID);
      } else if (step == 2 && (words.get(i).isWord("FNX") || words.get(i).isWord("FXX"))) {
        Words.refuseIf(fieldRule != FieldRule.ALWAYS, Errors.FIELD_RULES);
        fieldRule = words.get(i).isWord("FNX") ? FieldRule.FNX : FieldRule.FXX;
        i++;
      } else {
        i += takeExpiry(i, instead, meaning);
      }
    }
    Words.refuseIf(fields.isEmpty(), Errors.FIELDS_MISSING);
  }

  private int takeExpiry(int at, String instead, Expiry meaning) {
    var word = words.get(at);
    var unit = UNITS.stream().filter(word::isWord).findFirst();
    if (unit.isEmpty() && !word.isWord(instead)) {
      throw new RefusedException(Errors.unknownArgument(word));
    }
    if (expiry.isPresent()) {
      throw new RefusedException(Errors.fieldExpiries(instead));
    }
    if (unit.isEmpty()) {
      expiry = Optional.of(meaning);
      return 1;
    }
    Words.refuseIf(at + 1 == words.size(), Errors.FIELD_EXPIRY_MISSING);
    expiry = Optional.of(time(unit.get(), words.get(at + 1)));
    return 2;
  }

  /** The number of words from FIELDS to the last field. */
  private int takeFields(int at, int step, String countError) {
    Words.refuseIf(!fields.isEmpty(), Errors.FIELDS_TWICE);
    Words.refuseArityIf(at + 1 == words.size(), command);
    long count = Words.integer(words.get(at + 1), countError);
    Words.refuseIf(count < 1 || count > Integer.MAX_VALUE, countError);
    Words.refuseIf(count * step > words.size() - at - 2, Errors.TOO_FEW_FIELDS);
    int size = (int) count * step;
    fields = List.copyOf(words.subList(at + 2, at + 2 + size));
    return 2 + size;
  }

  private Expiry time(String unit, Bytes amount) {
    long number = Words.integer(amount);
    Words.refuseIf(number < 0, Errors.FIELD_EXPIRY_NEGATIVE);
    boolean seconds = unit.startsWith("E");
    if (number > (seconds ? LATEST_MILLIS / 1000 : LATEST_MILLIS)) {
      throw new RefusedException(Errors.invalidExpireTime(command));
    }
    long millis = seconds ? number * 1000 : number;
    return unit.endsWith("AT") ? new Expiry.At(millis) : new Expiry.In(millis);
  }
}
