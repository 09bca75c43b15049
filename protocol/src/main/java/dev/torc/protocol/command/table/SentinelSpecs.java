package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.ServerCommand.Sentinel.Question;
import dev.torc.protocol.command.parse.server.SentinelParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code sentinel}. Only the Sentinel port answers it. */
final class SentinelSpecs {
  private static final String SINCE = "2.8.4";

  private SentinelSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("sentinel");
    group.container("SENTINEL", SINCE, "A container for the commands of the Sentinel port.", sentinel -> {
      row(sentinel, "GET-MASTER-ADDR-BY-NAME name", Question.ADDRESS, "Returns the address of the node for a name.");
      row(sentinel, "MASTER name", Question.MASTER, "Describes the node for a name.");
      row(sentinel, "MASTERS", Question.MASTERS, "Describes the nodes for all known names.");
      row(sentinel, "REPLICAS name", Question.REPLICAS,
          "Lists the master itself for ioredis and node-redis, and nothing for other clients.");
      row(sentinel, "SLAVES name", Question.REPLICAS, "The former name of SENTINEL REPLICAS.");
      row(sentinel, "SENTINELS name", Question.SENTINELS, "Lists the Sentinel ports of other nodes.");
      row(sentinel, "CKQUORUM name", Question.QUORUM, "Checks that another node could become the master.");
      row(sentinel, "FAILOVER name", Question.FAILOVER, "Gives a name to another node.");
      row(sentinel, "MYID", Question.ID, "Returns the ID of this node.");
    });
    return group.rows();
  }

  private static void row(CommandGroup sentinel, String usage, Question question, String summary) {
    boolean hasName = usage.contains(" ");
    sentinel.row(usage, hasName ? 3 : 2, question == Question.FAILOVER ? "admin noscript" : "noscript @connection",
        KeyRange.NONE,
        SINCE, "O(N) where N is the number of nodes.", summary,
        words -> new ServerCommand.Sentinel(question, hasName ? SentinelParsing.name(words.get(2)) : Bytes.EMPTY));
  }
}
