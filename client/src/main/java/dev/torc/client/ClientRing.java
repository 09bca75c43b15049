package dev.torc.client;

import dev.torc.client.ClientCall.Lane;
import dev.torc.client.ClusterAddress.Host;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The nodes of the cluster and the replicas of each slot, as KV.RING has last shown them. Any node serves any key, so
 * an outdated ring costs only time. The seeds stay as the last choice, so the client finds a cluster that has moved.
 *
 * <p>
 * Each client ranks the nodes at random, and sends a request to the best replica of its key. Its requests so meet at
 * few nodes, where they share writes to sockets and messages to peers. Many clients still spread over all nodes.
 */
final class ClientRing {
  private static final int SLOTS = 16_384;
  private static final char[] CRC = new char[256];
  private static final Route NO_ROUTE = new Route(List.of(), List.of());
  private static final Comparator<KnownNode> BY_RANK = Comparator.comparingInt(node -> node.rank);

  static {
    for (int i = 0; i < CRC.length; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ 0x1021;
      }
      CRC[i] = (char) crc;
    }
  }

  /** The replicas of a slot, the best one first. */
  private record Route(List<KnownNode> plain, List<KnownNode> ordered) {}

  /** A node, and its connection for a request. */
  record Choice(KnownNode node, NodeSocket socket) {}

  private static final Choice WAIT = new Choice(null, null);

  private final ClusterAddress cluster;
  private final Function<Host, KnownNode> newNode;
  private final Route[] routes = new Route[SLOTS];
  private Map<Host, KnownNode> byHost = new LinkedHashMap<>();
  /** The best one first. */
  private List<KnownNode> nodes;
  /** Any thread may read it. */
  private volatile RingIdentity identity = RingIdentity.UNKNOWN;
  /** That of the first node that has answered; null before. */
  private String dataCenter;
  private boolean isMinorityView;
  private DefaultLevel defaultLevel = DefaultLevel.BY_KEY;

  ClientRing(ClusterAddress cluster, Function<Host, KnownNode> newNode) {
    this.cluster = cluster;
    this.newNode = newNode;
    Arrays.fill(routes, NO_ROUTE);
    cluster.seeds().forEach(seed -> byHost.computeIfAbsent(seed, newNode));
    nodes = List.copyOf(byHost.values());
  }

  /** As in Redis Cluster: the CRC16 of the key, or of its hash tag. */
  static int slotOf(byte[] key) {
    int open = indexOf(key, '{', 0);
    int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
    boolean hasTag = close > open + 1;
    int crc = 0;
    for (int i = hasTag ? open + 1 : 0; i < (hasTag ? close : key.length); i++) {
      crc = ((crc << 8) ^ CRC[((crc >>> 8) ^ key[i]) & 0xff]) & 0xffff;
    }
    return crc % SLOTS;
  }

  private static int indexOf(byte[] key, char wanted, int from) {
    for (int i = from; i < key.length; i++) {
      if (key[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  List<KnownNode> nodes() {
    return nodes;
  }

  DefaultLevel defaultLevel() {
    return defaultLevel;
  }

  // ---- the choice of a node

  /** Null if the call must wait for a connection. The node of its last attempt is the last choice. */
  Choice choose(ClientCall call, long nowNanos) {
    var route = call.slot == ClientCall.NO_SLOT ? NO_ROUTE : routes[call.slot];
    var choice = first(call.lane == Lane.ORDERED ? route.ordered : route.plain, call, true, nowNanos);
    choice = choice == null ? first(nodes, call, true, nowNanos) : choice;
    if (choice == null && call.underWay == 0) {
      choice = anyNode(call, nowNanos);
    }
    return choice == null || choice.node == null ? null : choice;
  }

  /** Each attempt begins behind the node of the last one, so a call tries all nodes in turn. */
  private Choice anyNode(ClientCall call, long nowNanos) {
    var turned = new ArrayList<>(nodes);
    Collections.rotate(turned, call.node == null ? 0 : -1 - turned.indexOf(call.node));
    return first(turned, call, false, nowNanos);
  }

  private static Choice first(List<KnownNode> candidates, ClientCall call, boolean isChoosy, long nowNanos) {
    for (int i = 0; i < candidates.size(); i++) {
      var node = candidates.get(i);
      if (isChoosy && (node.equals(call.node) || !node.isHealthy(nowNanos))) {
        continue;
      }
      var socket = node.socket(call.lane, nowNanos);
      if (socket != null) {
        return new Choice(node, socket);
      }
      if (node.isWorthWaiting(call.lane, nowNanos)) {
        return WAIT;
      }
    }
    return null;
  }

  // ---- changes

  byte[][] question() {
    return TorcCommand.words("KV.RING", identity.version());
  }

  /** Whether the user has given this address. */
  boolean isSeed(KnownNode node) {
    return cluster.seeds().contains(node.host);
  }

  /**
   * What the server at the node's address must prove before it gets the password. A certificate proves enough, and the
   * user vouches for a seed. From any thread.
   */
  RingIdentity expectedAt(KnownNode node) {
    var options = cluster.options();
    return isSeed(node) || options.tls != null || options.password.isEmpty() ? RingIdentity.UNKNOWN : identity;
  }

  /**
   * Takes the first answer on a new connection, and fails if the connection must not be used. A seed may lead to any
   * node, and it need not show the ring. It may lead to a new cluster only if no other node is connected.
   */
  Future<Void> onFirstAnswer(KnownNode node, TorcReply answer, long askedNanos) {
    boolean isKnown = identity.matches(answer);
    boolean isTrusted = isSeed(node) && (isKnown || identity.cluster().isEmpty() || maySeedAnswer(node, answer));
    if (isKnown || isTrusted) {
      onAnswer(node, answer, askedNanos);
    }
    return isTrusted ? Future.succeededFuture() : check(node, answer);
  }

  private boolean maySeedAnswer(KnownNode seed, TorcReply answer) {
    return answer.isError()
        ? !answer.asText().startsWith("ERR unknown command")
        : nodes.stream().allMatch(other -> other.equals(seed) || other.connections() == 0);
  }

  /** Fails unless the answer comes from the node that has announced this address. From any thread. */
  Future<Void> check(KnownNode node, TorcReply answer) {
    return identity.matches(answer) && answer.field("name").asText().equals(node.name)
        ? Future.succeededFuture()
        : Future.failedFuture(new IOException("the server there is not the expected node of this cluster"
            + (answer.isError() ? ": " + answer.asText() : "")));
  }

  /** An error changes nothing: the node may be starting, or the user may lack the right. */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  void onAnswer(KnownNode source, TorcReply answer, long askedNanos) {
    if (answer.kind() != TorcReply.Kind.MAP) {
      return;
    }
    source.onAnswer(answer, askedNanos, System.nanoTime());
    dataCenter = dataCenter == null ? answer.field("data-center").asText() : dataCenter;
    identity = identity.after(answer);
    defaultLevel = DefaultLevel.of(answer);
    if (!answer.field("nodes").isNil() && !cluster.options().isSeedsOnly) {
      follow(answer.field("nodes").asList(), answer.field("slots").asList());
    }
    if (isMinorityView) {
      source.avoid(System.nanoTime());
    }
  }

  /** A node that reaches no majority may be the one that is cut off. So its view of the others does not count. */
  private void follow(List<TorcReply> members, List<TorcReply> ranges) {
    isMinorityView = isMinority(members);
    var former = byHost;
    byHost = new LinkedHashMap<>();
    former.values().forEach(node -> node.isPreferred = false);
    Function<Host, KnownNode> known = host -> former.containsKey(host) ? former.remove(host) : newNode.apply(host);
    var listed = new ArrayList<KnownNode>();
    var inZone = new HashSet<KnownNode>();
    for (var member : members) {
      var host = new Host(member.field("host").asText(), (int) member.field("port").asLong());
      var node = host.name().isEmpty() ? null : byHost.computeIfAbsent(host, known);
      listed.add(node);
      if (node != null) {
        node.name = member.field("name").asText();
        node.isPreferred = (isMinorityView || isUp(member)) && member.field("data-center").asText().equals(dataCenter);
        if (member.field("zone").asText().equals(cluster.options().zone)) {
          inZone.add(node);
        }
      }
    }
    var all = new ArrayList<>(byHost.values());
    var zoneFirst = Comparator.<KnownNode, Boolean>comparing(node -> !inZone.contains(node));
    all.sort(zoneFirst.thenComparing(BY_RANK));
    for (var seed : cluster.seeds()) {
      if (!byHost.containsKey(seed)) {
        all.add(byHost.computeIfAbsent(seed, known));
      }
    }
    nodes = List.copyOf(all);
    route(ranges, listed, zoneFirst);
    former.values().forEach(node -> node.retire("the node " + node.host + " has left the cluster"));
  }

  static boolean isMinority(List<TorcReply> members) {
    return 2 * members.stream().filter(ClientRing::isUp).count() <= members.size();
  }

  private static boolean isUp(TorcReply member) {
    return member.field("state").asText().equals("up");
  }

  /** A range is its first and last slot, its executor, and its replicas. */
  private void route(List<TorcReply> ranges, List<KnownNode> listed, Comparator<KnownNode> zoneFirst) {
    var shared = new HashMap<Route, Route>();
    for (var range : ranges) {
      var numbers = range.asList().stream().map(number -> (int) number.asLong()).toList();
      var replicas = numbers.stream().skip(3).map(listed::get).filter(Objects::nonNull)
          .sorted(zoneFirst.thenComparing(BY_RANK)).toList();
      var executor = listed.get(numbers.get(2));
      var route = new Route(replicas,
          replicas.stream().sorted(zoneFirst.thenComparing(node -> !node.equals(executor))).toList());
      Arrays.fill(routes, numbers.get(0), numbers.get(1) + 1, shared.computeIfAbsent(route, same -> same));
    }
  }
}
