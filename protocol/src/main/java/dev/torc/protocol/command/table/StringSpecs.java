package dev.torc.protocol.command.table;

import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.DataCommand.Digest;
import dev.torc.protocol.command.DataCommand.Get;
import dev.torc.protocol.command.DataCommand.MGet;
import dev.torc.protocol.command.DataCommand.StrLen;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.StrongCommand.Add;
import dev.torc.protocol.command.StrongCommand.Append;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.BitParsing;
import dev.torc.protocol.command.parse.data.BoundedAddParsing;
import dev.torc.protocol.command.parse.data.KeyParsing;
import dev.torc.protocol.command.parse.data.SetParsing;
import dev.torc.protocol.command.parse.data.StrongParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/** The table's group {@code string}. */
final class StringSpecs {
  private static final String EXPIRIES = "EX seconds | PX milliseconds | EXAT unix-time-seconds"
      + " | PXAT unix-time-milliseconds";
  private static final String CHANGE = "write denyoom fast";

  private StringSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("string");
    plain(group);
    conditional(group);
    changing(group);
    return Stream.concat(group.rows().stream(), hyperLogLogs().stream()).toList();
  }

  private static void plain(CommandGroup group) {
    group.row("GET key", 2, "readonly merges fast", KeyRange.ONE, "1.0.0", "O(1)", "Returns the string value of a key.",
        words -> new Get(words.get(1)));
    group.row(
        "SET key value [NX | XX | IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE ifdne-digest] [GET] ["
            + EXPIRIES + " | KEEPTTL]",
        -3, "write merges:without_condition denyoom key:RW+access+update+variable_flags", KeyRange.ONE, "1.0.0", "O(1)",
        "Sets the string value of a key, whatever it held before or if a condition holds.", SetParsing::set);
    group.row("SETEX key seconds value", 4, "write merges denyoom key:OW+update", KeyRange.ONE, "2.0.0", "O(1)",
        "Sets the string value and the expiry of a key, in seconds.", SetParsing::setEx);
    group.row("PSETEX key milliseconds value", 4, "write merges denyoom key:OW+update", KeyRange.ONE, "2.6.0", "O(1)",
        "Sets the string value and the expiry of a key, in milliseconds.", SetParsing::pSetEx);
    group.row("MGET key [key ...]", -2, "readonly merges fast tip:request_policy:multi_shard", KeyRange.REST, "1.0.0",
        "O(N) where N is the number of keys.", "Returns the string values of one or more keys.",
        words -> new MGet(Words.from(words, 1)));
    group.row("MSET key value [key value ...]", -3,
        "write merges denyoom key:OW+update tip:request_policy:multi_shard tip:response_policy:all_succeeded",
        KeyRange.PAIRS,
        "1.0.1",
        "O(N) where N is the number of keys.", "Sets the string values of one or more keys, each by itself.",
        KeyParsing::mSet);
    group.row("STRLEN key", 2, "readonly merges fast key:RO", KeyRange.ONE, "2.2.0", "O(1)",
        "Returns the length of a string value in bytes.", words -> new StrLen(words.get(1)));
    group.row("GETRANGE key start end", 4, "readonly merges", KeyRange.ONE, "2.4.0",
        "O(N) where N is the length of the answer.", "Returns a part of a string value.", KeyParsing::getrange);
    group.row("SUBSTR key start end", 4, "readonly merges", KeyRange.ONE, "1.0.0",
        "O(N) where N is the length of the answer.",
        "Returns a part of a string value; the old name of GETRANGE.", KeyParsing::getrange);
    group.row("LCS key1 key2 [LEN] [IDX] [MINMATCHLEN min-match-len] [WITHMATCHLEN]", -3, "readonly merges",
        KeyRange.TWO,
        "7.0.0",
        "O(N*M) where N and M are the lengths of the values.",
        "Finds the longest string that two values have in common.",
        BitParsing::lcs);
    group.row("DIGEST key", 2, "readonly merges fast", KeyRange.ONE, "8.4.0",
        "O(N) where N is the length of the value.",
        "Returns the XXH3 hash of a string value.", words -> new Digest(words.get(1)));
  }

  private static void conditional(CommandGroup group) {
    group.row("SETNX key value", 3, "write denyoom fast key:OW+insert", KeyRange.ONE, "1.0.0", "O(1)",
        "Sets the string value of a key only when the key does not exist.", SetParsing::setNx);
    group.row("MSETNX key value [key value ...]", -3,
        "write denyoom key:OW+insert tip:request_policy:multi_shard tip:response_policy:agg_min", KeyRange.PAIRS,
        "1.0.1",
        "O(N) where N is the number of keys.",
        "Sets the string values of one or more keys only when none of them exists.", StrongParsing::mSetNx);
    group.row("MSETEX numkeys key value [key value ...] [NX | XX] [" + EXPIRIES + " | KEEPTTL]", -4,
        "write denyoom movablekeys key:OW+update tip:request_policy:multi_shard tip:response_policy:all_succeeded",
        KeyRange.COUNTED_PAIRS, "8.4.0", "O(N) where N is the number of keys.",
        "Sets the string values of several keys at once, with one expiry and one condition.", SetParsing::mSetEx);
    group.row("GETSET key value", 3, "write denyoom fast", KeyRange.ONE, "1.0.0", "O(1)",
        "Sets the string value of a key and returns the one before.", SetParsing::getset);
    group.row("GETEX key [" + EXPIRIES + " | PERSIST]", -2, "write fast", KeyRange.ONE, "6.2.0", "O(1)",
        "Returns the string value of a key after setting its expiry.", SetParsing::getex);
    group.row("GETDEL key", 2, "write fast key:RW+access+delete", KeyRange.ONE, "6.2.0", "O(1)",
        "Returns the string value of a key after deleting the key.", StrongParsing::getdel);
    group.row("DELEX key [IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE ifdne-digest]", -2,
        "write fast key:RM+delete", KeyRange.ONE, "8.4.0",
        "O(1) for IFEQ and IFNE, O(N) for digests, N the length of the value.",
        "Deletes a key if its value, or the digest of it, is the given one, or is not.", StrongParsing::delEx);
    group.row("DELIFEQ key value", 3, "write fast key:RM+delete", KeyRange.ONE, "9.0.0", "O(1)",
        "Deletes a key if its value is the given one; Valkey's.", StrongParsing::delIfEq);
  }

  private static void changing(CommandGroup group) {
    group.row("INCR key", 2, CHANGE, KeyRange.ONE, "1.0.0", "O(1)", "Adds one to the integer value of a key.",
        words -> new Add(words.get(1), 1));
    group.row("DECR key", 2, CHANGE, KeyRange.ONE, "1.0.0", "O(1)", "Takes one from the integer value of a key.",
        words -> new Add(words.get(1), -1));
    group.row("INCRBY key increment", 3, CHANGE, KeyRange.ONE, "1.0.0", "O(1)",
        "Adds a number to the integer value of a key.", StrongParsing::incrBy);
    group.row("DECRBY key decrement", 3, CHANGE, KeyRange.ONE, "1.0.0", "O(1)",
        "Takes a number from the integer value of a key.", StrongParsing::decrBy);
    group.row("INCRBYFLOAT key double", 3, CHANGE, KeyRange.ONE, "2.6.0", "O(1)",
        "Adds a number to the decimal value of a key.", StrongParsing::incrByFloat);
    group.row("INCREX key [BYFLOAT increment=double | BYINT increment] [LBOUND lowerbound] [UBOUND upperbound] "
        + "[SATURATE] [EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds | PERSIST] "
        + "[ENX]", -2, CHANGE, KeyRange.ONE, "8.8.0", "O(1)",
        "Adds a number to the value of a key within bounds, and sets its expiry.", BoundedAddParsing::parse);
    group.row("APPEND key value", 3, CHANGE + " key:RW+insert", KeyRange.ONE, "2.0.0",
        "O(N) where N is the number of written bytes.",
        "Appends a string to the value of a key.", words -> new Append(words.get(1), words.get(2)));
    group.row("SETRANGE key offset value", 4, "write denyoom key:RW+update", KeyRange.ONE, "2.2.0",
        "O(N) where N is the number of written bytes.", "Overwrites a part of a string value.",
        StrongParsing::setRange);
  }

  /** A HyperLogLog is a string. */
  private static List<CommandSpec> hyperLogLogs() {
    var group = new CommandGroup("hyperloglog");
    group.row("PFADD key [element [element ...]]", -2, "write denyoom fast key:RW+insert", KeyRange.ONE, "2.8.9",
        "O(1) for each element.", "Adds elements to a HyperLogLog. Creates the key if it doesn't exist.",
        words -> new StrongCommand.PfAdd(words.get(1), Words.from(words, 2)));
    group.row("PFCOUNT key [key ...]", -2, "readonly merges key:RW+access", KeyRange.REST, "2.8.9",
        "O(1) for each key.",
        "Estimates the number of distinct elements in HyperLogLogs.",
        words -> new DataCommand.PfCount(Words.from(words, 1)));
    group.row("PFMERGE destkey [sourcekey=key [sourcekey=key ...]]", -2,
        "write denyoom key:RW+access+insert key:RO+access", KeyRange.REST, "2.8.9", "O(1) for each key.",
        "Adds the elements of HyperLogLogs to another one.", words -> new StrongCommand.PfMerge(Words.from(words, 1)));
    return group.rows();
  }
}
