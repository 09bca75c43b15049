package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.HashCommand.Field;
import dev.torc.protocol.command.HashCommand.IncrBy;
import dev.torc.protocol.command.HashCommand.IncrByFloat;
import dev.torc.protocol.command.HashCommand.RandomField;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.FloatText;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.ArrayList;
import java.util.List;

/** The commands on hashes, except those about the expiry of fields: {@link FieldExpiryParsing}. */
public final class HashParsing {
  private HashParsing() {}

  public static Command set(List<Bytes> words) {
    return new HashCommand.Set(words.get(1), fields(words, "hset"), true);
  }

  public static Command mSet(List<Bytes> words) {
    return new HashCommand.Set(words.get(1), fields(words, "hmset"), false);
  }

  private static List<Field> fields(List<Bytes> words, String command) {
    Words.refuseArityIf(words.size() % 2 == 1, command);
    return pairs(words.subList(2, words.size()));
  }

  static List<Field> pairs(List<Bytes> namesAndValues) {
    var fields = new ArrayList<Field>(namesAndValues.size() / 2);
    for (int i = 0; i < namesAndValues.size(); i += 2) {
      fields.add(new Field(namesAndValues.get(i), namesAndValues.get(i + 1)));
    }
    return List.copyOf(fields);
  }

  public static Command setNx(List<Bytes> words) {
    return new HashCommand.SetNx(words.get(1), words.get(2), words.get(3));
  }

  public static Command incrBy(List<Bytes> words) {
    return new IncrBy(words.get(1), words.get(2), Words.integer(words.get(3)));
  }

  public static Command incrByFloat(List<Bytes> words) {
    return new IncrByFloat(words.get(1), words.get(2), FloatText.parse(words.get(3)).orElseThrow(
        () -> new RefusedException(FloatText.isInfinite(words.get(3)) ? Errors.INFINITE : Errors.NOT_A_FLOAT)));
  }

  public static Command randomField(List<Bytes> words) {
    var draw = DrawOption.of(words, "WITHVALUES");
    return new RandomField(words.get(1), draw.draw(), draw.isDetailed());
  }

  public static Command scan(List<Bytes> words) {
    long cursor = KeyParsing.cursor(words.get(2));
    return Words.forExisting(words, ValueType.HASH, ScanOptions.NOTHING, () -> {
      var options = new ScanOptions(words, 3, "NOVALUES");
      return new HashCommand.Scan(words.get(1), cursor, options.pattern(), options.count(), options.namesOnly());
    });
  }
}
