package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.client.SentinelClients;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Programs with one connection leave their own node when it fails: through Sentinel, or behind the documented HAProxy.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@OnEightCores
@Tag("long")
class OwnNodeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("own-node", 3, Cluster.HASTE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void eachSentinelClientFollowsWhenItsNodeIsKilled() throws IOException {
    var sentinels = IntStream.range(0, 3).mapToObj(cluster::sentinelPort).toList();
    assertThat(cluster.up().text()).contains("Sentinel clients ask 127.0.0.1:" + sentinels.getFirst());
    try (var clients = new SentinelClients()) {
      var servedBy = clients.open(sentinels);
      var ports = cluster.ports().stream().map(String::valueOf).toList();
      servedBy
          .forEach((name, port) -> Eventually.that(name + " is served", PATIENCE, () -> ports.contains(port.call())));
      int own = ports.indexOf(master(0));
      // The clients ask at once, before any node has replaced the master.
      long pid = cluster.pid(own);
      Torc.signal("KILL", pid);
      var others = ports.stream().filter(port -> !port.equals(ports.get(own))).toList();
      servedBy.forEach(
          (name, port) -> Eventually.that(name + " has followed", PATIENCE, () -> others.contains(port.call())));
      Eventually.that("the process has ended", PATIENCE, () -> ProcessHandle.of(pid).isEmpty());
      Eventually.that("the others agree", PATIENCE, () -> master((own + 1) % 3).equals(master((own + 2) % 3)));
      assertThat(master((own + 1) % 3)).isNotEqualTo(ports.get(own));
    }
  }

  @Test
  void aMasterThatThawsRunsNothingForTheClientsThatHaveLeft() {
    cluster.up();
    int own = cluster.ports().indexOf(Integer.valueOf(master(0)));
    int other = (own + 1) % 3;
    try (var later = RespSocket.connect(cluster.port(other))) {
      long pid = cluster.pid(own);
      try (var waiter = RespSocket.connect(cluster.port(own)); var writer = RespSocket.connect(cluster.port(own))) {
        waiter.send(RespSocket.command("BRPOP", "jobs", "0"));
        Eventually.that("it waits", PATIENCE, () -> writer.call("INFO").toString().contains("blocked_clients:1"));
        assertThat(master(own)).isEqualTo(master(other));
        Torc.suspend(pid);
        writer.send(RespSocket.command("SET", "state", "old"));
        try (var sentinel = RespSocket.connect(cluster.sentinelPort(other))) {
          assertThat(sentinel.call("SENTINEL", "MASTER", "mymaster").toString())
              .doesNotContainPattern("port, " + cluster.port(own) + ", .*flags, master");
        }
        assertThat(later.call("BLPOP", "nothing", "3")).isNull();
        later.call("SET", "state", "new");
        later.call("LPUSH", "jobs", "job");
      } finally {
        Torc.signal("CONT", pid);
      }
      cluster.up();
      assertThat(List.of(later.call("GET", "state"), later.call("LLEN", "jobs"))).containsExactly("new", 1L);
    }
  }

  private static String master(int node) {
    try (var sentinel = RespSocket.connect(cluster.sentinelPort(node))) {
      return ((List<?>) sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")).getLast().toString();
    }
  }

  @Test
  void haproxyEndsTheConnectionsOfAFrozenNode() throws IOException {
    Program.assumeInstalled("haproxy", "haproxy");
    cluster.up();
    int port = Ports.base(1);
    var haproxy = new ProcessBuilder("haproxy", "-db", "-q", "-f", printedConfiguration(port).toString()).start();
    try {
      Eventually.that("HAProxy serves", PATIENCE, () -> increment(port) instanceof Long);
      try (var subscriber = RespSocket.connect(port)) {
        long pid = Long
            .parseLong(subscriber.call("INFO", "server").toString().replaceFirst("(?s).*process_id:(\\d+).*", "$1"));
        subscriber.call("SUBSCRIBE", "news");
        Torc.signal("STOP", pid);
        try {
          assertThat(subscriber.isClosedByServer()).isTrue();
          Eventually.that("the other nodes serve", PATIENCE,
              () -> IntStream.range(0, 3).allMatch(turn -> increment(port) instanceof Long));
        } finally {
          Torc.signal("CONT", pid);
        }
      }
    } finally {
      haproxy.destroyForcibly();
    }
  }

  private static Object increment(int port) {
    try (var socket = RespSocket.connect(port)) {
      return socket.call("INCR", "balanced");
    }
  }

  /** Only the addresses differ from the page. */
  private static Path printedConfiguration(int port) throws IOException {
    var text = Files.readString(Packages.CHECKOUT.resolve("docs/programs/clients.md"))
        .replaceFirst("(?s).*```haproxy\n(.*?)```.*", "$1").replace("bind :7001", "bind 127.0.0.1:" + port);
    for (int node = 0; node < 3; node++) {
      text = text.replace("n" + (node + 1) + ".example.org:7001 port 8001",
          "127.0.0.1:" + cluster.port(node) + " port " + (cluster.port(node) + 1_000));
    }
    assertThat(text).doesNotContain("example.org");
    var file = Files.writeString(Cluster.fresh("haproxy").resolve("haproxy.cfg"), text);
    assertThat(Program.run("haproxy", "-c", "-f", file.toString()).text()).doesNotContain("WARNING", "ALERT");
    return file;
  }
}
