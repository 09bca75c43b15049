package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.cluster.Threads;
import dev.torc.cluster.sim.cluster.Troubles;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A healthy cluster with distances, exact time and the default settings of a real node. Only the network and the syncs
 * take time. Nodes have gossip, and have measured their links.
 *
 * <pre>
 * var wan = new Wan().regions(20, 70, 80);
 * assertThat(wan.cost(2, "HSET h f v").roundTrips()).isOne();
 * assertThat(wan.troubles()).isEmpty();
 * </pre>
 */
class Wan extends Schedule {
  static final long SYNC_MILLIS = 2;
  static final long UNLIMITED = 0;
  private static final long DOWN_AFTER_MILLIS = 4_000;
  /** The estimates of the links have settled by then, and no peer counts as new. */
  static final long WARM_MILLIS = 6_000;
  /** Within this time after a reply, all replicas have the outcome. */
  private static final long SETTLED_MILLIS = 300;

  /**
   * @param roundTrips how often the time holds the round trip from the client's node to its nearest majority
   * @param syncs of all nodes, also after the reply
   * @param messages that coordinators send to peers, also after the reply. Answers do not count. Both counts include
   *   the work of other clients
   */
  record Cost(String reply, long millis, long roundTrips, long syncs, long messages) {}

  /** A client that sends its next command some time after each reply. */
  final class Client {
    final List<SimReply> replies = new ArrayList<>();
    final List<Long> millis = new ArrayList<>();
    private final SimConnection connection;
    private final long thinkMillis;
    private final IntFunction<String> lines;
    private boolean isStopped;
    private boolean waits;

    private Client(SimConnection connection, long thinkMillis, IntFunction<String> lines) {
      this.connection = connection;
      this.thinkMillis = thinkMillis;
      this.lines = lines;
    }

    private void next() {
      long sentMillis = now();
      waits = !isStopped;
      if (waits) {
        connection.send(lines.apply(replies.size()), reply -> {
          waits = false;
          replies.add(reply);
          millis.add(now() - sentMillis);
          cluster.kernel().after(thinkMillis, this::next);
        });
      }
    }

    List<SimReply> errors() {
      return replies.stream().filter(reply -> reply.text().startsWith("-")).toList();
    }

    long medianMillis() {
      return millis.stream().sorted().toList().get(millis.size() / 2);
    }

    long longestMillis() {
      return Collections.max(millis);
    }
  }

  private final List<Client> clients = new ArrayList<>();
  private Troubles troubles;
  private Consumer<SimNetwork> layout;
  int loops = 1;

  @Override
  public CoordinatorConfig config() {
    return new CoordinatorConfig(2_000, 50, 8 << 10, 20_000, SimConfig.SKEW_MILLIS, SiblingLimits.NONE, 500, 60_000);
  }

  @Override
  public Threads threads(Threads drawn) {
    return new Threads(loops, 1);
  }

  /** Nodes 0, 1 and 2 are at the places A, B and C, with these round trips in milliseconds. */
  Wan regions(long ab, long ac, long bc) {
    return regions(List.of(0, 1, 2), ab, ac, bc);
  }

  /** @param nodes those at A, B and C */
  Wan regions(List<Integer> nodes, long ab, long ac, long bc) {
    return start(SimConfig.calm(3, SimConfig.Sync.EVERYSEC, DOWN_AFTER_MILLIS), network -> {
      network.setDistance(nodes.get(0), nodes.get(1), ab, UNLIMITED);
      network.setDistance(nodes.get(0), nodes.get(2), ac, UNLIMITED);
      network.setDistance(nodes.get(1), nodes.get(2), bc, UNLIMITED);
    });
  }

  /** Six nodes. The even ones are in one data centre and the odd ones in the other, with 1 ms within each. */
  Wan twoCenters(int replicas, long roundTripMillis, long megabits) {
    var config = SimConfig.calm(6, SimConfig.Sync.EVERYSEC, DOWN_AFTER_MILLIS).withCenters(2).withReplicas(replicas);
    return start(config, network -> {
      for (int one = 0; one < config.nodes(); one++) {
        for (int other = 0; other < one; other++) {
          boolean isLocal = one % 2 == other % 2;
          network.setDistance(one, other, isLocal ? 1 : roundTripMillis, isLocal ? UNLIMITED : megabits);
        }
      }
    });
  }

  private Wan start(SimConfig config, Consumer<SimNetwork> distances) {
    layout = distances;
    begin(config, false);
    troubles = new Troubles(cluster);
    pass(WARM_MILLIS);
    return this;
  }

  @Override
  void beforeStart() {
    cluster.gossip();
    cluster.useExactTime(SYNC_MILLIS);
    layout.accept(cluster.network());
  }

  /** Changes all links of the node. */
  void move(int node, long roundTripMillis, long megabits) {
    IntStream.range(0, cluster.nodes().size()).filter(peer -> peer != node)
        .forEach(peer -> cluster.network().setDistance(node, peer, roundTripMillis, megabits));
  }

  /** The round trip from the node to the nearest majority of all nodes. */
  long majorityMillis(int node) {
    var network = cluster.network();
    return IntStream.range(0, cluster.nodes().size())
        .mapToLong(peer -> network.delayMillis(node, peer) + network.delayMillis(peer, node)).sorted()
        .toArray()[cluster.nodes().size() / 2];
  }

  /** Sends a command at the default level through a new connection. */
  Cost cost(int node, String line) {
    return cost(node, reply -> connect(node).send(line, reply));
  }

  /** @param commands sends them through the node, and passes the last reply to its argument */
  Cost cost(int node, Consumer<Consumer<SimReply>> commands) {
    long syncs = cluster.costs().syncs();
    long messages = cluster.costs().messages();
    long sentMillis = now();
    var replies = new TreeMap<Long, SimReply>();
    commands.accept(reply -> replies.put(now() - sentMillis, reply));
    passUntil(() -> !replies.isEmpty());
    pass(clients.isEmpty() ? SETTLED_MILLIS : 0);
    long millis = replies.firstKey();
    return new Cost(replies.get(millis).text(), millis, millis / majorityMillis(node), cluster.costs().syncs() - syncs,
        cluster.costs().messages() - messages);
  }

  /** @param lines the command for each turn, counted from 0 */
  Client client(SimConnection connection, long thinkMillis, IntFunction<String> lines) {
    clients.add(new Client(connection, thinkMillis, lines));
    clients.getLast().next();
    return clients.getLast();
  }

  /** Waits for the last reply of each client. */
  void stopClients() {
    clients.forEach(client -> client.isStopped = true);
    for (int i = 0; i < 100 && clients.stream().anyMatch(client -> client.waits); i++) {
      pass(100);
    }
    assertThat(clients).as("clients without their last reply").noneMatch(client -> client.waits);
  }

  /** What must not happen on a healthy network, however slow it is. */
  List<String> troubles() {
    var found = new ArrayList<>(troubles.found());
    if (count(Effect.Event.STRONG_HANDED_ON) > 0) {
      found.add(count(Effect.Event.STRONG_HANDED_ON) + " requests changed their executor");
    }
    clients.forEach(client -> client.errors().stream().limit(1).forEach(error -> found.add(error.text())));
    cluster.violations().found().forEach((invariant, first) -> found.add(invariant + " " + first));
    return found;
  }

  int countAll(Predicate<Effect.Event> events) {
    return Stream.of(Effect.Event.values()).filter(events).mapToInt(this::count).sum();
  }

  long now() {
    return cluster.kernel().now();
  }
}
