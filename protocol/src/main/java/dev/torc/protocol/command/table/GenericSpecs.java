package dev.torc.protocol.command.table;

import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.DataCommand.ByExistence;
import dev.torc.protocol.command.DataCommand.Del;
import dev.torc.protocol.command.DataCommand.Exists;
import dev.torc.protocol.command.DataCommand.ObjectEncoding;
import dev.torc.protocol.command.DataCommand.Touch;
import dev.torc.protocol.command.DataCommand.Type;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.StrongCommand.Persist;
import dev.torc.protocol.command.StrongCommand.Rename;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KeyParsing;
import dev.torc.protocol.command.parse.data.StrongParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** The table's group {@code generic}: keys of any type. */
final class GenericSpecs {
  private static final String SUM = " tip:request_policy:multi_shard tip:response_policy:agg_sum";
  private static final String PER_KEY = "O(N) where N is the number of keys.";
  private static final String ALL_KEYS = "O(N) where N is the number of keys in the store.";

  private GenericSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("generic");
    named(group);
    expiries(group);
    expire(group);
    moving(group);
    unnamed(group);
    object(group);
    return group.rows();
  }

  private static void named(CommandGroup group) {
    group.row("DEL key [key ...]", -2, "write merges key:RM+delete" + SUM, KeyRange.REST, "1.0.0", PER_KEY,
        "Deletes one or more keys.",
        words -> new Del(Words.from(words, 1)));
    group.row("UNLINK key [key ...]", -2, "write merges fast key:RM+delete" + SUM, KeyRange.REST, "4.0.0", PER_KEY,
        "Deletes one or more keys.", words -> new Del(Words.from(words, 1)));
    group.row("EXISTS key [key ...]", -2, "readonly merges fast key:RO" + SUM, KeyRange.REST, "1.0.0", PER_KEY,
        "Determines whether one or more keys exist.", words -> new Exists(Words.from(words, 1)));
    group.row("TOUCH key [key ...]", -2, "readonly merges fast key:RO" + SUM, KeyRange.REST, "3.2.1", PER_KEY,
        "Returns the number of existing keys out of those specified.", words -> new Touch(Words.from(words, 1)));
    group.row("TYPE key", 2, "readonly merges fast key:RO", KeyRange.ONE, "1.0.0", "O(1)",
        "Determines the type of value stored at a key.", words -> new Type(words.get(1)));
  }

  private static void expiries(CommandGroup group) {
    group.row("TTL key", 2, "readonly merges fast tip:nondeterministic_output", KeyRange.ONE, "1.0.0", "O(1)",
        "Returns the expiration time in seconds of a key.", KeyParsing.ttl(TtlForm.SECONDS_LEFT));
    group.row("PTTL key", 2, "readonly merges fast tip:nondeterministic_output", KeyRange.ONE, "2.6.0", "O(1)",
        "Returns the expiration time in milliseconds of a key.", KeyParsing.ttl(TtlForm.MILLIS_LEFT));
    group.row("EXPIRETIME key", 2, "readonly merges fast", KeyRange.ONE, "7.0.0", "O(1)",
        "Returns the expiration time of a key as a Unix timestamp in seconds.",
        KeyParsing.ttl(TtlForm.UNIX_SECONDS));
    group.row("PEXPIRETIME key", 2, "readonly merges fast", KeyRange.ONE, "7.0.0", "O(1)",
        "Returns the expiration time of a key as a Unix timestamp in milliseconds.",
        KeyParsing.ttl(TtlForm.UNIX_MILLIS));
  }

  private static void expire(CommandGroup group) {
    expire(group, "EXPIRE key seconds", "EX", "1.0.0", "Sets the expiry of a key in seconds.");
    expire(group, "PEXPIRE key milliseconds", "PX", "2.6.0", "Sets the expiry of a key in milliseconds.");
    expire(group, "EXPIREAT key unix-time-seconds", "EXAT", "1.2.0",
        "Sets the expiry of a key to a Unix timestamp in seconds.");
    expire(group, "PEXPIREAT key unix-time-milliseconds", "PXAT", "2.6.0",
        "Sets the expiry of a key to a Unix timestamp in milliseconds.");
    group.row("PERSIST key", 2, "write fast key:RW+update", KeyRange.ONE, "2.2.0", "O(1)",
        "Removes the expiry of a key.",
        words -> new Persist(words.get(1)));
  }

  private static void expire(CommandGroup group, String usage, String unit, String since, String summary) {
    group.row(usage + " [NX | XX | GT | LT]", -3, "write fast key:RW+update", KeyRange.ONE, since, "O(1)", summary,
        StrongParsing.expire(unit));
  }

  private static void moving(CommandGroup group) {
    group.row("RENAME key newkey", 3, "write key:RW+access+delete key:OW+update", KeyRange.TWO, "1.0.0",
        "O(N) where N is the size of the value.",
        "Renames a key and overwrites the destination.",
        words -> new Rename(words.get(1), words.get(2), false));
    group.row("RENAMENX key newkey", 3, "write fast key:RW+access+delete key:OW+insert", KeyRange.TWO, "1.0.0",
        "O(N) where N is the size of the value.",
        "Renames a key only when the destination does not exist.",
        words -> new Rename(words.get(1), words.get(2), true));
    group.row("COPY source destination [DB destination-db] [REPLACE]", -3, "write denyoom key:RO+access key:OW+update",
        KeyRange.TWO, "6.2.0", "O(N) where N is the size of the value.",
        "Copies the value and the expiry of a key to another key, also in another database.",
        StrongParsing::copy);
    group.row("MOVE key db", 3, "write fast key:RW+access+update", KeyRange.ONE, "1.0.0",
        "O(N) where N is the size of the value.",
        "Moves a key to another database, unless it exists there.", StrongParsing::move);
    group.row("DUMP key", 2, "readonly merges tip:nondeterministic_output", KeyRange.ONE, "2.6.0",
        "O(N) where N is the length of the value.", "Returns the value of a key in the format of Redis's RESTORE.",
        words -> new DataCommand.Dump(words.get(1)));
    group.row("RESTORE key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]", -4,
        "write merges:with_replace denyoom @dangerous key:OW+update", KeyRange.ONE, "2.6.0",
        "O(N) where N is the length of the value.",
        "Sets a key to a value that DUMP returned, here or in Redis.", StrongParsing::restore);
  }

  private static void unnamed(CommandGroup group) {
    group.row("KEYS pattern", 2,
        "readonly @dangerous tip:request_policy:all_shards tip:nondeterministic_output_order", KeyRange.NONE, "1.0.0",
        ALL_KEYS, "Returns all key names of the selected database that match a pattern.",
        words -> new KeyspaceCommand.Keys(new Glob(words.get(1))));
    group.row("RANDOMKEY", 1,
        "readonly tip:request_policy:all_shards tip:response_policy:special tip:nondeterministic_output", KeyRange.NONE,
        "1.0.0", "O(1)", "Returns a random key name of the selected database.",
        words -> new KeyspaceCommand.RandomKey());
    group.row("SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]", -2,
        "readonly tip:nondeterministic_output tip:request_policy:special tip:response_policy:special", KeyRange.NONE,
        "2.8.0", "O(1) for every call.", "Iterates over the key names of the selected database.", KeyParsing::scan);
    group.row("WAIT numreplicas timeout", 3,
        "blocking @blocking @connection tip:request_policy:all_shards tip:response_policy:agg_min",
        KeyRange.NONE, "3.0.0", "O(1)", "Tells how many replicas have the writes of this connection.",
        KeyParsing::waitFor);
    group.row("WAITAOF numlocal numreplicas timeout", 4,
        "blocking @blocking @connection tip:request_policy:all_shards tip:response_policy:agg_min", KeyRange.NONE,
        "7.2.0", "O(1)",
        "Tells on how many disks the writes of this connection are.", KeyParsing::waitAof);
  }

  private static void object(CommandGroup group) {
    group.container("OBJECT", "2.2.3", "A container for object introspection commands.", object -> {
      var attributes = "readonly merges key:RO tip:nondeterministic_output";
      object.row("ENCODING key", 3, attributes, KeyRange.SECOND, "2.2.3", "O(1)",
          "Returns the name of the encoding that Redis would have chosen for a value.",
          words -> new ObjectEncoding(words.get(2)));
      object.row("REFCOUNT key", 3, attributes, KeyRange.SECOND, "2.2.3", "O(1)", "Returns 1 for a key that exists.",
          words -> new ByExistence(words.get(2), RespValue.ONE, RespValue.NIL));
      object.row("FREQ key", 3, attributes, KeyRange.SECOND, "4.0.0", "O(1)",
          "Refused for a key that exists: access frequencies are not kept.",
          words -> new ByExistence(words.get(2), RespValue.error(Errors.NO_FREQUENCIES), RespValue.NIL));
      object.row("IDLETIME key", 3, attributes, KeyRange.SECOND, "2.2.3", "O(1)",
          "Refused for a key that exists: idle times are not kept.",
          words -> new ByExistence(words.get(2), RespValue.error(Errors.NO_IDLE_TIMES), RespValue.NIL));
    });
  }
}
