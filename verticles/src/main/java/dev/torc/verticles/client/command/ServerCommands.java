package dev.torc.verticles.client.command;

import dev.torc.cluster.key.Slot;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.reply.ClusterReplies;
import dev.torc.verticles.client.reply.LocalEnd;
import dev.torc.verticles.time.SystemClock;
import java.util.function.Consumer;

/**
 * Commands about this node: its figures, its settings and its view of the cluster. There is one for each event loop.
 */
public final class ServerCommands {
  private final InfoReport info;
  private final RuntimeSettings settings;
  private final ClusterReplies cluster;
  private final AclCommands users;
  private final PolicyCommands policies;
  private final long startedAtMillis;

  public ServerCommands(NodeState node, AclCommands users, PolicyCommands policies) {
    this.policies = policies;
    this.users = users;
    this.info = new InfoReport(node);
    this.settings = node.settings();
    this.startedAtMillis = node.startedAtMillis();
    this.cluster = new ClusterReplies(node::view, node.config().cluster().announceReplicas());
  }

  /**
   * CONFIG SET changes all of the settings, or none. The password and the classes of events belong to the cluster. They
   * come first, because their change can fail.
   */
  public void configure(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    var refusal = settings.refusal(command.settings());
    if (refusal.isPresent()) {
      reply.accept(RespValue.error(refusal.get()));
      return;
    }
    settings.newPassword(command.settings()).ifPresentOrElse(
        password -> users.setPassword(password, then(() -> setEvents(command, reply), reply)),
        () -> setEvents(command, reply));
  }

  private void setEvents(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    settings.newEvents(command.settings()).ifPresentOrElse(
        classes -> policies.setEvents(classes, then(() -> apply(command, reply), reply)),
        () -> apply(command, reply));
  }

  private void apply(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    settings.apply(command.settings());
    reply.accept(RespValue.OK);
  }

  private static Consumer<RespValue> then(Runnable next, Consumer<RespValue> reply) {
    return result -> {
      if (result == RespValue.OK) {
        next.run();
      } else {
        reply.accept(result);
      }
    };
  }

  public RespValue reply(ServerCommand command, LocalEnd end) {
    return switch (command) {
      case ServerCommand.Info wanted -> info.reply(wanted.sections());
      case ServerCommand.Time time -> ServerCommand.Time.reply(SystemClock.wallMicros());
      case ServerCommand.LastSave save -> RespValue.integer(startedAtMillis / 1000);
      case ServerCommand.ConfigGet get -> settings.matching(get.patterns());
      case ServerCommand.ConfigSet set -> throw new IllegalArgumentException("it has a method of its own");
      case ServerCommand.ConfigResetStat reset -> {
        info.reset();
        yield RespValue.OK;
      }
      case ServerCommand.ConfigRewrite rewrite -> RespValue.error("ERR The server is running without a config file");
      case ServerCommand.ClusterInfo clusterInfo -> cluster.info();
      case ServerCommand.ClusterMyId id -> cluster.myId();
      case ServerCommand.ClusterMyShardId id -> cluster.myId();
      case ServerCommand.ClusterNodes nodes -> cluster.nodes(end);
      case ServerCommand.ClusterSlots slots -> cluster.slots(end);
      case ServerCommand.ClusterShards shards -> cluster.shards(end);
      case ServerCommand.ClusterLinks links -> cluster.links();
      case ServerCommand.ClusterReplicas replicas -> cluster.replicasOf(replicas.node().text());
      case ServerCommand.ClusterKeySlot slot -> RespValue.integer(Slot.of(slot.key()));
      case ServerCommand.SlowLogGet get -> RespValue.EMPTY_ARRAY;
      case ServerCommand.SlowLogLen length -> RespValue.ZERO;
      case ServerCommand.SlowLogReset reset -> RespValue.OK;
    };
  }
}
