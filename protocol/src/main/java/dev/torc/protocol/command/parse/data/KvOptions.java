package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand.ReadTerms;
import dev.torc.protocol.command.KvCommand.WriteTerms;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The options of Torc's own reads and writes. If one is repeated, the last one applies. A level by name together with
 * one by count is a syntax error.
 */
public final class KvOptions {
  public static final int MOST_REPLICAS = 16;
  public static final long MOST_TIMEOUT_MILLIS = 600_000;
  private static final long MOST_STALE_MILLIS = 3_600_000;

  /** All options except EX and similar ones, which {@link ExpiryOption} parses. */
  enum Option {
    LEVEL,
    R,
    W,
    CONTEXT,
    AFTER,
    MAXSTALE,
    TIMEOUT,
    FIELD,
    /** It has no value. */
    AUTO
  }

  private final List<Option> allowed;
  private final boolean write;
  private Option levelBy;
  private Level level;
  private Bytes context;
  private Bytes field;
  private OptionalLong maxStaleMillis = OptionalLong.empty();
  private OptionalLong timeoutMillis = OptionalLong.empty();

  private KvOptions(List<Option> allowed) {
    this.allowed = allowed;
    this.write = allowed.contains(Option.W);
  }

  /** @param allowed includes R for a read and W for a write */
  static KvOptions read(List<Bytes> words, int first, ExpiryOption expiry, Option... allowed) {
    var options = new KvOptions(List.of(allowed));
    for (int i = first; i < words.size();) {
      int taken = expiry == null ? 0 : expiry.take(words, i);
      i += taken > 0 ? taken : options.take(words, i);
    }
    return options;
  }

  ReadTerms readTerms() {
    return new ReadTerms(Optional.ofNullable(level), context(), maxStaleMillis, timeoutMillis);
  }

  WriteTerms writeTerms() {
    return new WriteTerms(Optional.ofNullable(level), timeoutMillis);
  }

  boolean isAuto() { return levelBy == Option.AUTO; }

  /** The value of CONTEXT or AFTER. */
  Optional<Bytes> context() {
    return Optional.ofNullable(context);
  }

  /** The field of a hash. */
  Optional<Bytes> field() {
    return Optional.ofNullable(field);
  }

  private int take(List<Bytes> words, int at) {
    for (var option : allowed) {
      int length = option == Option.AUTO ? 1 : 2;
      if (at + length <= words.size() && words.get(at).isWord(option.name())) {
        take(option, words.get(at + length - 1));
        return length;
      }
    }
    throw Words.syntax();
  }

  private void take(Option option, Bytes word) {
    switch (option) {
      case LEVEL, R, W -> {
        chooseLevelBy(option);
        level = option == Option.LEVEL
            ? level(word, write)
            : new Level.Count((int) Words.between(option.name(), word, 1, MOST_REPLICAS));
      }
      case AUTO -> chooseLevelBy(option);
      case CONTEXT, AFTER -> context = word;
      case FIELD -> field = word;
      case MAXSTALE -> maxStaleMillis = OptionalLong.of(Words.between("MAXSTALE", word, 0, MOST_STALE_MILLIS));
      case TIMEOUT -> timeoutMillis = OptionalLong.of(Words.between("TIMEOUT", word, 1, MOST_TIMEOUT_MILLIS));
    }
  }

  private void chooseLevelBy(Option option) {
    Words.refuseIf(levelBy != null && levelBy != option, Errors.SYNTAX);
    levelBy = option;
  }

  /** @param write whether ANY is allowed too */
  public static Level level(Bytes word, boolean write) {
    Level level;
    try {
      level = Level.parse(word.slice(0, Math.min(64, word.size())).text());
    } catch (IllegalArgumentException e) {
      throw new RefusedException(Errors.noLevel(e.getMessage()));
    }
    Words.refuseIf(!write && level.equals(Level.ANY), Errors.ANY_IS_FOR_WRITES);
    // Without this check a connection would accept a count above the maximum N, and each later command would fail.
    if (level instanceof Level.Count(var count) && count > MOST_REPLICAS) {
      throw new RefusedException(Errors.notAllowed("level", word, "1 to " + MOST_REPLICAS));
    }
    return level;
  }
}
