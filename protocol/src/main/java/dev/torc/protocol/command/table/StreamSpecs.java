package dev.torc.protocol.command.table;

import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.parse.data.GroupParsing;
import dev.torc.protocol.command.parse.data.StreamParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;
import java.util.Optional;

/** The table's group {@code stream}. */
final class StreamSpecs {
  private static final String VARYING = " tip:nondeterministic_output";
  private static final String TRIMMING = "<MAXLEN | MINID> [<= | ~>] threshold [LIMIT count]";
  private static final String REFERENCES = " [KEEPREF | DELREF | ACKED]";
  private static final String IDS = " IDS numids=integer id [id ...]";
  private static final String EACH_GROUP = "O(1) for each id and group.";
  private static final String RETURNED = "O(N) where N is the number of entries returned.";
  private static final String NAMED = "O(1) for each id.";
  private static final String PENDING = "O(N) where N is the number of pending entries of the group.";

  private StreamSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("stream");
    writes(group);
    reads(group);
    pending(group);
    group.container("XGROUP", "5.0.0", "A container for commands on consumer groups.", StreamSpecs::groups);
    group.container("XINFO", "5.0.0", "A container for commands that describe a stream.", StreamSpecs::information);
    return group.rows();
  }

  private static void writes(CommandGroup group) {
    group.row("XADD key [NOMKSTREAM]" + REFERENCES + " [IDMPAUTO pid | IDMP pid iid] [" + TRIMMING
        + "] <* | id> field value [field value ...]", -5,
        "write denyoom fast key:RW+update" + VARYING, KeyRange.ONE, "5.0.0",
        "O(1), and O(N) for N entries that are trimmed.",
        "Appends an entry to a stream. Creates the key if it doesn't exist.", StreamParsing::add);
    group.row("XTRIM key " + TRIMMING + REFERENCES, -4, "write key:RW+delete" + VARYING, KeyRange.ONE, "5.0.0",
        "O(N) where N is the number of entries that are trimmed.", "Removes the oldest entries of a stream.",
        StreamParsing::trim);
    group.row("XDEL key id [id ...]", -3, "write fast key:RW+delete", KeyRange.ONE, "5.0.0", NAMED,
        "Removes entries from a stream.", StreamParsing::delete);
    group.row("XDELEX key" + REFERENCES + IDS, -5, "write fast key:RW+delete", KeyRange.ONE, "8.2.0", EACH_GROUP,
        "Removes entries from a stream, with a rule for its groups.",
        words -> StreamParsing.deleteEach(words, Optional.empty()));
    group.row("XACKDEL key group" + REFERENCES + IDS, -6, "write fast key:RW+update+delete", KeyRange.ONE, "8.2.0",
        EACH_GROUP, "Acknowledges entries in a group, and removes them from the stream.",
        words -> StreamParsing.deleteEach(words, Optional.of(words.get(2))));
    group.row("XSETID key last-id [ENTRIESADDED entries-added=integer] [MAXDELETEDID max-deleted-id]", -3,
        "write denyoom fast key:RW+update", KeyRange.ONE, "5.0.0", "O(1)", "Sets the last id of a stream.",
        StreamParsing::setId);
    group.row("XCFGSET key [IDMP-DURATION duration=integer] [IDMP-MAXSIZE maxsize=integer]", -2,
        "write fast key:RW+update", KeyRange.ONE, "8.6.0", "O(N) where N is the number of remembered messages.",
        "Sets how long a stream remembers the messages of idempotent producers.", StreamParsing::configure);
    group.row("XIDMPRECORD key pid iid stream-id", 5, "write denyoom fast key:RW+update", KeyRange.ONE, "8.6.2", "O(1)",
        "Remembers an entry as the message of an idempotent producer.", StreamParsing::remember);
  }

  private static void reads(CommandGroup group) {
    group.row("XLEN key", 2, "readonly merges fast key:RO", KeyRange.ONE, "5.0.0", "O(1)",
        "Returns the number of entries of a stream.", words -> new StreamCommand.Len(words.get(1)));
    group.row("XRANGE key start=string end=string [COUNT count]", -4, "readonly merges", KeyRange.ONE, "5.0.0",
        RETURNED,
        "Returns the entries of a stream between two ids.", StreamParsing.range(false));
    group.row("XREVRANGE key end=string start=string [COUNT count]", -4, "readonly merges", KeyRange.ONE, "5.0.0",
        RETURNED,
        "Returns the entries of a stream between two ids, the latest first.", StreamParsing.range(true));
    group.row("XREAD [COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]", -4,
        "readonly merges:without_block blocking movablekeys key:RO+access @blocking", KeyRange.STREAMS, "5.0.0",
        RETURNED,
        "Returns the entries of streams after an id. Can wait for an entry.", StreamParsing.read(false));
    group.row("XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time=integer] "
        + "[NOACK] STREAMS key [key ...] id [id ...]", -7, "write blocking movablekeys key:RO+access @blocking",
        KeyRange.STREAMS_OF_GROUP, "5.0.0", RETURNED + " CLAIM passes all pending entries.",
        "Delivers new or pending entries to a consumer of a group. Can wait for an entry.",
        StreamParsing.read(true));
  }

  private static void pending(CommandGroup group) {
    group.row("XACK key group id [id ...]", -4, "write fast key:RW+update", KeyRange.ONE, "5.0.0", NAMED,
        "Acknowledges entries, so that they are no longer pending in a group.", GroupParsing::acknowledge);
    group.row("XNACK key group <SILENT | FAIL | FATAL>" + IDS + " [RETRYCOUNT count] [FORCE]", -7,
        "write fast key:RW+update", KeyRange.ONE, "8.8.0", NAMED,
        "Releases pending entries, so that any consumer can claim them at once.", GroupParsing::release);
    group.row("XPENDING key group [[IDLE min-idle-time=integer] start=string end=string count [consumer]]", -3,
        "readonly" + VARYING, KeyRange.ONE, "5.0.0",
        "O(N) where N is the number of pending entries in the range, up to the last one returned.",
        "Returns the entries that a group has delivered and that are not acknowledged.", GroupParsing::pending);
    group.row("XCLAIM key group consumer min-idle-time id [id ...] [IDLE milliseconds] [TIME unix-time-milliseconds] "
        + "[RETRYCOUNT count] [FORCE] [JUSTID] [LASTID lastid]", -6, "write fast key:RW+update" + VARYING, KeyRange.ONE,
        "5.0.0", NAMED, "Gives pending entries to another consumer.", GroupParsing::claim);
    group.row("XAUTOCLAIM key group consumer min-idle-time start=string [COUNT count] [JUSTID]", -6,
        "write fast key:RW+delete" + VARYING, KeyRange.ONE, "6.2.0", "O(N) where N is the count.",
        "Finds pending entries that have been idle, and gives them to another consumer.", GroupParsing::autoClaim);
  }

  private static void groups(CommandGroup group) {
    group.row("CREATE key group <id | $> [MKSTREAM] [ENTRIESREAD entries-read=integer]", -5,
        "write denyoom key:RW+insert", KeyRange.SECOND, "5.0.0", "O(1)", "Creates a consumer group.",
        GroupParsing::create);
    group.row("SETID key group <id | $> [ENTRIESREAD entries-read=integer]", -5, "write key:RW+update", KeyRange.SECOND,
        "5.0.0", "O(1)", "Sets the last id that a group has delivered.", GroupParsing::setId);
    group.row("DESTROY key group", 4, "write key:RW+delete", KeyRange.SECOND, "5.0.0", PENDING,
        "Removes a group with its consumers and pending entries.",
        words -> new StreamCommand.DestroyGroup(words.get(2), words.get(3)));
    group.row("CREATECONSUMER key group consumer", 5, "write denyoom key:RW+insert", KeyRange.SECOND, "6.2.0", "O(1)",
        "Adds a consumer to a group.",
        words -> new StreamCommand.CreateConsumer(words.get(2), words.get(3), words.get(4)));
    group.row("DELCONSUMER key group consumer", 5, "write key:RW+delete", KeyRange.SECOND, "5.0.0", PENDING,
        "Removes a consumer with its pending entries.",
        words -> new StreamCommand.DelConsumer(words.get(2), words.get(3), words.get(4)));
  }

  private static void information(CommandGroup group) {
    group.row("STREAM key [FULL [COUNT count]]", -3, "readonly", KeyRange.SECOND, "5.0.0",
        "O(N) where N is the number of groups.", "Describes a stream.", StreamParsing::info);
    group.row("GROUPS key", 3, "readonly", KeyRange.SECOND, "5.0.0", "O(N) where N is the number of consumers.",
        "Describes the groups of a stream.", words -> new StreamCommand.GroupsInfo(words.get(2)));
    group.row("CONSUMERS key group", 4, "readonly" + VARYING, KeyRange.SECOND, "5.0.0",
        "O(N) where N is the number of consumers.", "Describes the consumers of a group.",
        words -> new StreamCommand.ConsumersInfo(words.get(2), words.get(3)));
  }
}
