package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.process.OnEightCores;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All machines of a cluster lose their power at the same moment. Every test leaves three running nodes. */
@Tag("system")
@OnEightCores
class ClusterPowerCutTest {
  private static final int NODES = 3;
  private static final int WRITES = TestSize.of(300, 3_000);
  /** Its merge takes several pages of the log. */
  private static final String VALUE = "v".repeat(3 * Tear.PAGE_BYTES);
  /** After this time, a periodic sync has probably saved a merge. The test then writes again. */
  private static final Duration MERGE_WAIT = Duration.ofMillis(200);

  private static NetworkedCluster cluster;
  private static List<PowerSupply> machines;

  @BeforeAll
  static void start() {
    NativeCode.assumePossible();
    cluster = NetworkedCluster.prepare("power", NODES, "cluster.read-level=sloppy", "cluster.write-level=sloppy",
        "request.timeout=10s", "clock.max-skew=1s");
    machines = IntStream.range(0, NODES).mapToObj(node -> PowerSupply.of(cluster, node)).toList();
    cluster.start();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void whatWasSyncedBeforeItWasAcknowledgedIsThereAfterwards() {
    var load = Load.at("power", IntStream.range(0, NODES).mapToObj(cluster::address).toList());
    try (load) {
      load.awaitProgress(WRITES);
      IntStream.range(0, NODES).parallel().forEach(cluster::kill);
    }
    var acknowledged = load.stop();
    cutAndStart(List.of(Tear.CUT, Tear.HOLES, Tear.GARBAGE));
    assertThat(acknowledged).isNotEmpty();
    var keys = List.copyOf(acknowledged.keySet());
    var found = (List<?>) ask(Stream.concat(Stream.of("MGET"), keys.stream()).toArray(String[]::new));
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      assertThat(found.get(i)).as(key).isNotNull();
      // A write that was in progress may be there as well.
      assertThat(Long.parseLong((String) found.get(i))).as(key)
          .isBetween(Long.parseLong(acknowledged.get(key)), Long.parseLong(acknowledged.get(key)) + 300);
    }
  }

  // .ci/long also runs: tests.full=true
  static Stream<List<Tear>> tears() {
    var mixed = Stream.of(List.of(Tear.HOLES, Tear.ZEROS, Tear.ZEROS));
    return TestSize.of(mixed, Stream.of(Tear.values()).map(tear -> List.of(tear, tear, tear)));
  }

  /** The votes of a batch are synced before its reply. Its writes follow them in the log, and are synced later. */
  @ParameterizedTest
  @MethodSource("tears")
  void anOrderedWriteSurvivesWhenTheLogsOfAllReplicasAreTornBehindItsVotes(List<Tear> tears) {
    var list = "list:" + tears;
    var acknowledged = new ArrayList<String>();
    Eventually.that("each log has something to lose", Duration.ofSeconds(120), () -> {
      var item = acknowledged.size() + VALUE;
      assertThat(ask("RPUSH", list, item)).isEqualTo(acknowledged.size() + 1L);
      acknowledged.add(item);
      return suspendAllWithUnsyncedWrites();
    });
    assertThat(cutAndStart(tears)).allMatch(lost -> lost > 0);
    assertThat(ask("LLEN", list)).isEqualTo((long) acknowledged.size());
    assertThat(ask("LRANGE", list, "0", "-1")).isEqualTo(acknowledged);
  }

  /** A replica merges a batch some milliseconds after the reply, so the suspension waits for that. */
  private static boolean suspendAllWithUnsyncedWrites() throws IOException {
    long deadline = System.nanoTime() + MERGE_WAIT.toNanos();
    while (!allHaveUnsyncedWrites() && System.nanoTime() < deadline) {
      Eventually.pass(Duration.ofMillis(5));
    }
    IntStream.range(0, NODES).parallel().forEach(cluster::suspend);
    if (allHaveUnsyncedWrites()) {
      return true;
    }
    IntStream.range(0, NODES).forEach(node -> cluster.signal("CONT", node));
    return false;
  }

  private static boolean allHaveUnsyncedWrites() throws IOException {
    for (var machine : machines) {
      if (machine.unsynced() < VALUE.length()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the bytes that the log of each node has lost. */
  private static List<Long> cutAndStart(List<Tear> tears) {
    var lost = IntStream.range(0, NODES).mapToObj(node -> machines.get(node).cut(tears.get(node))).toList();
    IntStream.range(0, NODES).forEach(cluster::revive);
    cluster.awaitAllUp();
    IntStream.range(0, NODES)
        .forEach(node -> Eventually.that("node " + node + " has caught up", Duration.ofSeconds(100),
            () -> {
              try (var socket = cluster.connect(node)) {
                return socket.call("INFO", "torc").toString().contains("catching_up:no");
              }
            }));
    return lost;
  }

  private static Object ask(String... words) {
    try (var socket = cluster.connect(0)) {
      return socket.call(words);
    }
  }
}
