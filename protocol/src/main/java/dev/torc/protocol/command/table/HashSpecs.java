package dev.torc.protocol.command.table;

import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.FieldExpiryParsing;
import dev.torc.protocol.command.parse.data.HashParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code hash}. */
final class HashSpecs {
  private HashSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("hash");
    reads(group);
    wholeReads(group);
    writes(group);
    expiries(group);
    times(group);
    combined(group);
    return group.rows();
  }

  private static void reads(CommandGroup group) {
    group.row("HGET key field", 3, "readonly merges fast", KeyRange.ONE, "2.0.0", "O(1)",
        "Returns the value of a field in a hash.", words -> new HashCommand.Get(words.get(1), words.get(2)));
    group.row("HMGET key field [field ...]", -3, "readonly merges fast", KeyRange.ONE, "2.0.0",
        "O(N) where N is the number of fields being requested.", "Returns the values of all fields in a hash.",
        words -> new HashCommand.MGet(words.get(1), Words.from(words, 2)));
    group.row("HEXISTS key field", 3, "readonly merges fast key:RO", KeyRange.ONE, "2.0.0", "O(1)",
        "Determines whether a field exists in a hash.", words -> new HashCommand.Exists(words.get(1), words.get(2)));
    group.row("HSTRLEN key field", 3, "readonly merges fast key:RO", KeyRange.ONE, "3.2.0", "O(1)",
        "Returns the length of the value of a field.", words -> new HashCommand.StrLen(words.get(1), words.get(2)));
    group.row("HLEN key", 2, "readonly merges fast key:RO", KeyRange.ONE, "2.0.0",
        "O(N) where N is the number of fields.", "Returns the number of fields in a hash.",
        words -> new HashCommand.Len(words.get(1)));
  }

  private static void wholeReads(CommandGroup group) {
    group.row("HGETALL key", 2, "readonly merges tip:nondeterministic_output_order", KeyRange.ONE, "2.0.0",
        "O(N) where N is the size of the hash.", "Returns all fields and values in a hash.",
        words -> new HashCommand.GetAll(words.get(1)));
    group.row("HKEYS key", 2, "readonly merges tip:nondeterministic_output_order", KeyRange.ONE, "2.0.0",
        "O(N) where N is the size of the hash.", "Returns all fields in a hash.",
        words -> new HashCommand.Names(words.get(1)));
    group.row("HVALS key", 2, "readonly merges tip:nondeterministic_output_order", KeyRange.ONE, "2.0.0",
        "O(N) where N is the size of the hash.", "Returns all values in a hash.",
        words -> new HashCommand.Values(words.get(1)));
    group.row("HRANDFIELD key [count [WITHVALUES]]", -2, "readonly merges tip:nondeterministic_output", KeyRange.ONE,
        "6.2.0", "O(N) where N is the number of fields returned", "Returns one or more random fields from a hash.",
        HashParsing::randomField);
    group.row("HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]", -3,
        "readonly merges tip:nondeterministic_output", KeyRange.ONE, "2.8.0",
        "O(1) for every call. O(N) for a complete iteration, including enough command calls for the "
            + "cursor to return back to 0. N is the number of elements inside the collection.",
        "Iterates over fields and values of a hash.", HashParsing::scan);
  }

  private static void writes(CommandGroup group) {
    group.row("HSET key field value [field value ...]", -4, "write merges denyoom fast key:RW+update", KeyRange.ONE,
        "2.0.0", "O(1) for each field/value pair added, so O(N) to add N field/value pairs when the command is "
            + "called with multiple field/value pairs.",
        "Creates or modifies the value of a field in a hash.",
        HashParsing::set);
    group.row("HMSET key field value [field value ...]", -4, "write merges denyoom fast key:RW+update", KeyRange.ONE,
        "2.0.0", "O(N) where N is the number of fields being set.", "Sets the values of multiple fields.",
        HashParsing::mSet);
    group.row("HSETNX key field value", 4, "write denyoom fast key:RW+insert", KeyRange.ONE, "2.0.0", "O(1)",
        "Sets the value of a field in a hash only when the field doesn't exist.",
        HashParsing::setNx);
    group.row("HDEL key field [field ...]", -3, "write merges fast key:RW+delete", KeyRange.ONE, "2.0.0",
        "O(N) where N is the number of fields to be removed.",
        "Deletes one or more fields and their values from a hash. Deletes the hash if no fields remain.",
        words -> new HashCommand.Del(words.get(1), Words.from(words, 2)));
    group.row("HINCRBY key field increment", 4, "write denyoom fast", KeyRange.ONE, "2.0.0", "O(1)",
        "Increments the integer value of a field in a hash by a number. Uses 0 as initial value if the "
            + "field doesn't exist.",
        HashParsing::incrBy);
    group.row("HINCRBYFLOAT key field increment=double", 4, "write denyoom fast", KeyRange.ONE, "2.6.0", "O(1)",
        "Increments the floating point value of a field by a number. Uses 0 as initial value if the "
            + "field doesn't exist.",
        HashParsing::incrByFloat);
  }

  private static void expiries(CommandGroup group) {
    group.row("HEXPIRE key seconds [NX | XX | GT | LT] FIELDS numfields field [field ...]", -6,
        "write fast key:RW+update", KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Set expiry for hash field using relative time to expire (seconds).", FieldExpiryParsing.expire("EX"));
    group.row("HPEXPIRE key milliseconds [NX | XX | GT | LT] FIELDS numfields field [field ...]", -6,
        "write fast key:RW+update", KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Set expiry for hash field using relative time to expire (milliseconds).", FieldExpiryParsing.expire("PX"));
    group.row("HEXPIREAT key unix-time-seconds [NX | XX | GT | LT] FIELDS numfields field [field ...]", -6,
        "write fast key:RW+update", KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Set expiry for hash field using an absolute Unix timestamp (seconds).", FieldExpiryParsing.expire("EXAT"));
    group.row("HPEXPIREAT key unix-time-milliseconds [NX | XX | GT | LT] FIELDS numfields field [field ...]", -6,
        "write fast key:RW+update", KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Set expiry for hash field using an absolute Unix timestamp (milliseconds).",
        FieldExpiryParsing.expire("PXAT"));
    group.row("HPERSIST key FIELDS numfields field [field ...]", -5, "write fast key:RW+update", KeyRange.ONE,
        "7.4.0", "O(N) where N is the number of specified fields",
        "Removes the expiration time for each specified field.", FieldExpiryParsing::persist);
  }

  private static void times(CommandGroup group) {
    group.row("HTTL key FIELDS numfields field [field ...]", -5, "readonly merges fast tip:nondeterministic_output",
        KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Returns the TTL in seconds of a hash field.", FieldExpiryParsing.ttl(TtlForm.SECONDS_LEFT));
    group.row("HPTTL key FIELDS numfields field [field ...]", -5, "readonly merges fast tip:nondeterministic_output",
        KeyRange.ONE, "7.4.0", "O(N) where N is the number of specified fields",
        "Returns the TTL in milliseconds of a hash field.", FieldExpiryParsing.ttl(TtlForm.MILLIS_LEFT));
    group.row("HEXPIRETIME key FIELDS numfields field [field ...]", -5, "readonly merges fast", KeyRange.ONE, "7.4.0",
        "O(N) where N is the number of specified fields",
        "Returns the expiration time of a hash field as a Unix timestamp, in seconds.",
        FieldExpiryParsing.ttl(TtlForm.UNIX_SECONDS));
    group.row("HPEXPIRETIME key FIELDS numfields field [field ...]", -5, "readonly merges fast", KeyRange.ONE, "7.4.0",
        "O(N) where N is the number of specified fields",
        "Returns the expiration time of a hash field as a Unix timestamp, in msec.",
        FieldExpiryParsing.ttl(TtlForm.UNIX_MILLIS));
  }

  private static void combined(CommandGroup group) {
    group.row("HGETEX key [EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds "
        + "| PERSIST] FIELDS numfields field [field ...]", -5, "write fast", KeyRange.ONE, "8.0.0",
        "O(N) where N is the number of specified fields",
        "Get the value of one or more fields of a given hash key, and optionally set their expiration.",
        FieldExpiryParsing::readAndExpire);
    group.row("HSETEX key [FNX | FXX] [EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT "
        + "unix-time-milliseconds | KEEPTTL] FIELDS numfields field value [field value ...]", -6,
        "write denyoom fast key:RW+update", KeyRange.ONE, "8.0.0", "O(N) where N is the number of fields being set.",
        "Set the value of one or more fields of a given hash key, and optionally set their expiration.",
        FieldExpiryParsing::setEx);
    group.row("HGETDEL key FIELDS numfields field [field ...]", -5, "write fast key:RW+access+delete", KeyRange.ONE,
        "8.0.0", "O(N) where N is the number of specified fields",
        "Returns the value of a field and deletes it from the hash.", FieldExpiryParsing::readAndDelete);
  }
}
