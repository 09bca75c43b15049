package dev.torc.protocol.command.table;

import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.Command.Refused;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TableCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KeyParsing;
import dev.torc.protocol.command.parse.server.ServerParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** The table's group {@code server}. */
final class ServerSpecs {
  private static final String ALWAYS = "loading stale";
  private static final String UNORDERED = " @connection tip:nondeterministic_output_order";
  private static final String SETTINGS = "admin noscript loading stale";
  private static final String FLUSH = "write @keyspace @dangerous tip:request_policy:all_shards"
      + " tip:response_policy:all_succeeded";
  private static final String ALL_KEYS = "O(N) where N is the number of keys in the store.";

  private ServerSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("server");
    figures(group);
    process(group);
    group.row("FLUSHALL [ASYNC | SYNC]", -1, FLUSH, KeyRange.NONE, "1.0.0", ALL_KEYS,
        "Removes all keys from all databases of the cluster.", KeyParsing::flushAll);
    group.row("FLUSHDB [ASYNC | SYNC]", -1, FLUSH, KeyRange.NONE, "1.0.0", ALL_KEYS,
        "Removes all keys from the selected database.", KeyParsing::flushDatabase);
    group.row("SWAPDB index1 index2", 3, "write fast @keyspace @dangerous", KeyRange.NONE, "4.0.0", "O(1)",
        "Always refused: databases cannot be exchanged.", words -> new Refused(Errors.NO_SWAP));
    group.container("COMMAND", -1, ALWAYS + UNORDERED, "2.8.13",
        "Returns detailed information about all commands.",
        words -> new TableCommand.All(), ServerSpecs::command);
    AclSpecs.add(group);
    group.container("CONFIG", "2.0.0", "A container for server configuration commands.", ServerSpecs::config);
    group.container("MEMORY", "4.0.0", "A container for memory diagnostics commands.",
        ServerSpecs::memory);
    group.container("LATENCY", "2.8.13", "A container for latency diagnostics commands.", ServerSpecs::latency);
    group.container("SLOWLOG", "2.2.12", "A container for slow log commands.", ServerSpecs::slowLog);
    return group.rows();
  }

  private static void figures(CommandGroup group) {
    group.row("INFO [section [section ...]]", -1,
        ALWAYS + " @dangerous tip:nondeterministic_output tip:request_policy:all_shards tip:response_policy:special",
        KeyRange.NONE, "1.0.0", "O(1)", "Returns information and statistics about the server.",
        words -> new ServerCommand.Info(Words.from(words, 1).stream().map(Words::lower).toList()));
    group.row("TIME", 1, "loading stale fast tip:nondeterministic_output", KeyRange.NONE, "2.6.0", "O(1)",
        "Returns the server time: Unix seconds, and microseconds of the second.", words -> new ServerCommand.Time());
    group.row("LASTSAVE", 1, "loading stale fast @admin @dangerous tip:nondeterministic_output", KeyRange.NONE, "1.0.0",
        "O(1)",
        "Returns the Unix time of the last SAVE at this node, or of its start.",
        words -> new ServerCommand.LastSave());
    group.row("DBSIZE", 1,
        "readonly fast @keyspace tip:request_policy:all_shards tip:response_policy:agg_sum", KeyRange.NONE, "1.0.0",
        "O(1)", "Returns the number of keys in the selected database.", words -> new KeyspaceCommand.DbSize());
  }

  private static void process(CommandGroup group) {
    group.row("SAVE", 1, "admin noscript no_async_loading no_multi", KeyRange.NONE, "1.0.0", "O(1)",
        "Syncs the writes of this node to its disk. There are no snapshots.", words -> new ServerCommand.Save("OK"));
    group.row("BGSAVE [SCHEDULE]", -1, "admin noscript no_async_loading", KeyRange.NONE, "1.0.0", "O(1)",
        "The same as SAVE.", ServerParsing::backgroundSave);
    group.row("BGREWRITEAOF", 1, "admin noscript no_async_loading", KeyRange.NONE, "1.0.0", "O(1)", "The same as SAVE.",
        words -> new ServerCommand.Save("Background append only file rewriting started"));
    group.row("SHUTDOWN [NOSAVE | SAVE] [NOW] [FORCE] [ABORT]", -1, SETTINGS + " no_multi allow_busy", KeyRange.NONE,
        "1.0.0", "O(1)", "Stops this node in order. Its data is kept, whatever the options are.",
        ServerParsing::shutdown);
    group.row("MONITOR", 1, SETTINGS, KeyRange.NONE, "1.0.0", "O(1)",
        "Sends a line for each command of any client.", words -> new ConnectionCommand.Monitor());
    group.row("SYNC", 1, "admin noscript no_async_loading no_multi", KeyRange.NONE, "1.0.0", ALL_KEYS,
        "Sends all keys as an RDB file, for redis-cli --rdb.", words -> new ConnectionCommand.Sync());
    group.row("REPLCONF option value", -1, SETTINGS + " allow_busy", KeyRange.NONE, "3.0.0", "O(1)",
        "Takes the options that redis-cli --rdb sends before SYNC.", ServerParsing::replicaOption);
    group.row("ROLE", 1, "noscript loading stale fast @admin @dangerous", KeyRange.NONE, "2.8.12", "O(1)",
        "Returns the role: each node is a master without replicas.", words -> new Command.Answered(
            RespValue.array(RespValue.bulk("master"), RespValue.ZERO, RespValue.EMPTY_ARRAY)));
    group.row("LOLWUT [VERSION version]", -1, "readonly fast", KeyRange.NONE, "5.0.0", "O(1)",
        "Draws the ring, and returns the version.", words -> new ServerCommand.Lolwut());
  }

  private static void memory(CommandGroup memory) {
    memory.row("USAGE key [SAMPLES count]", -3, "readonly merges key:RO", KeyRange.SECOND, "4.0.0", "O(1)",
        "Estimates the bytes that a key and its value take.", KeyParsing::memoryUsage);
    memory.row("STATS", 2, "tip:nondeterministic_output tip:request_policy:all_shards tip:response_policy:special",
        KeyRange.NONE, "4.0.0", "O(1)", "Returns the memory of this node, by its use.",
        words -> new ServerCommand.MemoryStats());
  }

  private static void latency(CommandGroup latency) {
    latency.row("HISTOGRAM [command [command ...]]", -2, StubSpecs.LATENCY + StubSpecs.SPECIAL, KeyRange.NONE, "7.0.0",
        "O(N) where N is the number of commands.", "Returns how many calls of each command ended within each time.",
        words -> new ServerCommand.LatencyHistogram(Words.from(words, 2)));
    StubSpecs.latencyEvents(latency);
  }

  private static void command(CommandGroup command) {
    command.row("COUNT", 2, ALWAYS + " @connection", KeyRange.NONE, "2.8.13", "O(1)", "Returns a count of commands.",
        words -> new TableCommand.Count());
    command.row("INFO [command-name [command-name ...]]", -2, ALWAYS + UNORDERED, KeyRange.NONE, "2.8.13",
        "O(N) where N is the number of commands.", "Returns information about one, multiple or all commands.",
        words -> new TableCommand.Info(Words.from(words, 2)));
    command.row("DOCS [command-name [command-name ...]]", -2, ALWAYS + UNORDERED, KeyRange.NONE, "7.0.0",
        "O(N) where N is the number of commands.",
        "Returns documentary information about one, multiple or all commands.",
        words -> new TableCommand.Docs(Words.from(words, 2)));
    command.row("LIST [FILTERBY <MODULE module-name | ACLCAT category | PATTERN pattern>]", -2, ALWAYS + UNORDERED,
        KeyRange.NONE, "7.0.0", "O(N) where N is the number of commands.", "Returns a list of command names.",
        ServerParsing::names);
    command.row("GETKEYS command [arg [arg ...]]", -3, ALWAYS + " @connection", KeyRange.NONE, "2.8.13",
        "O(N) where N is the number of arguments.", "Extracts the key names from an arbitrary command.",
        words -> new TableCommand.GetKeys(Words.from(words, 2)));
    command.row("GETKEYSANDFLAGS command [arg [arg ...]]", -3, ALWAYS + " @connection", KeyRange.NONE, "7.0.0",
        "O(N) where N is the number of arguments.", "Extracts the key names and their uses from an arbitrary command.",
        words -> new TableCommand.GetKeysAndFlags(Words.from(words, 2)));
  }

  private static void config(CommandGroup config) {
    config.row("GET parameter [parameter ...]", -3, SETTINGS, KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of settings.", "Returns the effective values of configuration parameters.",
        ServerParsing::configGet);
    config.row("SET parameter value [parameter value ...]", -4,
        SETTINGS + " tip:request_policy:all_nodes tip:response_policy:all_succeeded", KeyRange.NONE, "2.0.0",
        "O(N) where N is the number of settings.", "Sets configuration parameters in-flight.",
        ServerParsing::configSet);
    config.row("RESETSTAT", 2, SETTINGS + " tip:request_policy:all_nodes tip:response_policy:all_succeeded",
        KeyRange.NONE, "2.0.0", "O(1)", "Resets the server's statistics.",
        words -> new ServerCommand.ConfigResetStat());
    config.row("REWRITE", 2, SETTINGS, KeyRange.NONE, "2.8.0", "O(1)",
        "Persists the effective configuration to file.", words -> new ServerCommand.ConfigRewrite());
  }

  private static void slowLog(CommandGroup slowLog) {
    slowLog.row("GET [count]", -2, "admin loading stale tip:request_policy:all_nodes tip:nondeterministic_output",
        KeyRange.NONE, "2.2.12", "O(N) where N is the number of entries.", "Returns the slow log's entries.",
        ServerParsing::slowLogGet);
    slowLog.row("LEN", 2,
        "admin loading stale tip:request_policy:all_nodes tip:response_policy:agg_sum tip:nondeterministic_output",
        KeyRange.NONE, "2.2.12", "O(1)", "Returns the number of entries in the slow log.",
        words -> new ServerCommand.SlowLogLen());
    slowLog.row("RESET", 2, "admin loading stale tip:request_policy:all_nodes tip:response_policy:all_succeeded",
        KeyRange.NONE, "2.2.12", "O(N) where N is the number of entries.", "Clears all entries from the slow log.",
        words -> new ServerCommand.SlowLogReset());
  }
}
