package dev.torc.verticles.client.reply;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.sentinel.MasterChoice;
import dev.torc.cluster.membership.sentinel.Masters;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.gossip.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cluster as Sentinel clients expect it. The only replica of a master is that node itself, so its clients get the
 * events of a failover. If it is not up, this node takes its place.
 */
public record SentinelReplies(ClusterView view, LocalEnd end) {
  /** Some clients connect to each Sentinel that they learn. */
  private static final int MOST_SENTINELS = 8;

  /** @param isUp whether a master is shown as healthy */
  public RespValue reply(ServerCommand.Sentinel command, Masters masters, Predicate<NodeId> isUp, Moment now) {
    var name = command.name();
    return switch (command.question()) {
      case ADDRESS -> RespValue.array(bulks(address(masters.masterOf(name, now).node()).toArray()));
      case MASTER -> master(name, masters.masterOf(name, now), isUp);
      case MASTERS ->
        RespValue.array(masters.names().stream().map(it -> master(it, masters.masterOf(it, now), isUp)).toList());
      case REPLICAS -> RespValue.array(replica(masters.masterOf(name, now).node(), isUp));
      case SENTINELS -> RespValue.array(others().stream().map(this::sentinel).toList());
      case QUORUM -> quorum();
      case FAILOVER -> masters.replace(masters.masterOf(name, now), now)
          ? RespValue.OK
          : RespValue.error("NOGOODSLAVE no other node is fit to serve clients");
      case ID -> RespValue.bulk(NodeNames.id(view.self().id()));
      case ROLE -> RespValue.array(RespValue.bulk("sentinel"),
          RespValue.bulks(masters.names()));
      case INFO -> info(masters, now);
    };
  }

  private RespValue quorum() {
    long usable = view.serving().stream().flatMap(id -> view.member(id).stream()).filter(it -> sentinelPort(it) != 0)
        .count();
    return usable > 1
        ? RespValue.simple("OK " + usable + " usable Sentinels. A failover needs no election")
        : RespValue.error("NOQUORUM no second node is fit to serve clients, and has a Sentinel port");
  }

  /** The host and the port. This node stands in for one that it does not know. */
  public List<String> address(NodeId master) {
    var member = view.member(master).orElse(view.self());
    int secure = member.ports().sentinel().tlsMaster();
    // A copy of an entry from a first message has only the port for cluster clients with TLS.
    int port = !end.isSecure() ? member.clientPort() : secure != 0 ? secure : NodeNames.port(member, end);
    return List.of(NodeNames.host(member, view.self(), end), Integer.toString(port));
  }

  private RespValue master(Bytes name, MasterChoice choice, Predicate<NodeId> isUp) {
    var address = address(choice.node());
    return new RespValue.MapReply(bulks("name", name, "ip", address.getFirst(), "port", address.getLast(), "runid",
        NodeNames.id(choice.node()), "flags", isUp.test(choice.node()) ? "master" : "s_down,master", "role-reported",
        "master",
        "config-epoch", choice.version(),
        "num-slaves", 0, "num-other-sentinels", others().size(), "quorum", 1));
  }

  private RespValue replica(NodeId master, Predicate<NodeId> isUp) {
    var node = isUp.test(master) ? master : view.self().id();
    var address = address(node);
    return new RespValue.MapReply(bulks("name", String.join(":", address), "ip", address.getFirst(), "port",
        address.getLast(), "runid", NodeNames.id(node), "flags", "slave", "master-link-status", "ok"));
  }

  private RespValue sentinel(Member member) {
    var id = NodeNames.id(member.id());
    return new RespValue.MapReply(
        bulks("name", id, "ip", member.host(), "port", sentinelPort(member), "runid", id, "flags",
            view.isAlive(member.id()) ? "sentinel" : "s_down,sentinel,disconnected"));
  }

  private List<Member> others() {
    return view.ringMembers().stream().filter(it -> !it.id().equals(view.self().id()) && sentinelPort(it) != 0
        && it.dataCenter().equals(view.self().dataCenter())).limit(MOST_SENTINELS).toList();
  }

  private int sentinelPort(Member member) {
    return end.isSecure() ? member.ports().sentinel().tls() : member.ports().sentinel().plain();
  }

  private RespValue info(Masters masters, Moment now) {
    var names = masters.names();
    var lines = new ArrayList<>(List.of("# Server", "redis_version:" + view.redisVersion().text(),
        "redis_mode:sentinel", "run_id:" + NodeNames.id(view.self().id()), "tcp_port:" + sentinelPort(view.self()), "",
        "# Sentinel",
        "sentinel_masters:" + names.size(), "sentinel_tilt:0"));
    for (int i = 0; i < names.size(); i++) {
      lines.add("master" + i + ":name=" + names.get(i).text().replaceAll("[,=]", "?") + ",status=ok,address="
          + String.join(":", address(masters.masterOf(names.get(i), now).node())) + ",slaves=0,sentinels="
          + (others().size() + 1));
    }
    return new RespValue.Verbatim(String.join("\r\n", lines) + "\r\n");
  }

  private static List<RespValue> bulks(Object... values) {
    return Stream.of(values)
        .<RespValue>map(it -> RespValue.bulk(it instanceof Bytes bytes ? bytes : Bytes.of(it.toString()))).toList();
  }
}
