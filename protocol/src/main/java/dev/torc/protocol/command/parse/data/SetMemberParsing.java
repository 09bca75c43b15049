package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Words;
import java.util.List;

/** The commands on sets. */
public final class SetMemberParsing {
  private SetMemberParsing() {}

  public static Command add(List<Bytes> words) {
    return new SetCommand.Add(words.get(1),
        List.copyOf(words.subList(2, words.size())));
  }

  public static Command randomMember(List<Bytes> words) {
    Words.refuseIf(words.size() > 3, Errors.SYNTAX);
    return new SetCommand.RandomMember(words.get(1), DrawOption.of(words, "").draw());
  }

  public static Command pop(List<Bytes> words) {
    Words.refuseIf(words.size() > 3, Errors.SYNTAX);
    return new SetCommand.Pop(words.get(1), PopOptions.count(words));
  }

  public static Command scan(List<Bytes> words) {
    long cursor = KeyParsing.cursor(words.get(2));
    return Words.forExisting(words, ValueType.SET, ScanOptions.NOTHING, () -> {
      var options = new ScanOptions(words, 3, "");
      return new SetCommand.Scan(words.get(1), cursor, options.pattern(), options.count());
    });
  }

  public static Command interCard(List<Bytes> words) {
    int end = CountedKeys.end(words, 1);
    return new SetCommand.InterCard(List.copyOf(words.subList(2, end)), CountedKeys.limit(words, end));
  }
}
