package dev.torc.cli.transfer.source;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespLimits;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What the servers of a source have or do beside their data. An import moves none of it. */
final class SourceSetup {
  /** Replicas and the nodes of a cluster send these, not applications. */
  private static final String OF_SERVERS = "psync|replicaof|slaveof|restore-asking|cluster(\\|.*)?";
  private static final Pattern CALLS = Pattern.compile("(?m)^cmdstat_([^:]+):calls=[1-9]");

  private final Set<String> lines = new LinkedHashSet<>();
  private final Set<String> users = new TreeSet<>();
  private final Set<String> commands = new TreeSet<>();

  private SourceSetup() {}

  /** A line for each finding, and for each question that a server refuses. */
  static List<String> describe(List<RedisSource.Shard> shards) {
    var setup = new SourceSetup();
    shards.forEach(shard -> setup.ask(SourceSocket.commands(shard, RespLimits.DEFAULT.maxBulkBytes())));
    if (!setup.users.isEmpty()) {
      setup.lines.add("these users are not imported: " + String.join(", ", setup.users)
          + ". Create them with ACL SETUSER");
    }
    if (!setup.commands.isEmpty()) {
      setup.lines.add("clients of the source have used commands that Torc lacks: " + String.join(", ", setup.commands));
    }
    return List.copyOf(setup.lines);
  }

  private void ask(KeyServer server) {
    onMemory(server.askOne(0, "INFO", "memory"));
    onUsers(server.askOne(0, "ACL", "USERS"));
    onEvents(server.askOne(0, "CONFIG", "GET", "notify-keyspace-events"));
    onCommands(server.askOne(0, "INFO", "commandstats"));
  }

  private void onMemory(RespValue info) {
    var policy = info instanceof RespValue.Bulk ? Answers.infoField(info, "maxmemory_policy") : "";
    if (policy.isEmpty()) {
      onUnknown("its eviction policy", "INFO memory");
    } else if (!policy.equals("noeviction") && !Answers.infoField(info, "maxmemory").equals("0")) {
      lines.add("the source evicts keys by the policy " + policy + ". Torc evicts none, so give such keys an expiry");
    }
  }

  private void onUsers(RespValue reply) {
    if (reply instanceof RespValue.Array names) {
      names.items().stream().map(Answers::text).filter(name -> !name.equals("default")).forEach(users::add);
    } else {
      onUnknown("its users", "ACL USERS");
    }
  }

  private void onEvents(RespValue reply) {
    if (!(reply instanceof RespValue.Array setting) || setting.items().size() != 2) {
      onUnknown("its keyspace events", "CONFIG GET");
    } else if (!Answers.text(setting.items().getLast()).isEmpty()) {
      lines.add("the source sends keyspace events. For those, send Torc: CONFIG SET notify-keyspace-events "
          + Answers.text(setting.items().getLast()));
    }
  }

  private void onCommands(RespValue info) {
    var text = info instanceof RespValue.Bulk ? Answers.text(info) : "";
    if (!text.contains("cmdstat_")) {
      onUnknown("the commands of its clients", "INFO commandstats");
    }
    CALLS.matcher(text).results().map(it -> it.group(1).toLowerCase(Locale.ROOT))
        .filter(name -> !name.matches(OF_SERVERS) && CommandTable.findFullName(Bytes.of(name)) == null)
        .forEach(name -> commands.add(name.toUpperCase(Locale.ROOT).replace('|', ' ')));
  }

  private void onUnknown(String what, String command) {
    lines.add("the source does not name " + what + " in reply to " + command + ", so check that yourself");
  }
}
