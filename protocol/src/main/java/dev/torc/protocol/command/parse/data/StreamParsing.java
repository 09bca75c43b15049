package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ProducerLimits;
import dev.torc.protocol.collection.References;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.error.StreamErrors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The commands on the entries of streams, and the forms of an id. */
public final class StreamParsing {
  private static final int LONGEST_ID = 127;
  private static final String SYNTAX = "ERR syntax error, ";
  private static final String NO_IDS = "ERR Number of IDs must be a positive integer";

  private StreamParsing() {}

  // ---- ids

  /** {@code millis-sequence}, or only the time. */
  static StreamId id(Bytes word) {
    return id(word, 0);
  }

  private static StreamId id(Bytes word, long missingSequence) {
    return findId(word, missingSequence).orElseThrow(() -> new RefusedException(StreamErrors.INVALID_ID));
  }

  static Optional<StreamId> findId(Bytes word, long missingSequence) {
    if (word.size() > LONGEST_ID) {
      return Optional.empty();
    }
    var text = new String(word.array(), StandardCharsets.ISO_8859_1);
    int dash = text.indexOf('-');
    try {
      return Optional.of(dash < 0
          ? new StreamId(Long.parseUnsignedLong(text), missingSequence)
          : new StreamId(Long.parseUnsignedLong(text, 0, dash, 10), Long.parseUnsignedLong(text.substring(dash + 1))));
    } catch (NumberFormatException noId) {
      return Optional.empty();
    }
  }

  static List<StreamId> ids(List<Bytes> words, int from) {
    return words.subList(from, words.size()).stream().map(StreamParsing::id).toList();
  }

  /** An id, or {@code -} for the least one, or {@code +} for the greatest one. */
  static StreamId bound(Bytes word, long missingSequence) {
    return word.isWord("-") ? StreamId.ZERO : word.isWord("+") ? StreamId.LAST : id(word, missingSequence);
  }

  /** The first id of a range. A parenthesis excludes the one that is named. */
  static StreamId first(Bytes word) {
    return isExcluded(word)
        ? id(word.slice(1, word.size()), 0).next()
            .orElseThrow(() -> new RefusedException("ERR invalid start ID for the interval"))
        : bound(word, 0);
  }

  static StreamId last(Bytes word) {
    return isExcluded(word)
        ? id(word.slice(1, word.size()), -1).previous()
            .orElseThrow(() -> new RefusedException("ERR invalid end ID for the interval"))
        : bound(word, -1);
  }

  private static boolean isExcluded(Bytes word) {
    return word.size() > 1 && word.at(0) == '(';
  }

  // ---- XADD and XTRIM

  /** The options behind the key. They end at the first other word. */
  private static final class TrimOptions {
    private long maxLength = Long.MAX_VALUE;
    private StreamId minId = StreamId.ZERO;
    private OptionalLong limit = OptionalLong.empty();
    private Optional<References> references = Optional.empty();
    private Optional<StreamCommand.Producer> producer = Optional.empty();
    private boolean hasRule;
    private boolean isApproximate;
    private boolean creates = true;
    private int at = 2;

    private TrimOptions(List<Bytes> words, boolean adds) {
      for (; at < words.size(); at++) {
        if (Words.isOption(words, at, "MAXLEN") || Words.isOption(words, at, "MINID")) {
          readRule(words);
        } else if (Words.isOption(words, at, "LIMIT")) {
          limit = OptionalLong.of(notNegative(words.get(++at), "ERR The LIMIT argument must be >= 0."));
        } else if (adds && words.get(at).isWord("NOMKSTREAM")) {
          creates = false;
        } else if (adds && (Words.isOption(words, at, "IDMPAUTO")
            || (Words.isOption(words, at, "IDMP") && at + 2 < words.size()))) {
          readProducer(words);
        } else if (references.isEmpty() && References.of(words.get(at)).isPresent()) {
          references = References.of(words.get(at));
        } else {
          break;
        }
      }
    }

    private void readProducer(List<Bytes> words) {
      Words.refuseIf(producer.isPresent(), SYNTAX + "IDMP/IDMPAUTO specified multiple times");
      boolean isNamed = words.get(at).isWord("IDMP");
      var name = words.get(++at);
      Words.refuseIf(name.size() == 0, SYNTAX + (isNamed ? "IDMP" : "IDMPAUTO") + " requires a non-empty producer ID");
      var message = isNamed ? Optional.of(words.get(++at)) : Optional.<Bytes>empty();
      Words.refuseIf(isNamed && message.get().size() == 0, SYNTAX + "IDMP requires a non-empty idempotent ID");
      producer = Optional.of(new StreamCommand.Producer(name, message));
    }

    private void readRule(List<Bytes> words) {
      Words.refuseIf(hasRule, SYNTAX + "MAXLEN and MINID options at the same time are not compatible");
      hasRule = true;
      boolean isByLength = words.get(at++).isWord("MAXLEN");
      isApproximate = Words.isOption(words, at, "~");
      at += isApproximate || Words.isOption(words, at, "=") ? 1 : 0;
      if (isByLength) {
        maxLength = notNegative(words.get(at), "ERR The MAXLEN argument must be >= 0.");
      } else {
        minId = id(words.get(at));
      }
    }

    private Trimming trimming(boolean needsRule) {
      Words.refuseIf(!hasRule && limit.orElse(0) > 0,
          SYNTAX + "LIMIT cannot be used without specifying a trimming strategy");
      Words.refuseIf(!hasRule && needsRule, SYNTAX + "XTRIM must be called with a trimming strategy");
      Words.refuseIf(limit.isPresent() && !isApproximate, SYNTAX + "LIMIT cannot be used without the special ~ option");
      long most = limit.orElse(isApproximate ? Trimming.USUAL_LIMIT : 0);
      return new Trimming(maxLength, minId, isApproximate, most == 0 ? Long.MAX_VALUE : most, references);
    }
  }

  public static Command add(List<Bytes> words) {
    var options = new TrimOptions(words, true);
    var millis = OptionalLong.empty();
    var sequence = OptionalLong.empty();
    if (options.at < words.size() && !words.get(options.at).isWord("*")) {
      var word = words.get(options.at);
      boolean isOpen = word.size() > 2 && word.at(word.size() - 2) == '-' && word.at(word.size() - 1) == '*';
      var id = id(isOpen ? Bytes.of(word.slice(0, word.size() - 1).text() + "0") : word);
      millis = OptionalLong.of(id.millis());
      sequence = isOpen ? sequence : OptionalLong.of(id.sequence());
    }
    Words.refuseIf(options.producer.isPresent() && millis.isPresent(),
        SYNTAX + "IDMP/IDMPAUTO can be used only with auto-generated IDs");
    var trimming = options.trimming(false);
    int fields = words.size() - options.at - 1;
    Words.refuseArityIf(fields < 2 || fields % 2 == 1, "xadd");
    Words.refuseIf(millis.orElse(1) == 0 && sequence.orElse(1) == 0, StreamErrors.ZERO_ID);
    return new StreamCommand.Add(words.get(1), millis, sequence, Words.from(words, options.at + 1), trimming,
        options.creates, options.producer);
  }

  public static Command trim(List<Bytes> words) {
    var options = new TrimOptions(words, false);
    Words.refuseIf(options.at < words.size(), Errors.SYNTAX);
    return new StreamCommand.Trim(words.get(1), options.trimming(true));
  }

  // ---- idempotent producers

  /** Redis looks the key up before it parses the options. */
  public static Command configure(List<Bytes> words) {
    var seconds = OptionalLong.empty();
    var messages = OptionalLong.empty();
    try {
      for (int at = 2; at < words.size(); at += 2) {
        if (Words.isOption(words, at, "IDMP-DURATION")) {
          seconds = setting(seconds, words.get(at + 1), "IDMP-DURATION", ProducerLimits.MAX_SECONDS, "seconds");
        } else {
          Words.refuseIf(!Words.isOption(words, at, "IDMP-MAXSIZE"), Errors.SYNTAX);
          messages = setting(messages, words.get(at + 1), "IDMP-MAXSIZE", ProducerLimits.MAX_MESSAGES, "entries");
        }
      }
      Words.refuseIf(words.size() == 2, "ERR At least one parameter must be specified");
      return new StreamCommand.Configure(words.get(1), seconds, messages);
    } catch (RefusedException refused) {
      return byType(words.get(1), refused, Errors.NO_SUCH_KEY);
    }
  }

  private static OptionalLong setting(OptionalLong earlier, Bytes word, String name, long max, String unit) {
    Words.refuseIf(earlier.isPresent(), "ERR " + name + " specified multiple times");
    long number = Words.integer(word);
    Words.refuseIf(number < 1 || number > max, "ERR " + name + " must be between 1 and " + max + " " + unit);
    return OptionalLong.of(number);
  }

  public static Command remember(List<Bytes> words) {
    Words.refuseIf(words.get(2).size() == 0, "ERR producer ID must be non-empty");
    Words.refuseIf(words.get(3).size() == 0, "ERR idempotent ID must be non-empty");
    return new StreamCommand.Remember(words.get(1), words.get(2), words.get(3), id(words.get(4)));
  }

  // ---- other commands

  public static Command delete(List<Bytes> words) {
    return Words.forExisting(words, ValueType.STREAM, RespValue.ZERO,
        () -> new StreamCommand.Del(words.get(1), ids(words, 2)));
  }

  /** XDELEX and XACKDEL. Redis checks the type first, then the options, the key and the group, and then the ids. */
  public static Command deleteEach(List<Bytes> words, Optional<Bytes> group) {
    var references = Optional.<References>empty();
    List<Bytes> ids = List.of();
    try {
      for (int at = group.isPresent() ? 3 : 2; at < words.size(); at++) {
        if (Words.isOption(words, at, "IDS")) {
          long count = Words.atLeast(words.get(++at), 1, NO_IDS);
          Words.refuseIf(count >= words.size() - at, "ERR The `numids` parameter must match the number of arguments");
          ids = words.subList(at + 1, at + 1 + (int) count);
          at += ids.size();
        } else {
          Words.refuseIf(references.isPresent(), Errors.SYNTAX);
          references = Optional.of(References.of(words.get(at)).orElseThrow(Words::syntax));
        }
      }
    } catch (RefusedException refused) {
      return byType(words.get(1), refused, refused.getMessage());
    }
    try {
      return new StreamCommand.DelEach(words.get(1), group, references.orElse(References.KEEPREF), ids(ids, 0));
    } catch (RefusedException refused) {
      var absent = RespValue.array(Collections.nCopies(ids.size(), StreamCommand.DelEach.NOT_FOUND));
      return group.isPresent()
          ? GroupParsing.byGroup(words.get(1), group.get(), refused, absent)
          : byType(words.get(1), refused, absent);
    }
  }

  public static Command setId(List<Bytes> words) {
    var lastId = id(words.get(2));
    var added = OptionalLong.empty();
    var maxDeletedId = StreamId.ZERO;
    for (int at = 3; at < words.size(); at += 2) {
      if (Words.isOption(words, at, "ENTRIESADDED")) {
        added = OptionalLong.of(notNegative(words.get(at + 1), "ERR entries_added must be positive"));
      } else if (Words.isOption(words, at, "MAXDELETEDID")) {
        maxDeletedId = id(words.get(at + 1));
        Words.refuseIf(maxDeletedId.isAfter(lastId), StreamErrors.BELOW_DELETED);
      } else {
        throw Words.syntax();
      }
    }
    return new StreamCommand.SetId(words.get(1), lastId, added, maxDeletedId);
  }

  public static Parsing range(boolean isReversed) {
    return words -> {
      var first = first(words.get(isReversed ? 3 : 2));
      var last = last(words.get(isReversed ? 2 : 3));
      long count = StreamCommand.ALL;
      for (int at = 4; at < words.size(); at += 2) {
        Words.refuseIf(!Words.isOption(words, at, "COUNT"), Errors.SYNTAX);
        count = Math.max(0, Words.integer(words.get(at + 1)));
      }
      return new StreamCommand.Range(words.get(1), first, last, isReversed, count);
    };
  }

  /** XINFO STREAM. */
  public static Command info(List<Bytes> words) {
    try {
      boolean hasCount = words.size() == 6 && words.get(4).isWord("COUNT");
      Words.refuseIf(words.size() > 3 && !(words.get(3).isWord("FULL") && (words.size() == 4 || hasCount)),
          StreamErrors.subcommandSyntax(words));
      long count = hasCount ? Words.integer(words.get(5)) : -1;
      return new StreamCommand.StreamInfo(words.get(2), words.size() == 3
          ? OptionalLong.empty()
          : OptionalLong.of(count < 0 ? 10 : count == 0 ? StreamCommand.ALL : count));
    } catch (RefusedException refused) {
      return byType(words.get(2), refused, Errors.NO_SUCH_KEY);
    }
  }

  /** @param absent the error if the key does not exist */
  static Command byType(Bytes key, RefusedException refused, String absent) {
    return byType(key, refused, RespValue.error(absent));
  }

  private static Command byType(Bytes key, RefusedException refused, RespValue absent) {
    return new CollectionCommand.ByType(List.of(key), List.of(ValueType.STREAM), RespValue.error(refused.getMessage()),
        absent);
  }

  // ---- XREAD and XREADGROUP

  public static Parsing read(boolean isOfGroup) {
    return words -> {
      var waitMillis = OptionalLong.empty();
      var claimIdleMillis = OptionalLong.empty();
      long count = 0;
      int groupAt = 0;
      boolean acknowledges = false;
      int at = 1;
      for (; !Words.isOption(words, at, "STREAMS"); at++) {
        if (Words.isOption(words, at, "BLOCK")) {
          waitMillis = OptionalLong.of(waitMillis(words.get(++at)));
        } else if (Words.isOption(words, at, "COUNT")) {
          count = Words.integer(words.get(++at));
        } else if (Words.isOption(words, at, "CLAIM")) {
          claimIdleMillis = claimIdleMillis(words.get(++at), isOfGroup);
        } else if (Words.isOption(words, at, "GROUP") && at + 2 < words.size()) {
          Words.refuseIf(!isOfGroup, "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
          groupAt = at + 1;
          at += 2;
        } else {
          Words.refuseIf(at == words.size() || !words.get(at).isWord("NOACK"), Errors.SYNTAX);
          Words.refuseIf(!isOfGroup, "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
          acknowledges = true;
        }
      }
      Words.refuseIf((words.size() - at) % 2 == 0,
          isOfGroup
              ? "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."
              : "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified.");
      Words.refuseIf(isOfGroup && groupAt == 0, "ERR Missing GROUP option for XREADGROUP");
      var reader = isOfGroup
          ? Optional
              .of(new StreamCommand.Reader(words.get(groupAt), words.get(groupAt + 1), acknowledges, claimIdleMillis))
          : Optional.<StreamCommand.Reader>empty();
      return read(Words.from(words, at + 1), count < 1 ? StreamCommand.ALL : count, reader, waitMillis);
    };
  }

  private static OptionalLong claimIdleMillis(Bytes word, boolean isOfGroup) {
    Words.refuseIf(!isOfGroup, "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
    long millis = Words.integer(word, "ERR min-idle-time is not an integer or out of range");
    Words.refuseIf(millis < 0, "ERR min-idle-time must be a positive integer");
    return OptionalLong.of(millis);
  }

  /** @param streams the keys, and then an id for each */
  private static Command read(List<Bytes> streams, long count, Optional<StreamCommand.Reader> reader,
      OptionalLong waitMillis) {
    var keys = streams.subList(0, streams.size() / 2);
    var starts = new ArrayList<StreamCommand.Start>(keys.size());
    for (var key : keys) {
      try {
        starts.add(start(streams.get(keys.size() + starts.size()), reader.isPresent()));
      } catch (RefusedException refused) {
        return reader.map(it -> GroupParsing.byGroup(key, it.group(), refused,
            RespValue.error(StreamErrors.noGroupToRead(key, it.group()))))
            .orElseGet(() -> byType(key, refused, refused.getMessage()));
      }
    }
    return new StreamCommand.Read(keys, starts, count, reader, waitMillis);
  }

  private static StreamCommand.Start start(Bytes word, boolean isOfGroup) {
    if (isOfGroup && (word.isWord("$") || word.isWord("+"))) {
      throw new RefusedException("ERR The " + word.text() + " ID is meaningless in the context of XREADGROUP: you want "
          + "to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The "
          + word.text() + " ID would just return an empty result set.");
    }
    Words.refuseIf(!isOfGroup && word.isWord(">"),
        "ERR The > ID can be specified only when calling XREADGROUP using the "
            + "GROUP <group> <consumer> option.");
    if (word.isWord("+")) {
      return new StreamCommand.Start.AtLastEntry();
    }
    return word.isWord("$") || word.isWord(">") || isOfGroup && id(word).equals(StreamId.LAST)
        ? new StreamCommand.Start.AtNew()
        : new StreamCommand.Start.After(id(word));
  }

  private static long waitMillis(Bytes word) {
    long millis = KeyParsing.timeout(word);
    Words.refuseIf(millis > ExpiryOption.LONGEST_MILLIS, Errors.TIMEOUT_RANGE);
    return millis;
  }

  private static long notNegative(Bytes word, String error) {
    long number = Words.integer(word);
    Words.refuseIf(number < 0, error);
    return number;
  }
}
