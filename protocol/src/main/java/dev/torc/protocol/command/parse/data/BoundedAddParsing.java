package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.math.BigDecimal;
import java.util.List;

/** INCREX. Each of its options may stand once. */
public final class BoundedAddParsing {
  /** The largest long double of C, in the precision that Redis prints. */
  private static final BigDecimal MAX_DECIMAL = new BigDecimal("1.18973149535723176502e4932");
  private static final BigDecimal INFINITY = MAX_DECIMAL.scaleByPowerOfTen(1);

  private final ExpiryOption expiry = ExpiryOption.orPersist();
  private boolean hasExpiry;
  private boolean persists;
  private boolean isDecimal;
  private boolean saturates;
  private boolean keepsExpiry;

  /** Each is null until it is named. */
  private BigDecimal by;
  private Bytes lower;
  private Bytes upper;

  private BoundedAddParsing() {}

  public static Command parse(List<Bytes> words) {
    var options = new BoundedAddParsing();
    for (int at = 2; at < words.size();) {
      at += options.take(words, at);
    }
    var bounds = options.bounds();
    Words.refuseIf(options.keepsExpiry && !options.hasExpiry, "ERR ENX flag requires an expiration");
    return new StrongCommand.AddWithin(words.get(1), options.by == null ? BigDecimal.ONE : options.by,
        options.isDecimal, bounds, options.expiry.expiry("increx"), options.keepsExpiry);
  }

  /** Returns the number of words of the option. */
  private int take(List<Bytes> words, int at) {
    var word = words.get(at);
    if (by == null && Words.isOption(words, at, "BYINT")) {
      by = BigDecimal.valueOf(Words.integer(words.get(at + 1), "ERR Increment is not an integer or out of range"));
    } else if (by == null && Words.isOption(words, at, "BYFLOAT")) {
      Words.refuseIf(FloatText.isInfinite(words.get(at + 1)), "ERR BYFLOAT increment cannot be Infinity");
      by = decimal(words.get(at + 1), "Increment");
      isDecimal = true;
    } else if (lower == null && Words.isOption(words, at, "LBOUND")) {
      lower = words.get(at + 1);
    } else if (upper == null && Words.isOption(words, at, "UBOUND")) {
      upper = words.get(at + 1);
    } else if (!saturates && word.isWord("SATURATE")) {
      saturates = true;
      return 1;
    } else if (!keepsExpiry && !persists && word.isWord("ENX")) {
      keepsExpiry = true;
      return 1;
    } else {
      persists = word.isWord("PERSIST");
      int taken = hasExpiry || (persists && keepsExpiry) ? 0 : expiry.take(words, at);
      Words.refuseIf(taken == 0, Errors.SYNTAX);
      hasExpiry = true;
      return taken;
    }
    return 2;
  }

  private StrongCommand.AddWithin.Bounds bounds() {
    var min = lower != null
        ? bound(lower, "LBOUND")
        : isDecimal ? MAX_DECIMAL.negate() : BigDecimal.valueOf(Long.MIN_VALUE);
    var max = upper != null ? bound(upper, "UBOUND") : isDecimal ? MAX_DECIMAL : BigDecimal.valueOf(Long.MAX_VALUE);
    Words.refuseIf(min.compareTo(max) > 0, "ERR LBOUND can't be greater than UBOUND");
    return new StrongCommand.AddWithin.Bounds(min, max, saturates);
  }

  private BigDecimal bound(Bytes word, String name) {
    if (!isDecimal) {
      return BigDecimal.valueOf(Words.integer(word, "ERR " + name + " is not an integer or out of range"));
    }
    return !FloatText.isInfinite(word) ? decimal(word, name) : word.at(0) == '-' ? INFINITY.negate() : INFINITY;
  }

  private static BigDecimal decimal(Bytes word, String name) {
    return FloatText.parse(word).orElseThrow(() -> new RefusedException("ERR " + name + " is not a valid float"));
  }
}
