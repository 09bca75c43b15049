package dev.torc.protocol.command.table;

import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.parse.data.KeyParsing;
import dev.torc.protocol.command.parse.data.KvParsing;
import dev.torc.protocol.command.parse.data.ListParsing;
import dev.torc.protocol.command.parse.data.SetParsing;
import dev.torc.protocol.command.parse.server.BackupParsing;
import dev.torc.protocol.command.parse.server.PolicyParsing;
import dev.torc.protocol.command.parse.server.ServerParsing;
import dev.torc.protocol.command.parse.server.TopologyParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code torc}: its own commands. */
final class KvSpecs {
  private static final String ALL_KEYS = "O(N) where N is the number of keys in the store.";
  private static final String PER_KEY = "O(N) where N is the number of keys.";
  private static final String EXPIRIES = "EX seconds | PX milliseconds | EXAT unix-time-seconds"
      + " | PXAT unix-time-milliseconds";
  private static final String CONNECTION = "noscript loading stale fast @connection";
  private static final String SINCE = "0.1.0";

  private KvSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("torc");
    oneKey(group);
    manyKeys(group);
    connection(group);
    clients(group);
    group.row(
        "KV.TOPOLOGY [LEAVE node | REMOVE node | WEIGHT node weight | REPLICAS [data-centre] n | PACE bytes-per-second"
            + " | PLACEMENT placement | CANCEL node | RECOVER [lost-nodes] | ACCEPTLOSS | CANSTOP nodes] [FORCE]",
        -1, "admin tip:nondeterministic_output", KeyRange.NONE, SINCE,
        "O(1)",
        "Returns the nodes of the cluster and the changes in progress, or changes them.", TopologyParsing::parse);
    group.row("KV.SLOWLOG [count]", -1, "admin noscript loading stale tip:nondeterministic_output", KeyRange.NONE,
        SINCE,
        "O(N) where N is the number of nodes.",
        "Returns the latest slow commands of all nodes, and where their time went.",
        ServerParsing::kvSlowLog);
    group.container("KV.POLICY", SINCE, "A container for the policies of key prefixes.", KvSpecs::policy);
    group.container("KV.BACKUP", SINCE, "A container for the steps of torc backup.", KvSpecs::backup);
    return group.rows();
  }

  private static void clients(CommandGroup group) {
    group.row("KV.ONCE id deadline=integer attempt=integer [UNTIL time=integer] command [argument [argument ...]]", -5,
        "noscript", KeyRange.NONE,
        SINCE, "That of the command.", "Runs a command exactly once, through whichever nodes it is sent.",
        KvParsing::once);
    group.row("KV.RING [version]", -1, "noscript loading stale @connection tip:nondeterministic_output", KeyRange.NONE,
        SINCE, "O(N) where N is the number of slot ranges.", "Returns the nodes, and the replicas of each slot.",
        KvParsing::ring);
    group.row("KV.PROOF nonce", 2, CONNECTION + " no_auth", KeyRange.NONE, "0.7.0", "O(1)",
        "Proves to a client, before its login, that the node belongs to its cluster.",
        words -> new KvCommand.Proof(words.get(1)));
  }

  private static void backup(CommandGroup backup) {
    backup.row("PREPARE name", 3, "admin", KeyRange.NONE, SINCE, "O(N) where N is the number of bytes in memory.",
        "Prepares a copy of this node's database.",
        words -> new KvCommand.BackupPrepare(BackupParsing.name(words)));
    backup.row("HOLD [milliseconds [id]]", -2, "admin", KeyRange.NONE, SINCE, "O(1)",
        "This node holds back all ordered writes, for the given time at most. The default is 700 ms.",
        words -> new KvCommand.BackupHold(BackupParsing.holdMillis(words), BackupParsing.id(words, 3)));
    backup.row("TAKE [id]", -2, "admin", KeyRange.NONE, SINCE, "O(N) where N is the number of files.",
        "Takes the copy of this node's database, if it is still held. It ends a hold with a given time.",
        words -> new KvCommand.BackupTake(BackupParsing.id(words, 2)));
    backup.row("FINISH name [id]", -3, "admin", KeyRange.NONE, SINCE, "O(N) where N is the number of files.",
        "Ends the hold, and returns the directory of the complete copy. The id marks the copies of one backup.",
        words -> new KvCommand.BackupFinish(BackupParsing.name(words), BackupParsing.id(words, 3)));
    backup.row("UPLOAD name target", 4, "admin noscript", KeyRange.NONE, SINCE,
        "O(N) where N is the number of new bytes.",
        "Has all nodes upload a backup. An empty name stands for the time, and an empty target for backup.target.",
        words -> new KvCommand.BackupUpload(words.get(2).size() == 0 ? "" : BackupParsing.name(words),
            BackupParsing.target(words.get(3))));
  }

  private static void oneKey(CommandGroup group) {
    group.row(
        "KV.GET key [FIELD field] [LEVEL level | R n] [AFTER context] [MAXSTALE milliseconds] [TIMEOUT milliseconds]",
        -2, "readonly fast @string", KeyRange.ONE, SINCE, "O(1)",
        "Returns the siblings of a key, or of a field of a hash, and their context.", KvParsing::get);
    group.row("KV.SET key value [FIELD field] [CONTEXT context] [LEVEL level | W n] [" + EXPIRIES
        + " | KEEPTTL] [TIMEOUT milliseconds]", -3, "write denyoom @string key:OW+update", KeyRange.ONE, SINCE, "O(1)",
        "Sets a key, or a field of a hash. With a context, it supersedes exactly what the context covers.",
        KvParsing::set);
    group.row("KV.DEL key [CONTEXT context] [LEVEL level | W n | AUTO] [TIMEOUT milliseconds]", -2,
        "write fast @keyspace key:RM+delete",
        KeyRange.ONE, SINCE, "O(1)",
        "Deletes a key. With a context, it deletes exactly what the context covers. AUTO is the level of SET.",
        KvParsing::del);
    group.row("KV.CAS key context value [" + EXPIRIES + " | KEEPTTL]", -4, "write denyoom @string", KeyRange.ONE, SINCE,
        "O(1)", "Sets a key if nothing was written to it since its context was read.", SetParsing::kvCas);
    group.row("KV.LRANGE key after before count", 5, "readonly @list", KeyRange.ONE, SINCE,
        "O(N) where N is the number of items returned.", "Returns the items of a list between two ids, with their ids.",
        ListParsing::between);
    group.row("KV.EXPLAIN key", 2, "readonly @keyspace tip:nondeterministic_output", KeyRange.ONE, SINCE, "O(1)",
        "Returns the slot and the replicas of a key, and what each replica holds of it.",
        words -> new KvCommand.Explain(words.get(1)));
  }

  private static void manyKeys(CommandGroup group) {
    group.row("KV.MGET numkeys key [key ...] [LEVEL level | R n] [MAXSTALE milliseconds] [TIMEOUT milliseconds]", -3,
        "readonly movablekeys @string", KeyRange.COUNTED, SINCE, PER_KEY,
        "Returns the siblings of each key and their context.", KvParsing::mGet);
    group.row("KV.MSET numkeys key value [key value ...] [LEVEL level | W n] [" + EXPIRIES
        + "] [TIMEOUT milliseconds]", -4, "write denyoom movablekeys @string key:OW+update", KeyRange.COUNTED_PAIRS,
        SINCE, PER_KEY,
        "Sets one or more keys, each by itself.", KvParsing::mSet);
    group.row("KV.SIZE", 1, "readonly @keyspace", KeyRange.NONE, SINCE, ALL_KEYS,
        "Returns the number of keys in the cluster.", words -> new KeyspaceCommand.KvSize());
    group.row("KV.SCAN cursor [MATCH pattern] [COUNT count] [SIBLINGS]", -2, "readonly @keyspace", KeyRange.NONE, SINCE,
        "O(1) for every call.", "Iterates over the key names of the cluster.", KeyParsing::kvScan);
  }

  private static void connection(CommandGroup group) {
    group.row("KV.LEVEL [READ level] [WRITE level]", -1, CONNECTION, KeyRange.NONE, SINCE, "O(1)",
        "Sets or removes the levels of the connection. Without arguments, returns them.",
        KvParsing::level);
    group.container("KV.SESSION", SINCE, "A container for sessions.", session -> {
      session.row("BEGIN", 2, CONNECTION, KeyRange.NONE, SINCE, "O(1)",
          "Opens a session. Its reads see its own writes, and nothing older than it has read.",
          words -> new KvCommand.SessionBegin());
      session.row("TOKEN", 2, CONNECTION, KeyRange.NONE, SINCE, "O(1)",
          "Returns a token with which another connection can resume the session.",
          words -> new KvCommand.SessionToken());
      session.row("RESUME token", 3, CONNECTION, KeyRange.NONE, SINCE, "O(1)", "Resumes a session.",
          words -> new KvCommand.SessionResume(words.get(2)));
      session.row("END", 2, CONNECTION, KeyRange.NONE, SINCE, "O(1)", "Ends the session.",
          words -> new KvCommand.SessionEnd());
    });
  }

  private static void policy(CommandGroup policy) {
    policy.row("GET prefix", 3, "fast", KeyRange.NONE, SINCE, "O(1)", "Returns the policy of exactly this prefix.",
        PolicyParsing.prefixed(KvCommand.PolicyGet::new));
    policy.row("LIST", 2, "", KeyRange.NONE, SINCE, "O(N) where N is the number of policies.", "Returns all policies.",
        words -> new KvCommand.PolicyList());
    policy.row(
        "SET prefix [CONFLICT <SIBLINGS | LATEST | COUNTER>] [READ level] [WRITE level] [N n] "
            + "[MODE <NORMAL | STRONG | MERGE>]",
        -5, "admin", KeyRange.NONE, SINCE, "O(1)", "Sets one or more attributes of the policy of a prefix.",
        PolicyParsing::set);
    policy.row("DEL prefix", 3, "admin", KeyRange.NONE, SINCE, "O(1)", "Deletes the policy of a prefix.",
        PolicyParsing.prefixed(KvCommand.PolicyDel::new));
  }
}
