package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.oneserver.OneServerWorkload;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.Network.Loss;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A cluster grows from one node to three and to five, while the clients of a {@link OneServerWorkload} and the
 * {@link OneServerListeners} use it. At each size it has a kill and a power cut of all nodes. With several nodes it
 * also has slow links while slots move, and a partition. Each fault lasts until it has shown its effect, and the
 * clients have had further results. {@code -Doneserver.seed=N} draws other commands and victims.
 */
final class OneServerRun {
  private static final long SEED = Long.getLong("oneserver.seed", 1);
  private static final int MAX_NODES = 5;
  /** The clients get so many results before, during and after a fault that leaves a majority. */
  private static final int RESULTS = TestSize.of(150, 1_500);
  /** A partition holds a move up, so the short size has one only afterwards. */
  private static final boolean PARTS_MOVES = TestSize.of(false, true);
  /** A link sends a larger value in pieces. */
  private static final int LARGE_BYTES = 70_000;
  private static final Duration LIMIT = Duration.ofSeconds(180);

  private final Random random = new Random(SEED);
  private final long beginNanos = System.nanoTime();
  private final OneServerWorkload workload = new OneServerWorkload(new Random(SEED), this::millis, LARGE_BYTES);
  private NetworkedCluster cluster;
  private List<PowerSupply> machines;

  private OneServerRun() {}

  /** Describes what one server could not have answered. Fails if a fault has no effect, or few requests succeed. */
  static Optional<String> violationWith(String... settings) {
    return new OneServerRun().run(settings);
  }

  private Optional<String> run(String... settings) {
    NativeCode.assumePossible();
    OneServerListeners listeners;
    try (var prepared = NetworkedCluster.prepare("one-server", MAX_NODES, settings)) {
      cluster = prepared;
      machines = IntStream.range(0, MAX_NODES).mapToObj(node -> PowerSupply.of(cluster, node)).toList();
      cluster.found(1);
      var clients = OneServerClients.start(cluster, workload, random);
      listeners = new OneServerListeners(cluster, random);
      try (clients; listeners) {
        awaitResults();
        stopProcesses();
        for (int nodes = 3; nodes <= MAX_NODES; nodes += 2) {
          grow(nodes);
          stopProcesses();
        }
      }
      clients.readFinally();
    }
    report("all keys are read");
    var tally = workload.tally();
    assertThat(tally.results()).as("results, of %s", tally).isGreaterThan(tally.failed() / 2);
    assertThat(workload.listings()).as("listings of keys, beside the final one").isGreaterThan(1);
    var violation = workload.violation().or(listeners::violation);
    report("seed " + SEED + ": " + violation.orElse("one server"));
    return violation;
  }

  private void grow(int nodes) {
    report("slots move to " + nodes + " nodes");
    cluster.grow(nodes);
    slowLinks();
    if (PARTS_MOVES) {
      partition();
    }
    Eventually.that("all slots are where they belong", LIMIT, () -> {
      try (var socket = cluster.connect(0)) {
        var text = socket.call("KV.TOPOLOGY").toString();
        return text.contains(", " + nodes + " members") && text.contains("all slots are where they belong");
      }
    });
    partition();
  }

  private void slowLinks() {
    var slow = shuffledNodes().subList(0, 2);
    report("slow links at " + slow);
    for (int i = 0; i < slow.size(); i++) {
      int delayMillis = 5 + 20 * i;
      cluster.network().place(slow.get(i), delayMillis);
      long begin = millis();
      try (var socket = cluster.connect(slow.get(i))) {
        socket.call("PING");
      }
      assertThat(millis() - begin).as("the round trip to a slow node").isGreaterThanOrEqualTo(2L * delayMillis);
    }
    awaitResults();
    slow.forEach(cluster.network()::bringNear);
  }

  private void partition() {
    var nodes = shuffledNodes();
    var minority = nodes.subList(0, nodes.size() / 2);
    report("partition of " + minority);
    cluster.network().apply(Loss.between(minority, nodes.subList(minority.size(), nodes.size())));
    Eventually.that("the minority lacks a replica", LIMIT, () -> {
      try (var socket = cluster.connect(minority.getFirst())) {
        return socket.call("KV.GET", "probe", "LEVEL", "ALL") instanceof RespSocket.ErrorReply;
      }
    });
    awaitResults();
    cluster.network().heal();
    cluster.awaitAllUp();
  }

  private void stopProcesses() {
    int victim = shuffledNodes().getFirst();
    report("kill of " + victim);
    cluster.kill(victim);
    // In a cluster, the victim stays down. So the others alone have the last writes before their power fails.
    if (cluster.started() == 1) {
      cluster.restart(victim);
    }
    awaitResults();

    report("power cut of all nodes");
    var nodes = shuffledNodes();
    nodes.parallelStream().forEach(cluster::kill);
    nodes.forEach(node -> machines.get(node).cut(Tear.values()[random.nextInt(Tear.values().length)]));
    nodes.forEach(cluster::revive);
    cluster.awaitAllUp();
    awaitResults();
  }

  private void awaitResults() {
    int wanted = workload.tally().results() + RESULTS;
    Eventually.that("the clients get results", LIMIT, () -> workload.tally().results() >= wanted);
  }

  private List<Integer> shuffledNodes() {
    var nodes = new ArrayList<>(IntStream.range(0, cluster.started()).boxed().toList());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  private long millis() {
    return (System.nanoTime() - beginNanos) / 1_000_000;
  }

  private void report(String event) {
    System.out.printf("one server, %6d ms, %s: %s%n", millis(), workload.tally(), event);
  }
}
