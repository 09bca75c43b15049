package dev.torc.commands.type;

import dev.torc.commands.run.CommandError;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.resp.Decimal;
import java.math.BigDecimal;
import java.util.Optional;

/** The sums of INCRBY and its relatives. A value that does not exist counts as 0. */
final class Sums {
  private Sums() {}

  /** @param notANumber the error if the value is no integer */
  static long integer(Optional<Bytes> held, long by, String notANumber) {
    long before = held.map(value -> Decimal.parse(value).orElseThrow(() -> new CommandError(notANumber))).orElse(0L);
    CommandError.unless(by > 0 ? before <= Long.MAX_VALUE - by : before >= Long.MIN_VALUE - by,
        Errors.INCREMENT_OVERFLOW);
    return before + by;
  }

  /** @param notANumber the error if the value is no number */
  static Bytes decimal(Optional<Bytes> held, BigDecimal by, String notANumber) {
    var sum = held.map(value -> FloatText.parse(value)
        .orElseThrow(() -> new CommandError(FloatText.isInfinite(value) ? Errors.NAN_OR_INFINITY : notANumber)))
        .orElse(BigDecimal.ZERO).add(by);
    CommandError.unless(FloatText.isBounded(sum), Errors.NAN_OR_INFINITY);
    return FloatText.text(sum);
  }
}
