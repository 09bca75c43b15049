package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.error.StreamErrors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The commands on the consumer groups of streams. */
public final class GroupParsing {
  private static final long USUAL_CLAIMED = 100;
  private static final long MOST_CLAIMED = Long.MAX_VALUE / StreamId.BYTES;
  private static final String COUNT = "ERR COUNT must be > 0";

  private GroupParsing() {}

  /** @param absent the reply if the key or the group does not exist */
  static Command byGroup(Bytes key, Bytes group, RefusedException refused, RespValue absent) {
    return new StreamCommand.ByGroup(key, group, absent, absent, RespValue.error(refused.getMessage()));
  }

  // ---- XGROUP

  private record GroupOptions(long entriesRead, boolean creates) {
    static GroupOptions of(List<Bytes> words, boolean mayCreate) {
      long entriesRead = StreamCommand.UNKNOWN;
      boolean creates = false;
      for (int at = 5; at < words.size(); at++) {
        if (mayCreate && words.get(at).isWord("MKSTREAM")) {
          creates = true;
        } else {
          Words.refuseIf(!Words.isOption(words, at, "ENTRIESREAD"), StreamErrors.subcommandSyntax(words));
          entriesRead = Words.integer(words.get(++at));
          Words.refuseIf(entriesRead < StreamCommand.UNKNOWN, "ERR value for ENTRIESREAD must be positive or -1");
        }
      }
      return new GroupOptions(entriesRead, creates);
    }
  }

  public static Command create(List<Bytes> words) {
    var options = GroupOptions.of(words, true);
    try {
      Words.refuseIf(words.size() > 8, StreamErrors.subcommandSyntax(words));
      var lastId = Optional.of(words.get(4)).filter(word -> !word.isWord("$")).map(StreamParsing::id);
      return new StreamCommand.CreateGroup(words.get(2), words.get(3), lastId, options.entriesRead, options.creates);
    } catch (RefusedException refused) {
      return StreamParsing.byType(words.get(2), refused,
          options.creates ? refused.getMessage() : StreamErrors.KEY_REQUIRED);
    }
  }

  public static Command setId(List<Bytes> words) {
    var options = GroupOptions.of(words, false);
    try {
      Words.refuseIf(words.size() > 7, StreamErrors.subcommandSyntax(words));
      var lastId = Optional.of(words.get(4)).filter(word -> !word.isWord("$"))
          .map(word -> StreamParsing.bound(word, 0));
      return new StreamCommand.SetGroupId(words.get(2), words.get(3), lastId, options.entriesRead);
    } catch (RefusedException refused) {
      return new StreamCommand.ByGroup(words.get(2), words.get(3), RespValue.error(StreamErrors.KEY_REQUIRED),
          RespValue.error(StreamErrors.noGroup(words.get(2), words.get(3))), RespValue.error(refused.getMessage()));
    }
  }

  // ---- pending entries

  public static Command acknowledge(List<Bytes> words) {
    try {
      return new StreamCommand.Ack(words.get(1), words.get(2), StreamParsing.ids(words, 3));
    } catch (RefusedException refused) {
      return byGroup(words.get(1), words.get(2), refused, RespValue.ZERO);
    }
  }

  /** Redis looks the group up before it parses the rest. */
  public static Command release(List<Bytes> words) {
    try {
      return released(words);
    } catch (RefusedException refused) {
      return byGroup(words.get(1), words.get(2), refused,
          RespValue.error(StreamErrors.noKeyOrGroup(words.get(1), words.get(2))));
    }
  }

  private static Command released(List<Bytes> words) {
    var mode = Words.oneOf(words.get(3), StreamCommand.Release.Mode.values(),
        "ERR mode must be SILENT, FAIL, or FATAL");
    List<Bytes> ids = List.of();
    var deliveries = OptionalLong.empty();
    boolean forces = false;
    for (int at = 4; at < words.size(); at++) {
      if (Words.isOption(words, at, "IDS")) {
        long count = Words.atLeast(words.get(++at), 1, "ERR numids must be a positive integer");
        Words.refuseIf(count >= words.size() - at, "ERR number of IDs doesn't match numids");
        ids = words.subList(at + 1, at + 1 + (int) count);
        at += ids.size();
      } else if (Words.isOption(words, at, "RETRYCOUNT")) {
        deliveries = OptionalLong.of(Words.integer(words.get(++at)));
        Words.refuseIf(deliveries.getAsLong() < 0, "ERR Invalid RETRYCOUNT value, must be >= 0");
      } else if (words.get(at).isWord("FORCE")) {
        forces = true;
      } else {
        throw new RefusedException("ERR Unrecognized XNACK option '" + words.get(at) + "'");
      }
    }
    Words.refuseIf(ids.isEmpty(), "ERR syntax error, expected IDS keyword");
    return new StreamCommand.Release(words.get(1), words.get(2), mode, StreamParsing.ids(ids, 0), deliveries, forces);
  }

  public static Command pending(List<Bytes> words) {
    if (words.size() == 3) {
      return new StreamCommand.PendingSummary(words.get(1), words.get(2));
    }
    Words.refuseIf(words.size() < 6 || words.size() > 9, Errors.SYNTAX);
    boolean hasIdle = words.get(3).isWord("IDLE");
    long leastIdleMillis = hasIdle ? Words.integer(words.get(4)) : 0;
    int at = hasIdle ? 5 : 3;
    Words.refuseIf(at + 2 >= words.size(), Errors.SYNTAX);
    long count = Math.max(0, Words.integer(words.get(at + 2)));
    return new StreamCommand.PendingRange(words.get(1), words.get(2), StreamParsing.first(words.get(at)),
        StreamParsing.last(words.get(at + 1)), count, leastIdleMillis, words.stream().skip(at + 3L).findFirst());
  }

  public static Command claim(List<Bytes> words) {
    try {
      return claimed(words);
    } catch (RefusedException refused) {
      return byGroup(words.get(1), words.get(2), refused,
          RespValue.error(StreamErrors.noKeyOrGroup(words.get(1), words.get(2))));
    }
  }

  /** The options begin at the first word that is no id. */
  private static Command claimed(List<Bytes> words) {
    long leastIdleMillis = Words.integer(words.get(4), "ERR Invalid min-idle-time argument for XCLAIM");
    var ids = words.stream().skip(5).map(word -> StreamParsing.findId(word, 0)).takeWhile(Optional::isPresent)
        .map(Optional::get).toList();
    long deliveredMillis = 0;
    boolean isRelative = true;
    long deliveries = -1;
    boolean forces = false;
    boolean onlyIds = false;
    var lastId = StreamId.ZERO;
    for (int at = 5 + ids.size(); at < words.size(); at++) {
      if (words.get(at).isWord("FORCE")) {
        forces = true;
      } else if (words.get(at).isWord("JUSTID")) {
        onlyIds = true;
      } else if (Words.isOption(words, at, "IDLE") || Words.isOption(words, at, "TIME")) {
        isRelative = words.get(at).isWord("IDLE");
        deliveredMillis = option(words.get(++at), isRelative ? "IDLE" : "TIME");
      } else if (Words.isOption(words, at, "RETRYCOUNT")) {
        deliveries = option(words.get(++at), "RETRYCOUNT");
      } else if (Words.isOption(words, at, "LASTID")) {
        lastId = StreamParsing.id(words.get(++at));
      } else {
        throw new RefusedException("ERR Unrecognized XCLAIM option '" + words.get(at) + "'");
      }
    }
    return new StreamCommand.Claim(words.get(1), words.get(2),
        new StreamCommand.Claimant(words.get(3), leastIdleMillis, onlyIds), ids, deliveredMillis, isRelative,
        deliveries,
        forces, lastId);
  }

  private static long option(Bytes word, String name) {
    return Words.integer(word, "ERR Invalid " + name + " option argument for XCLAIM");
  }

  public static Command autoClaim(List<Bytes> words) {
    long leastIdleMillis = Words.integer(words.get(4), "ERR Invalid min-idle-time argument for XAUTOCLAIM");
    var first = StreamParsing.first(words.get(5));
    long count = USUAL_CLAIMED;
    boolean onlyIds = false;
    for (int at = 6; at < words.size(); at++) {
      if (Words.isOption(words, at, "COUNT")) {
        count = Words.integer(words.get(++at), COUNT);
        Words.refuseIf(count < 1 || count > MOST_CLAIMED, COUNT);
      } else {
        Words.refuseIf(!words.get(at).isWord("JUSTID"), Errors.SYNTAX);
        onlyIds = true;
      }
    }
    return new StreamCommand.AutoClaim(words.get(1), words.get(2),
        new StreamCommand.Claimant(words.get(3), leastIdleMillis, onlyIds), first, count);
  }
}
