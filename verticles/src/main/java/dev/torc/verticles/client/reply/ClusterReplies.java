package dev.torc.verticles.client.reply;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotMap;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.membership.detection.PeerHealth;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The cluster as Redis Cluster clients expect it: every node is a master of the slots that the {@link SlotMap}
 * announces at it, and there are no replicas. The other replicas of a slot serve it just as well. But a client that
 * knows of them counts wrong or reads from too few.
 */
public final class ClusterReplies {
  private final Supplier<ClusterView> view;
  private final boolean announceReplicas;
  private ClusterView slotsView;
  private LocalEnd slotsEnd;
  private RespValue slots;

  public ClusterReplies(Supplier<ClusterView> view, boolean announceReplicas) {
    this.view = view;
    this.announceReplicas = announceReplicas;
  }

  /**
   * The state comes first: node-redis 4 reads the lines by their number.
   *
   * @param epoch of this node's {@link dev.torc.cluster.data.ring.ScanScope}
   */
  public RespValue info(long epoch) {
    var current = view.get();
    int nodes = current.ring().members().size();
    int assigned = current.isFormed() ? Slot.COUNT : 0;
    return new RespValue.Verbatim(
        String.join("\r\n", "cluster_state:" + (current.isFormed() ? "ok" : "fail"),
            "cluster_slots_assigned:" + assigned, "cluster_slots_ok:" + assigned, "cluster_slots_pfail:0",
            "cluster_slots_fail:0",
            "cluster_known_nodes:" + Math.max(1, current.members().size()), "cluster_size:" + nodes,
            "cluster_current_epoch:" + epoch, "cluster_my_epoch:" + epoch,
            "cluster_stats_messages_sent:0", "cluster_stats_messages_received:0",
            "total_cluster_links_buffer_limit_exceeded:0", "cluster_enabled:1", ""));
  }

  public RespValue myId() {
    return RespValue.bulk(NodeNames.id(view.get().self().id()));
  }

  public RespValue nodes(LocalEnd end) {
    var current = view.get();
    var lines = new StringBuilder();
    for (var member : members(current)) {
      boolean self = member.id().equals(current.self().id());
      boolean alive = current.isAlive(member.id());
      lines.append(NodeNames.id(member.id())).append(' ').append(NodeNames.host(member, current.self(), end))
          .append(':')
          .append(NodeNames.port(member, end)).append('@').append(member.peerPort())
          .append(self ? " myself,master" : flags(current.standing(member.id())))
          .append(doubts(member.id(), current))
          .append(isToBeAvoided(member, current) ? ",noaddr" : "")
          .append(" - 0 ").append(self ? 0 : SystemClock.wallMillis()).append(" 1 ")
          .append(alive ? "connected" : "disconnected");
      for (var range : current.slots().ranges(member.id())) {
        lines.append(' ').append(range.from()).append(range.size() == 1 ? "" : "-" + range.to());
      }
      lines.append('\n');
    }
    return new RespValue.Verbatim(lines.toString());
  }

  /**
   * Additional flags for a node that another node suspects: its phi, and the names of the nodes that suspect it.
   * Clients ignore unknown flags. Behind the address, where Redis has fields for internal use, Lettuce would take them
   * for a host name. A healthy node has none of these flags.
   */
  private static String doubts(NodeId node, ClusterView view) {
    return view.health().of(node).filter(PeerHealth::isSuspected).map(health -> {
      var observers = health.suspectedBy().stream().map(view::name).collect(Collectors.joining("+"));
      return String.format(Locale.ROOT, ",phi=%.1f", health.phi())
          + (observers.isEmpty() ? "" : ",suspected-by=" + observers);
    }).orElse("");
  }

  /**
   * Lettuce sends DBSIZE, KEYS and SCAN to every master, also to one that is marked as failed and has no slots. It
   * leaves out a node without an address, as other clients do. In another data centre, a node without slots has these
   * for the clients there.
   */
  private static boolean isToBeAvoided(Member member, ClusterView view) {
    return view.isFormed() && (view.standing(member.id()) != ClusterView.Standing.UP
        || !member.dataCenter().equals(view.self().dataCenter()))
        && view.slots().ranges(member.id()).isEmpty();
  }

  private static String flags(ClusterView.Standing standing) {
    return switch (standing) {
      case UP -> " master";
      case SUSPECT -> " master,fail?";
      case DOWN -> " master,fail";
    };
  }

  /** Some clients ask every second, so the answer is built again only when the view has changed. */
  public RespValue slots(LocalEnd end) {
    var current = view.get();
    if (slots == null || !standsAs(slotsView, current) || !slotsEnd.equals(end)) {
      slotsEnd = end;
      slots = makeSlots(current, end);
    }
    slotsView = current;
    return slots;
  }

  /** A node that returns with another address changes the answer, but not the slot map. */
  private static boolean standsAs(ClusterView before, ClusterView now) {
    var old = before.members();
    var members = now.members();
    return before == now || before.slots().equals(now.slots()) && old.size() == members.size()
        && IntStream.range(0, old.size()).allMatch(i -> old.get(i).standsAs(members.get(i)));
  }

  public RespValue shards(LocalEnd end) {
    var current = view.get();
    var shards = new ArrayList<RespValue>();
    for (var member : members(current)) {
      var bounds = new ArrayList<RespValue>();
      for (var range : current.slots().ranges(member.id())) {
        bounds.add(RespValue.integer(range.from()));
        bounds.add(RespValue.integer(range.to()));
      }
      shards.add(RespValue.map(RespValue.bulk("slots"), RespValue.array(bounds), RespValue.bulk("nodes"),
          RespValue.array(shardNode(member, current, end))));
    }
    return RespValue.array(shards);
  }

  public RespValue links() {
    var current = view.get();
    var links = current.members().stream().filter(member -> !member.id().equals(current.self().id()))
        .map(member -> RespValue.map(
            RespValue.bulk("direction"), RespValue.bulk("to"), RespValue.bulk("node"),
            RespValue.bulk(NodeNames.id(member.id())),
            RespValue.bulk("create-time"), RespValue.integer(member.load().startedAtMillis()), RespValue.bulk("events"),
            RespValue.bulk("rw"),
            RespValue.bulk("send-buffer-allocated"), RespValue.ZERO, RespValue.bulk("send-buffer-used"),
            RespValue.ZERO))
        .toList();
    return RespValue.array(links);
  }

  public RespValue replicasOf(String node) {
    boolean known = members(view.get()).stream().anyMatch(member -> NodeNames.id(member.id()).equals(node));
    return known ? RespValue.EMPTY_ARRAY : RespValue.error("ERR Unknown node " + node.replaceAll("[^!-~]", "?"));
  }

  private static List<Member> members(ClusterView view) {
    return view.isFormed() ? view.ringMembers() : List.of(view.self());
  }

  private static RespValue shardNode(Member member, ClusterView current, LocalEnd end) {
    var host = NodeNames.host(member, current.self(), end);
    var fields = new RespMap().put("id", NodeNames.id(member.id())).put("port", NodeNames.port(member, end));
    if (member.ports().tls() != 0) {
      fields.put("tls-port", member.ports().tls());
    }
    fields.put("ip", host).put("endpoint", host).put("role", "master").put("replication-offset", 0)
        .put("health", current.isAlive(member.id()) ? "online" : "failed");
    return fields.build();
  }

  private RespValue makeSlots(ClusterView current, LocalEnd end) {
    var entries = new ArrayList<RespValue>();
    if (announceReplicas) {
      for (var range : current.ring().ranges()) {
        var nodes = new LinkedHashSet<>(List.of(current.slots().node(range.from())));
        current.ring().preferenceList(range.from()).nodes().stream()
            .filter(node -> current.standing(node) == ClusterView.Standing.UP).forEach(nodes::add);
        entries.add(slotEntry(range, nodes, current, end));
      }
    } else {
      current.slots().entries()
          .forEach(entry -> entries.add(slotEntry(entry.range(), List.of(entry.node()), current, end)));
    }
    return RespValue.array(entries);
  }

  private static RespValue slotEntry(SlotRange range, Collection<NodeId> nodes, ClusterView current,
      LocalEnd end) {
    var entry = new ArrayList<RespValue>();
    entry.add(RespValue.integer(range.from()));
    entry.add(RespValue.integer(range.to()));
    for (var node : nodes) {
      current.member(node).ifPresent(
          member -> entry.add(RespValue.array(RespValue.bulk(NodeNames.host(member, current.self(), end)),
              RespValue.integer(NodeNames.port(member, end)), RespValue.bulk(NodeNames.id(node)),
              RespValue.EMPTY_ARRAY)));
    }
    return RespValue.array(entry);
  }
}
