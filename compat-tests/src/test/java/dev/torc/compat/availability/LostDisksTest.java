package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Most replicas lose their data. The cluster refuses their slots until an operator accepts that. */
@Tag("system")
@OnEightCores
class LostDisksTest {
  private static final int KEYS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final String STATE = "n2, n3 have lost the votes with the disk. If the former disks still exist,"
      + " start the nodes with them. Otherwise run: torc topology recover";
  private static final String REMEDY = "torc topology accept-loss";
  private static final String LOSS = "16384 of 16384 slots may lack acknowledged writes, because data of ";
  private static final List<String> REFUSED = List.of("GET key0", "KV.GET key0 LEVEL ONE", "KV.GET key0 LEVEL SLOPPY",
      "SET key0 other", "KV.SET key0 other LEVEL ANY", "SETNX key0 other", "HSET hash field value", "MGET key0 key1",
      "DEL key0", "SCAN 0", "KEYS *", "DBSIZE", "RANDOMKEY", "FLUSHALL");

  @Test
  void aRecoveredNodeWithoutReplicasRefusesItsKeysUntilTheLossIsAccepted() throws Exception {
    try (var cluster = Cluster.start("lost-only-disk", 1, Cluster.HASTE)) {
      try (var socket = cluster.connect(0)) {
        assertThat(socket.call("SET", "key0", "value")).isEqualTo("OK");
      }
      cluster.kill(0);
      try (var files = Files.list(cluster.home(0).resolve("rocksdb"))) {
        for (var file : files.filter(it -> it.toString().matches(".*\\.(log|sst)")).toList()) {
          Files.delete(file);
        }
      }
      var recovered = Torc.run("up", "--detach", "--recover", "--data", cluster.data().toString());
      assertThat(recovered.exit()).as(recovered.text()).isZero();
      assertRefusesAndSaysWhy(cluster, "n1");
      acceptLoss(cluster, "16384 of them have no intact replica");
      try (var socket = cluster.connect(0)) {
        assertThat(socket.call("GET", "key0")).isNull();
        assertThat(socket.call("INCR", "count")).isEqualTo(1L);
      }
    }
  }

  @Test
  void theClusterSaysWhatDoesNotWorkUntilItIsRecovered() throws Exception {
    try (var cluster = Cluster.start("lost-disks", 3, Cluster.HASTE); var socket = cluster.connect(0, 30_000)) {
      IntStream.range(0, KEYS).forEach(i -> socket.call("KV.SET", "key" + i, "value", "LEVEL", "ALL"));
      assertThat(socket.call("ACL", "SETUSER", "ann")).isEqualTo("OK");
      for (int node = 1; node <= 2; node++) {
        cluster.kill(node);
        assertThat(Program.run("rm", "-r", cluster.home(node).toString()).exit()).isZero();
      }
      Eventually.that("the survivor is not ready", PATIENCE, () -> !isReady(cluster));
      cluster.up();
      assertRefusesAndSaysWhy(cluster, "n2, n3");
      acceptLoss(cluster, "16384 of them lose the writes and deletions that their intact replicas have missed");
      IntStream.range(0, KEYS).forEach(i -> assertThat(socket.call("GET", "key" + i)).isEqualTo("value"));
      assertThat(socket.call("ACL", "DELUSER", "ann")).isInstanceOfSatisfying(RespSocket.ErrorReply.class,
          error -> assertThat(error.text()).startsWith("UNCERTAIN").endsWith(STATE));
      var port = Integer.toString(cluster.port(0));
      assertThat(Torc.run("status", "--port", port).out()).contains(STATE);
      assertThat(cluster.metrics(0)).contains("torc_council_lost 1");
      var unforced = Torc.run("topology", "recover", "--port", port);
      assertThat(unforced.exit()).isEqualTo(1);
      assertThat(unforced.err()).contains("16384 of 16384 slots may lose acknowledged writes", "With --force");
      assertThat(cluster.metrics(0)).contains("torc_council_lost 1");
      assertThat(Torc.run("topology", "recover", "--force", "--port", port).out())
          .endsWith("16384 of 16384 slots may have lost writes\n");
      assertThat(socket.call("ACL", "DELUSER", "ann")).isEqualTo(1L);
      assertThat(cluster.metrics(0)).contains("torc_council_lost 0");
      assertThat(cluster.log(0)).contains("the council cannot vote", "the user ann was deleted");
    }
  }

  private static void assertRefusesAndSaysWhy(Cluster cluster, String emptied) throws Exception {
    var state = LOSS + emptied + " is lost";
    for (int node = 0; node < cluster.size(); node++) {
      try (var socket = cluster.connect(node, 30_000)) {
        Eventually.that("the node knows of the loss", PATIENCE,
            () -> socket.call("INFO", "torc").toString().contains("slots_unproven:16384"));
        for (var command : REFUSED) {
          assertThat(socket.call(command.split(" "))).as(command).isInstanceOfSatisfying(RespSocket.ErrorReply.class,
              error -> assertThat(error.text()).matches("(CLUSTERDOWN|NOREPLICAS) slot .*").contains(REMEDY));
        }
        assertThat(socket.call("KV.BACKUP", "PREPARE", "copy").toString()).contains(state, REMEDY);
      }
      assertThat(cluster.metrics(node)).contains("torc_slots_unproven 16384");
      int logging = node;
      Eventually.that("the log names the loss", PATIENCE, () -> cluster.log(logging).contains(state));
    }
    var port = Integer.toString(cluster.port(0));
    assertThat(Torc.run("status", "--port", port).out()).contains(state, REMEDY);
    assertThat(health(cluster)).startsWith("503").contains(state, REMEDY);
  }

  private static void acceptLoss(Cluster cluster, String loss) {
    var port = Integer.toString(cluster.port(0));
    var asked = Torc.run("topology", "accept-loss", "--port", port);
    assertThat(asked.exit()).isEqualTo(1);
    assertThat(asked.err()).contains(LOSS, "The slots are 0-16383", loss, "With --force");
    assertThat(isReady(cluster)).isFalse();
    assertThat(Torc.run("topology", "accept-loss", "--force", "--port", port).out()).contains(loss, "is accepted");
    for (int node = 0; node < cluster.size(); node++) {
      try (var socket = cluster.connect(node)) {
        Eventually.that("the node has caught up", PATIENCE,
            () -> Stream.of("catching_up:no", "slots_unproven:0")
                .allMatch(socket.call("INFO", "torc").toString()::contains));
      }
    }
    Eventually.that("the first node is ready", PATIENCE, () -> isReady(cluster));
  }

  private static boolean isReady(Cluster cluster) {
    return health(cluster).startsWith("200 ready\n");
  }

  private static String health(Cluster cluster) {
    try {
      var health = (HttpURLConnection) URI.create("http://127.0.0.1:" + (cluster.port(0) + 1_000) + "/health").toURL()
          .openConnection();
      try {
        int status = health.getResponseCode();
        var body = status == 200 ? health.getInputStream() : health.getErrorStream();
        return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
      } finally {
        health.disconnect();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
