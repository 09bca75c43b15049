package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.JsonCommand.ReplyFormat;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.json.FloatType;
import dev.torc.protocol.resp.Decimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The commands on JSON documents. As in Redis, most of them ignore words behind their last argument. */
public final class JsonParsing {
  private static final String NO_INTEGER = "Couldn't parse as integer";
  private static final String REPLY_FORMAT = "ERR wrong reply format";

  private JsonParsing() {}

  public static Bytes path(List<Bytes> words, int at) {
    return at < words.size() ? words.get(at) : JsonCommand.ROOT;
  }

  public static Command get(List<Bytes> words) {
    var paths = new ArrayList<Bytes>(1);
    var indent = Bytes.EMPTY;
    var newline = Bytes.EMPTY;
    var space = Bytes.EMPTY;
    var format = Optional.<ReplyFormat>empty();
    for (int at = 2; at < words.size(); at++) {
      var word = words.get(at);
      if (word.isWord("INDENT")) {
        indent = argument(words, ++at);
      } else if (word.isWord("NEWLINE")) {
        newline = argument(words, ++at);
      } else if (word.isWord("SPACE")) {
        space = argument(words, ++at);
      } else if (word.isWord("FORMAT")) {
        format = replyFormat(argument(words, ++at), ReplyFormat.STRINGS);
      } else if (!word.isWord("NOESCAPE")) {
        paths.add(word);
      }
    }
    return new JsonCommand.Get(words.get(1), paths.isEmpty() ? List.of(JsonCommand.ROOT) : paths,
        new JsonCommand.Spacing(indent, newline, space), format);
  }

  private static Bytes argument(List<Bytes> words, int at) {
    if (at >= words.size()) {
      throw new RefusedException(Errors.wrongArity(Words.lower(words.getFirst())));
    }
    return words.get(at);
  }

  private static Optional<ReplyFormat> replyFormat(Bytes word, ReplyFormat refused) {
    var format = Words.oneOf(word, ReplyFormat.values(), REPLY_FORMAT);
    Words.refuseIf(format == refused, REPLY_FORMAT);
    return Optional.of(format);
  }

  public static Command set(List<Bytes> words) {
    var condition = Condition.ALWAYS;
    var precision = Optional.<FloatType>empty();
    for (int at = 4; at < words.size(); at++) {
      var word = words.get(at);
      if (condition.equals(Condition.ALWAYS) && (word.isWord("NX") || word.isWord("XX"))) {
        condition = word.isWord("NX") ? Condition.NX : Condition.XX;
      } else if (word.isWord("FPHA")) {
        precision = Optional.of(Words.oneOf(argument(words, ++at), FloatType.values(), "ERR invalid FPHA type"));
      } else {
        checkInputFormat(words, at++);
      }
    }
    return new JsonCommand.Put(words.get(1), words.get(2), words.get(3), condition, precision);
  }

  private static void checkInputFormat(List<Bytes> words, int at) {
    Words.refuseIf(!words.get(at).isWord("FORMAT"), Errors.SYNTAX);
    var format = argument(words, at + 1);
    Words.refuseIf(format.isWord("BSON"), "ERR Torc does not read BSON; send the value as JSON");
    Words.refuseIf(!format.isWord("JSON") && !format.isWord("STRING"), "ERR wrong format");
  }

  public static Command setAll(List<Bytes> words) {
    Words.refuseArityIf(words.size() % 3 != 1, "json.mset");
    return new JsonCommand.PutAll(IntStream.iterate(1, at -> at < words.size(), at -> at + 3)
        .mapToObj(at -> new JsonCommand.Put(words.get(at), words.get(at + 1), words.get(at + 2), Condition.ALWAYS,
            Optional.empty()))
        .toList());
  }

  public static Command merge(List<Bytes> words) {
    for (int at = 4; at < words.size(); at += 2) {
      checkInputFormat(words, at);
    }
    return new JsonCommand.Merge(words.get(1), words.get(2), words.get(3));
  }

  public static Command clear(List<Bytes> words) {
    Words.refuseArityIf(words.size() > 3, "json.clear");
    return new JsonCommand.Clear(words.get(1), path(words, 2));
  }

  public static Command appendString(List<Bytes> words) {
    return words.size() == 3
        ? new JsonCommand.StrAppend(words.get(1), JsonCommand.ROOT, words.get(2))
        : new JsonCommand.StrAppend(words.get(1), words.get(2), words.get(3));
  }

  public static Command insert(List<Bytes> words) {
    return new JsonCommand.ArrInsert(words.get(1), words.get(2), OptionalLong.of(integer(words, 3)),
        Words.from(words, 4));
  }

  public static Command index(List<Bytes> words) {
    Words.refuseArityIf(words.size() > 6, "json.arrindex");
    return new JsonCommand.ArrIndex(words.get(1), words.get(2), words.get(3), integer(words, 4), integer(words, 5));
  }

  /** Redis takes an index that is no integer for the last one. */
  public static Command pop(List<Bytes> words) {
    boolean hasFormat = Words.isOption(words, 2, "FORMAT");
    int at = hasFormat ? 4 : 2;
    return new JsonCommand.ArrPop(words.get(1), path(words, at),
        at + 1 < words.size() ? Decimal.parse(words.get(at + 1)).orElse(-1) : -1,
        hasFormat ? replyFormat(words.get(3), ReplyFormat.STRING) : Optional.empty());
  }

  public static Command trim(List<Bytes> words) {
    return new JsonCommand.ArrTrim(words.get(1), words.get(2), integer(words, 3), integer(words, 4));
  }

  private static long integer(List<Bytes> words, int at) {
    return at < words.size() ? Words.integer(words.get(at), NO_INTEGER) : 0;
  }
}
