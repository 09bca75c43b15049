package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.protocol.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that start while one of three nodes is dead: first at once, then when the node counts as down. */
@OnEightCores
@Tag("long")
class DeadNodeTest {
  private static final int KEYS = 60;
  private static final int DEAD = 0;

  private static final Map<ClusterWork, ClusterWork.Summary> AT_ONCE = new EnumMap<>(ClusterWork.class);
  private static final Map<ClusterWork, ClusterWork.Summary> WHEN_DOWN = new EnumMap<>(ClusterWork.class);
  private static Cluster cluster;
  private static BitSet slotsOfDead;

  @BeforeAll
  static void killOneNode() {
    for (var client : ClusterWork.values()) {
      Requirement.check(client.isInstalled(),
          "no " + client + "; install it (Debian: apt install python3-redis; with Node.js 26:"
              + " npm ci --prefix compat-tests/src/test/programs)");
    }
    cluster = Cluster.start("dead-node", 3, "engine.fsync=everysec", "request.timeout=10s");
    // The first write through a node loads classes there and at the replicas. On a busy machine that takes seconds.
    for (int node = 0; node < cluster.size(); node++) {
      assertThat(call(node, "SET", "first", "v")).isEqualTo("OK");
    }
    slotsOfDead = slotsAt(cluster.clusterPort(DEAD));
    cluster.kill(DEAD);
    runAllAtOnce();
    Eventually.that("the dead node counts as down", Duration.ofSeconds(60), () -> List.of(1, 2).stream()
        .allMatch(node -> call(node, "CLUSTER", "NODES").toString().contains(" master,fail,")));
    call(1, "FLUSHALL");
    for (var client : ClusterWork.values()) {
      WHEN_DOWN.put(client, client.run(cluster.ports(), "down-" + client, KEYS));
    }
  }

  private static void runAllAtOnce() {
    var runs = new EnumMap<ClusterWork, CompletableFuture<ClusterWork.Summary>>(ClusterWork.class);
    try (var threads = Executors.newFixedThreadPool(ClusterWork.values().length)) {
      for (var client : ClusterWork.values()) {
        runs.put(client, CompletableFuture.supplyAsync(() -> runOnceItStarts(client), threads));
      }
      runs.forEach((client, run) -> AT_ONCE.put(client, run.join()));
    }
  }

  /** A client that connects to every node at its start may fail to start until the dead one counts as down. */
  private static ClusterWork.Summary runOnceItStarts(ClusterWork client) {
    var summary = new AtomicReference<ClusterWork.Summary>();
    Eventually.that(client + " starts", Duration.ofSeconds(60), () -> {
      summary.set(client.run(cluster.ports(), "once-" + client, KEYS));
      return true;
    });
    return summary.get();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static Object call(int node, String... words) {
    try (var socket = cluster.connect(node)) {
      return socket.call(words);
    }
  }

  /** The slots that node 1 announces at this port. */
  private static BitSet slotsAt(int port) {
    var slots = new BitSet();
    for (Object entry : (List<?>) call(1, "CLUSTER", "SLOTS")) {
      var range = (List<?>) entry;
      if (((List<?>) range.get(2)).get(1).equals((long) port)) {
        slots.set(((Long) range.get(0)).intValue(), ((Long) range.get(1)).intValue() + 1);
      }
    }
    return slots;
  }

  @ParameterizedTest
  @EnumSource
  void onlyRequestsToTheDeadNodeFailUntilItCountsAsDown(ClusterWork client) {
    assertThat(AT_ONCE.get(client).failed())
        .allMatch(failure -> slotsOfDead.get(Slot.of(Bytes.of(failure.split(" ")[0]))));
  }

  @ParameterizedTest
  @EnumSource
  void noRequestFailsOnceItCountsAsDown(ClusterWork client) {
    assertThat(WHEN_DOWN.get(client).failed()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void eachKeyIsCountedOnceAndScannedWithoutIt(ClusterWork client) {
    var seen = WHEN_DOWN.get(client);
    assertThat(List.of(seen.size(), seen.different())).containsOnly((long) KEYS);
  }

  @Test
  void aClientWithOneAddressSeesAllKeysWithoutIt() {
    var words = new ArrayList<>(List.of("MSET"));
    for (int i = 0; i < KEYS; i++) {
      words.addAll(List.of("plain:" + i, "v"));
    }
    assertThat(call(1, words.toArray(String[]::new))).isEqualTo("OK");
    assertThat(call(2, "DBSIZE")).isEqualTo((long) KEYS);
    assertThat((List<?>) call(2, "KEYS", "*")).hasSize(KEYS);
    assertThat(call(1, "FLUSHALL")).isEqualTo("OK");
  }

  @Test
  void theDeadNodeIsAnnouncedNowhere() {
    assertThat(slotsAt(cluster.clusterPort(DEAD)).isEmpty()).isTrue();
  }
}
