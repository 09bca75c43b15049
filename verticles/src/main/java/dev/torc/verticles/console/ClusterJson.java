package dev.torc.verticles.console;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.network.link.RoundTripTable;
import dev.torc.cluster.network.link.RoundTripTable.Sample;
import dev.torc.cluster.network.link.RoundTripTable.Site;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.client.meter.HotKeys.HotKey;
import dev.torc.verticles.client.reply.TopologyText;
import dev.torc.verticles.client.server.TimeReports;
import dev.torc.verticles.gossip.ClusterView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster as the page gets it. With many nodes this takes milliseconds, so no event loop may call it. */
final class ClusterJson {
  private static final int MOST_HOT_KEYS = 10;

  private ClusterJson() {}

  private record HotName(int database, Bytes key, boolean isCut) {}

  /** @param maySee whether the viewer may see the name of a key */
  static JsonObject cluster(NodeState node, List<NodeFigures> reports, Predicate<HotKey> maySee) {
    var view = node.view();
    var figures = reports.stream().collect(Collectors.toMap(NodeFigures::node, it -> it, (first, again) -> first));
    var nodes = view.ringMembers().stream().map(member -> member(member, view)
        .put("figures", figures.containsKey(member.id()) ? figures(figures.get(member.id()), view) : null)
        .put("console", console(member, Optional.ofNullable(figures.get(member.id())), node))).toList();
    var change = TopologyText.of(view, Optional.empty(), node.config().topology().maxBytesPerSecond()).lines()
        .filter(line -> !line.startsWith("advice: ")).toList();
    return JsonObject.of("name", node.config().cluster().name(), "self", view.self().name(),
        "replicas", view.isFormed() ? view.ring().replicas() : node.config().cluster().replicas(),
        "ring", digest(view.ring()), "notices", new JsonArray(notices(node, view, reports)), "nodes",
        new JsonArray(nodes),
        "topology", new JsonArray(change), "slotsLeft", view.balance().slotsLeft(),
        "hotKeys", new JsonArray(hotKeys(reports, maySee)))
        .put("hiddenHotKeys", reports.stream().flatMap(of -> of.hotKeys().stream()).filter(maySee.negate())
            .map(key -> new HotName(key.database(), key.name(), key.isCut())).distinct().count())
        .put("keys", view.isFormed() ? keys(node, view) : 0)
        .put("refusingSlots", node.outage().failing().union(node.upkeep().proof().unproven()).size())
        .put("tolerance", new JsonArray(node.tolerance().lines()))
        .put("roundTrips", roundTrips(view, reports).map(ClusterJson::table).orElse(null));
  }

  /** Each key counts once, whatever its database and its number of replicas. */
  private static long keys(NodeState node, ClusterView view) {
    var peers = view.members().stream().filter(it -> view.isAlive(it.id()) && !it.id().equals(view.self().id()));
    return node.databaseSizes().plus(peers.toList()).keys().values().stream().mapToLong(Long::longValue).sum();
  }

  /** A node that has not reported its port is taken to be set up as this one. The host is null if it is unknown. */
  private static JsonObject console(Member member, Optional<NodeFigures> report, NodeState node) {
    var config = node.config();
    var details = report.flatMap(NodeFigures::details);
    return JsonObject.of("host", Address.isWildcard(member.host()) ? null : member.host(),
        "port", details.map(NodeFigures.Details::httpPort)
            .orElse(member.clientPort() + config.httpPort() - node.view().self().clientPort()),
        "isSecure", details.map(NodeFigures.Details::hasHttps).orElse(config.tls().hasHttps()));
  }

  private static Optional<RoundTripTable> roundTrips(ClusterView view, List<NodeFigures> reports) {
    var sites = view.ringMembers().stream()
        .collect(Collectors.toMap(Member::id, it -> new Site(it.name(), it.zone(), it.dataCenter())));
    var samples = reports.stream().filter(of -> sites.containsKey(of.node()))
        .flatMap(of -> of.roundTripsMicros().stream().filter(peer -> sites.containsKey(peer.getKey()))
            .map(peer -> new Sample(sites.get(of.node()), sites.get(peer.getKey()), peer.getValue())))
        .toList();
    return RoundTripTable.of(List.copyOf(sites.values()), samples);
  }

  private static JsonObject table(RoundTripTable table) {
    return JsonObject.of("between", table.between(), "names", new JsonArray(table.names()),
        "micros", new JsonArray(table.micros().stream().map(JsonArray::new).toList()),
        "longest", table.longest()
            .map(it -> JsonObject.of("from", it.from().node(), "to", it.to().node(), "micros", it.micros()))
            .orElse(null));
  }

  private static String digest(Ring ring) {
    return Long.toHexString(ring.digest());
  }

  private static JsonObject member(Member member, ClusterView view) {
    var part = view.balance().of(member.id());
    return JsonObject.of("id", member.id().toString(), "name", member.name(),
        "address", member.host() + ":" + member.clientPort(),
        "zone", view.ring().hasDataCenters() ? member.dataCenter() + "/" + member.zone() : member.zone(),
        "state", state(member, view), "keys", member.load().keys(), "diskBytes", member.load().diskBytes(),
        "slots", part.map(Balance.Part::held).orElse(null), "slotsComing", part.map(Balance.Part::coming).orElse(0));
  }

  private static String state(Member member, ClusterView view) {
    var standing = view.standing(member.id());
    if (standing != ClusterView.Standing.UP) {
      return standing.name().toLowerCase(Locale.ROOT);
    }
    if (!view.isFormed()) {
      return "founding";
    }
    if (view.isStopping(member.id())) {
      return "stopping";
    }
    return view.balance().of(member.id()).filter(part -> !part.member().isIn()).isPresent() ? "leaving" : "up";
  }

  private static JsonObject figures(NodeFigures of, ClusterView view) {
    var hintsFor = new JsonObject();
    of.details().ifPresent(it -> it.hints().forEach(owed -> hintsFor.put(view.name(owed.getKey()), owed.getValue())));
    var durations = new JsonObject();
    of.durations().forEach(bucket -> durations.put(bucket.getKey().toString(), bucket.getValue()));
    return JsonObject.of("startedAtMillis", of.startedAtMillis(), "steadyMillis", of.steadyMillis(), "requests",
        of.requests(), "errors", of.errors(), "repairs", of.repairs(), "hints", of.hints(), "clients", of.clients(),
        "durations", durations, "syncMicros", of.syncMicros())
        .put("hintsFor", hintsFor).put("slotsBehind", of.details().map(NodeFigures.Details::slotsBehind).orElse(0));
  }

  /** The most urgent first. */
  private static List<JsonObject> notices(NodeState node, ClusterView view, List<NodeFigures> reports) {
    var local = reports.stream()
        .collect(Collectors.toMap(of -> view.name(of.node()), NodeFigures::warnings, (first, again) -> first));
    return Stream.concat(
        Warnings.of(node, local).stream().map(it -> notice(it.kind().name().toLowerCase(Locale.ROOT), it.text())),
        view.advice().stream().map(advice -> notice("advice", advice.text()))).toList();
  }

  private static JsonObject notice(String kind, String text) {
    return JsonObject.of("kind", kind, "text", text);
  }

  private static List<JsonObject> hotKeys(List<NodeFigures> reports, Predicate<HotKey> maySee) {
    var rates = new HashMap<HotName, Double>();
    reports.stream().flatMap(of -> of.hotKeys().stream()).filter(maySee)
        .forEach(key -> rates.merge(new HotName(key.database(), key.name(), key.isCut()), key.requestsPerSecond(),
            Double::sum));
    return rates.entrySet().stream().sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).limit(MOST_HOT_KEYS)
        .map(hot -> JsonObject.of("key", ShownText.of(hot.getKey().key), "isCut", hot.getKey().isCut, "database",
            hot.getKey().database, "requestsPerSecond", hot.getValue()))
        .toList();
  }

  /**
   * Each range is its first slot, its replicas, and the nodes to which it is moving. A node is named by its place in
   * {@code nodes}.
   */
  static JsonObject ring(Ring ring) {
    var places = new HashMap<NodeId, Integer>();
    ring.members().forEach(member -> places.put(member.id(), places.size()));
    var ranges = new JsonArray();
    for (var range : ring.ranges()) {
      var list = ring.preferenceList(range.from());
      ranges.add(JsonArray.of(range.from(), new JsonArray(list.owned().nodes().stream().map(places::get).toList()),
          new JsonArray(list.nodes().stream().skip(list.owners()).map(places::get).toList())));
    }
    return JsonObject.of("digest", digest(ring), "ranges", ranges,
        "nodes", new JsonArray(ring.members().stream().map(member -> member.id().toString()).toList()));
  }

  static JsonObject slowCommands(List<TimeReports.AtNode> slowest, List<TimeReports.AtNode> latest, User user) {
    return JsonObject.of("slowest", slowCommands(slowest, user), "latest", slowCommands(latest, user));
  }

  private static JsonArray slowCommands(List<TimeReports.AtNode> entries, User user) {
    return new JsonArray(entries.stream().map(at -> {
      var times = at.entry().times();
      return JsonObject.of("node", at.node(), "endedAtMillis", at.entry().endedAtMillis(),
          "command", at.entry().command().wordsFor(user).stream().map(ShownText::of).collect(Collectors.joining(" ")),
          "micros", JsonObject.of("queue", times.queueMicros(), "execution", times.executionMicros(), "replicas",
              times.replicasMicros(), "disk", times.diskMicros(), "retries", times.retryMicros()));
    }).toList());
  }
}
