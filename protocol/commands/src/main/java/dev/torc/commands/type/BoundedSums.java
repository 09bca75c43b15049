package dev.torc.commands.type;

import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.stream.Stream;

/** INCREX. */
record BoundedSums(CommandRun run) {
  RespValue add(StrongCommand.AddWithin add) {
    var old = run.findString(add.key());
    var before = old.map(root -> number(root.value(), add.isDecimal())).orElse(BigDecimal.ZERO);
    var sum = before.add(add.by());
    var after = sum.max(add.bounds().lower()).min(add.bounds().upper());
    if (after.compareTo(sum) != 0 && !add.bounds().saturates()) {
      return reply(add, before, BigDecimal.ZERO);
    }
    var added = after.subtract(before);
    CommandError.unless(FloatText.isBounded(after), "ERR applied increment would be Infinity");
    CommandError.unless(add.isDecimal() || added.toBigInteger().bitLength() < Long.SIZE,
        "ERR applied increment would overflow");
    store(add, old, FloatText.text(after));
    return reply(add, after, added);
  }

  private static BigDecimal number(Bytes value, boolean isDecimal) {
    if (!isDecimal) {
      return BigDecimal.valueOf(Decimal.parse(value).orElseThrow(() -> new CommandError(Errors.NOT_AN_INTEGER)));
    }
    CommandError.unless(!FloatText.isInfinite(value), "ERR value cannot be Infinity");
    return FloatText.parse(value).orElseThrow(() -> new CommandError(Errors.NOT_A_FLOAT));
  }

  private void store(StrongCommand.AddWithin add, Optional<Root> old, Bytes value) {
    var key = run.key(add.key());
    long kept = old.map(Root::expiresAtMillis).orElse(Root.NEVER);
    var expiry = add.expiry().filter(it -> !add.keepsExpiry() || kept == Root.NEVER);
    long millis = expiry.map(it -> run.expiresAtMillis(it, kept)).orElse(kept);
    if (run.hasPassed(millis)) {
      run.delete(key);
      return;
    }
    run.replace(key, old, Root.string(value, millis));
    run.emit(ValueType.STRING, add.isDecimal() ? "incrbyfloat" : "incrby", key);
    if (expiry.isPresent() && (millis != Root.NEVER || kept != Root.NEVER)) {
      run.emit(millis == Root.NEVER ? "persist" : "expire", key);
    }
  }

  private RespValue reply(StrongCommand.AddWithin add, BigDecimal value, BigDecimal added) {
    return RespValue.array(Stream.of(value, added).map(number -> {
      if (!add.isDecimal()) {
        return RespValue.integer(number.longValueExact());
      }
      return run.input().version() == RespVersion.RESP3
          ? new RespValue.DoubleReply(number.doubleValue())
          : RespValue.bulk(FloatText.text(number));
    }).toList());
  }
}
