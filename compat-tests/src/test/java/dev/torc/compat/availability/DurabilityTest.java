package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.history.Counters;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Acknowledged writes survive whatever happens to the nodes. Every test leaves three running nodes. */
@Tag("system")
@OnEightCores
class DurabilityTest {
  private static final long EXPIRES_AT = 4_102_444_800_123L;
  private static final int READS = 200;
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    // Shorter than a node hangs. So a request that waits for that node fails.
    cluster = Cluster.start("durability", 3, Cluster.sloppy("request.timeout=4s"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static List<Integer> ports(int... nodes) {
    var ports = new ArrayList<Integer>();
    for (int node : nodes) {
      ports.add(cluster.port(node));
    }
    return ports;
  }

  /** A key may hold a later value than the acknowledged one, from a write that was in progress. */
  private static void assertReadable(Map<String, String> acknowledged, int... nodes) {
    assertThat(acknowledged).isNotEmpty();
    var keys = List.copyOf(acknowledged.keySet());
    for (int node : nodes) {
      try (var socket = cluster.connect(node)) {
        var words = new ArrayList<>(List.of("MGET"));
        words.addAll(keys);
        var values = (List<?>) socket.call(words.toArray(String[]::new));
        for (int i = 0; i < keys.size(); i++) {
          assertThat(values.get(i)).as(keys.get(i) + " through node " + node).isNotNull();
          assertThat(Long.parseLong((String) values.get(i))).as(keys.get(i) + " through node " + node)
              .isGreaterThanOrEqualTo(Long.parseLong(acknowledged.get(keys.get(i))));
        }
      }
    }
  }

  @Test
  @Tag("long")
  void aRestartOfTheWholeClusterKeepsItsData() {
    var load = Load.on("restart", ports(0, 1, 2));
    load.awaitProgress(2_000);
    var acknowledged = load.stop();
    assertThat(load.failures()).isEmpty();
    assertThat(cluster.down().out()).contains("Stopped n1, n2, n3");
    cluster.up();
    assertReadable(acknowledged, 0, 1, 2);
  }

  @Test
  @Tag("long")
  void theDeathOfOneNodeAfterTheOtherFailsNoRequestOfTheOthersLosesNothingAndCountsNothingTwice() {
    try (var counters = Counters.start("count:one:", 6, 3, cluster::connect)) {
      for (int node = 0; node < 3; node++) {
        counters.awaitProgress(300);
        assertOthersGoOnWithout(node);
        counters.awaitProgress(300);
      }
      try (var socket = cluster.connect(2)) {
        counters.assertNothingLost(socket);
      }
    }
  }

  private static void assertOthersGoOnWithout(int dead) {
    int[] others = {(dead + 1) % 3, (dead + 2) % 3};
    var pids = Arrays.stream(others).mapToLong(cluster::pid).toArray();
    var load = Load.on("death:" + dead, ports(others));
    load.awaitProgress(500);
    cluster.kill(dead);
    load.awaitProgress(500);
    var early = load.stop();
    assertThat(load.failures()).isEmpty();
    assertReadable(early, others);
    var missed = Load.on("missed:" + dead, ports(others));
    missed.awaitProgress(500);
    var late = missed.stop();
    assertThat(missed.failures()).isEmpty();
    assertThat(cluster.up().out()).contains("Already running: n", "Starting n" + (dead + 1) + " in");
    assertThat(Arrays.stream(others).mapToLong(cluster::pid).toArray()).isEqualTo(pids);
    assertReadable(early, 0, 1, 2);
    assertReadable(late, dead, others[0], others[1]);
  }

  /** Other tests make the disk slow. A node then depends on the other two, also on the one that is about to hang. */
  @Test
  @Tag("alone")
  @Tag("long")
  void aNodeThatHangsHoldsUpNoRequestOfTheOthers() {
    long hung = cluster.pid(2);
    var load = Load.on("hang", ports(0, 1));
    load.awaitProgress(1_000);
    Torc.signal("STOP", hung);
    try {
      load.awaitProgress(500);
      Eventually.pass(Duration.ofSeconds(5));
      load.awaitProgress(500);
    } finally {
      Torc.signal("CONT", hung);
    }
    load.awaitProgress(500);
    var acknowledged = load.stop();
    assertThat(load.failures()).isEmpty();
    cluster.awaitAllUp();
    assertReadable(acknowledged, 2, 1, 0);
  }

  /** For some seconds gossip still has the node as up. Then only the first reads ask it, and wait for it. */
  @Test
  @Tag("long")
  void aNodeThatHangsCostsReadsOnlyUntilThatIsNoticed() throws Exception {
    long hung = cluster.pid(2);
    cluster.awaitAllUp();
    try (var socket = cluster.connect(0)) {
      for (int i = 0; i < READS; i++) {
        assertThat(socket.call("SET", "slow:" + i, "v")).isEqualTo("OK");
      }
      // For a while, a node that has just started is asked last in any case.
      Eventually.that("it is asked as others are", Duration.ofSeconds(60), () -> {
        double before = lookups(2);
        readAll(socket);
        return lookups(2) - before > READS / 4.0;
      });
      Torc.signal("STOP", hung);
      try {
        Eventually.that("no read waits for it any more", Duration.ofSeconds(60), () -> {
          double before = askedMore();
          readAll(socket);
          return askedMore() == before;
        });
      } finally {
        Torc.signal("CONT", hung);
      }
    }
    cluster.awaitAllUp();
  }

  private static void readAll(RespSocket socket) {
    for (int i = 0; i < READS; i++) {
      assertThat(socket.call("GET", "slow:" + i)).isEqualTo("v");
    }
  }

  /** How many reads of node 0 have asked a further replica, because the first ones were late. */
  private static double askedMore() throws Exception {
    return metric(0, "torc_coordination_events_total{event=\"asked_more\"}");
  }

  /** The number of records that a node has looked up, in memory and on its disk. */
  private static double lookups(int node) throws Exception {
    return metric(node, "torc_storage_hot_hits_total") + metric(node, "torc_storage_hot_misses_total");
  }

  private static double metric(int node, String name) throws Exception {
    return Double.parseDouble(cluster.metrics(node).lines().filter(line -> line.startsWith(name + " ")).findFirst()
        .orElseThrow().substring(name.length() + 1));
  }

  /** A plain SET would replace the newer value, because it supersedes what its coordinator holds when it runs. */
  @Test
  void aWriteThatANodeSleptOverStandsBesideWhatItsContextHasNotSeen() {
    long asleep = cluster.pid(2);
    try (var others = cluster.connect(0)) {
      String seen = KvReply.call(others, "KV.SET", "slept", "first", "LEVEL", "ALL").context();
      Torc.signal("STOP", asleep);
      try (var givenUp = cluster.connect(2)) {
        givenUp.send(RespSocket.command("KV.SET", "slept", "late", "CONTEXT", seen));
      }
      assertThat(others.call("SET", "slept", "newer")).isEqualTo("OK");
      Torc.signal("CONT", asleep);
      Eventually.that("the late write stands beside the newer one", Duration.ofSeconds(60),
          () -> KvReply.call(others, "KV.GET", "slept").siblings().size() == 2);
      assertThat(KvReply.call(others, "KV.GET", "slept").siblings()).containsExactlyInAnyOrder("late", "newer");
    } finally {
      Torc.signal("CONT", asleep);
    }
  }

  @Test
  void theDeathOfAllWhileTheyWriteAndCountLosesNothingAcknowledgedAndNoExpiry() {
    writeExpiries();
    try (var counters = Counters.start("count:all:", 6, 3, cluster::connect)) {
      var load = Load.on("all", ports(0, 1, 2));
      counters.awaitProgress(500);
      load.awaitProgress(2_000);
      for (int node = 0; node < 3; node++) {
        cluster.kill(node);
      }
      var acknowledged = load.stop();
      cluster.up();
      assertReadable(acknowledged, 0, 1, 2);
      assertExpireOnEveryReplica();
      counters.awaitProgress(500);
      try (var socket = cluster.connect(1)) {
        counters.assertNothingLost(socket);
      }
    }
  }

  /** Writes one key to all replicas. A replica misses another key, and gets it by read repair. */
  private static void writeExpiries() {
    cluster.kill(1);
    try (var socket = cluster.connect(0)) {
      assertThat(socket.call("SET", "expiry:repaired", "v", "PXAT", Long.toString(EXPIRES_AT))).isEqualTo("OK");
    }
    cluster.up();
    cluster.awaitAllUp();
    try (var socket = cluster.connect(2)) {
      assertThat(socket.call("KV.GET", "expiry:repaired", "LEVEL", "ALL")).isInstanceOf(List.class);
      assertThat(socket.call("KV.SET", "expiry:written", "v", "PXAT", Long.toString(EXPIRES_AT), "LEVEL", "ALL"))
          .isInstanceOf(List.class);
    }
    assertExpireOnEveryReplica();
  }

  /** Reads the expiries from each replica alone. */
  private static void assertExpireOnEveryReplica() {
    for (int node = 0; node < 3; node++) {
      try (var socket = cluster.connect(node)) {
        assertThat(socket.call("KV.LEVEL", "READ", "ONE")).isEqualTo("OK");
        for (var key : List.of("expiry:repaired", "expiry:written")) {
          assertThat(socket.call("PEXPIRETIME", key)).as(key + " through node " + node).isEqualTo(EXPIRES_AT);
        }
      }
    }
  }
}
