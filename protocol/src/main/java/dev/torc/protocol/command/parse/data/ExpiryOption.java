package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;

/**
 * One of EX, PX, EXAT, PXAT, or an option that a command allows in their place. If the same one is repeated, the last
 * one applies. Two different ones are a syntax error.
 */
final class ExpiryOption {
  /** No clock shows more than 48 bits of milliseconds. A relative time stays below the largest long by this amount. */
  private static final long CLOCK_MILLIS = 1L << 48;
  /** The longest relative time. */
  static final long LONGEST_MILLIS = Long.MAX_VALUE - CLOCK_MILLIS;
  private static final List<String> UNITS = List.of("EX", "PX", "EXAT", "PXAT");

  private final String instead;
  private final Expiry meaning;
  private String chosen = "";
  private Bytes amount = Bytes.EMPTY;

  private ExpiryOption(String instead, Expiry meaning) {
    this.instead = instead;
    this.meaning = meaning;
  }

  static ExpiryOption orKeepTtl() {
    return new ExpiryOption("KEEPTTL", Expiry.KEEP_TTL);
  }

  static ExpiryOption orPersist() {
    return new ExpiryOption("PERSIST", Expiry.NONE);
  }

  static ExpiryOption alone() {
    return new ExpiryOption("", Expiry.NONE);
  }

  /**
   * The number of words that belong to the option. 0 if the word is not such an option, or if another one was given
   * before.
   */
  int take(List<Bytes> words, int at) {
    if (!instead.isEmpty() && words.get(at).isWord(instead) && isFree(instead)) {
      chosen = instead;
      return 1;
    }
    for (var unit : UNITS) {
      if (Words.isOption(words, at, unit) && isFree(unit)) {
        chosen = unit;
        amount = words.get(at + 1);
        return 2;
      }
    }
    return 0;
  }

  private boolean isFree(String option) {
    return chosen.isEmpty() || chosen.equals(option);
  }

  /**
   * Empty if none was given.
   *
   * @param command the name for the error text
   */
  Optional<Expiry> expiry(String command) {
    if (chosen.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(chosen.equals(instead) ? meaning : ahead(chosen, amount, command));
  }

  /** A time above 0. */
  static Expiry ahead(String unit, Bytes amount, String command) {
    long number = Words.integer(amount);
    if (number <= 0) {
      throw new RefusedException(Errors.invalidExpireTime(command));
    }
    return of(unit, number, command);
  }

  /** A time with any sign, for EXPIRE and similar commands. */
  static Expiry any(String unit, Bytes amount, String command) {
    return of(unit, Words.integer(amount), command);
  }

  private static Expiry of(String unit, long number, String command) {
    boolean seconds = unit.startsWith("E");
    boolean absolute = unit.endsWith("AT");
    if (seconds && (number > Long.MAX_VALUE / 1000 || number < Long.MIN_VALUE / 1000)) {
      throw new RefusedException(Errors.invalidExpireTime(command));
    }
    long millis = seconds ? number * 1000 : number;
    if (!absolute && millis > LONGEST_MILLIS) {
      throw new RefusedException(Errors.invalidExpireTime(command));
    }
    return absolute ? new Expiry.At(millis) : new Expiry.In(millis);
  }
}
