package dev.torc.verticles.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpVerticleTest {
  @TempDir
  Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void aNodeInTheRingIsHealthy() throws Exception {
    try (var node = OneNode.start(directory)) {
      var health = ask(node, "GET", "/health");
      assertThat(health.statusCode()).isEqualTo(200);
      assertThat(health.body()).startsWith("ready\n");
    }
  }

  @Test
  void aNodeThatWaitsForOthersIsNotReadyAndSaysSo() throws Exception {
    try (var node = OneNode.start(directory, Map.of("cluster.expect", "2"))) {
      var health = ask(node, "GET", "/health");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).isEqualTo("the cluster has not formed yet\n");
      assertThat(ask(node, "GET", "/console/cluster").body()).contains("the cluster has not formed yet");
      assertThat(ask(node, "GET", "/console/ring").body()).contains("\"ranges\":[]");
      assertThat(ask(node, "GET", "/console/key?name=a").statusCode()).isEqualTo(503);
    }
  }

  @Test
  void aNodeWhoseReadsAreRefusedIsNotReady() throws Exception {
    var first = OneNode.config(directory.resolve("n1"),
        Map.of("name", "n1", "cluster.expect", "2", "cluster.replicas", "2",
            "gossip.interval", "50 ms"));
    var second = Map.of("name", "n2", "cluster.expect", "2", "cluster.replicas", "2", "gossip.interval", "50 ms",
        "client.stop-delay", "0", "cluster.seeds", "127.0.0.1:" + first.client().port() + "@" + first.peer().port());
    try (var node = OneNode.start(first)) {
      try (var other = OneNode.start(directory.resolve("n2"), second)) {
        awaitHealth(other, "ready");
        awaitHealth(node, "ready");
      }
      assertThat(awaitHealth(node, "reads fail: read level quorum needs 2").statusCode()).isEqualTo(503);
    }
  }

  private HttpResponse<String> awaitHealth(OneNode node, String start) throws Exception {
    long endNanos = System.nanoTime() + 60_000_000_000L;
    var health = ask(node, "GET", "/health");
    while (!health.body().startsWith(start)) {
      assertThat(System.nanoTime() - endNanos).as(health.body()).isNegative();
      health = ask(node, "GET", "/health");
    }
    return health;
  }

  @Test
  void theMetricsTellCommandsClientsEventsAndTheEngine() throws Exception {
    try (var node = OneNode.start(directory); var client = node.connect()) {
      client.askAll("SET a 1", "GET a", "GET b", "NOSUCH", "INCR a");
      var metrics = ask(node, "GET", "/metrics");
      assertThat(metrics.statusCode()).isEqualTo(200);
      assertThat(metrics.version()).as("though the client offers HTTP/2").isEqualTo(HttpClient.Version.HTTP_1_1);
      assertThat(metrics.headers().firstValue("content-type")).get().asString().startsWith("text/plain; version=0.0.4");
      assertThat(metrics.body()).contains("torc_commands_seconds_count{command=\"get\",outcome=\"ok\"} 2",
          "torc_calls_seconds_count{command=\"incr\",outcome=\"ok\"} 1",
          "torc_commands_seconds_count{command=\"add\",outcome=\"ok\"} 1",
          "torc_commands_seconds_bucket{command=\"set\",outcome=\"ok\",le=\"0.001\"}", "torc_ready 1.0",
          "torc_clients_open 1.0", "torc_ring_nodes 1.0", "torc_gets_total{result=\"miss\"} 1.0",
          "torc_coordination_events_total{event=", "torc_rocksdb_", "jvm_memory_used_bytes");
    }
  }

  @Test
  void theFiguresNeedAUserThatMaySendInfo() throws Exception {
    var users = "monitoring on >m +info\nshop on >s ~* +get";
    try (var node = OneNode.start(directory, Map.of("requirepass", "secret", "users", users))) {
      for (var path : List.of("/", "/console/cluster", "/metrics")) {
        assertThat(ask(node, "GET", path).statusCode()).isEqualTo(401);
        assertThat(ask(node, "GET", path).headers().firstValue("www-authenticate")).get().asString().contains("Basic");
        assertThat(ask(node, "GET", path, "monitoring:m").statusCode()).isEqualTo(200);
        assertThat(ask(node, "GET", path, ":secret").statusCode()).isEqualTo(200);
        assertThat(ask(node, "GET", path, "monitoring:wrong").statusCode()).isEqualTo(401);
        assertThat(ask(node, "GET", path, "shop:s").statusCode()).isEqualTo(403);
      }
      assertThat(ask(node, "GET", "/health").statusCode()).isEqualTo(200);
      assertThat(ask(node, "GET", "/live").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void aStrangerSeesNoWarningsButOutages() throws Exception {
    try (var node = OneNode.start(directory, Map.of("requirepass", "secret"))) {
      node.state().events().count(Effect.Event.MERGED_WITHOUT_MAJORITY);
      assertThat(ask(node, "GET", "/health").body()).isEqualTo("ready\n");
      assertThat(ask(node, "GET", "/health", ":secret").body()).startsWith("ready\n").contains("have merged");
    }
  }

  @Test
  void otherPathsAndMethodsAreRefused() throws Exception {
    try (var node = OneNode.start(directory)) {
      assertThat(ask(node, "GET", "/nonsense").statusCode()).isEqualTo(404);
      var post = ask(node, "POST", "/health");
      assertThat(post.statusCode()).isEqualTo(405);
      assertThat(post.headers().firstValue("allow")).contains("GET, HEAD");
      var head = ask(node, "HEAD", "/health");
      assertThat(head.statusCode()).isEqualTo(200);
      assertThat(head.body()).isEmpty();
    }
  }

  /** Otherwise they would take all files that the process may open, and the database could write no more. */
  @Test
  void ofMoreConnectionsThanAllowedTheOldestAreClosed() throws Exception {
    var sockets = new ArrayList<Socket>();
    try (var node = OneNode.start(directory)) {
      for (int i = 0; i <= HttpVerticle.MOST_CONNECTIONS; i++) {
        var socket = new Socket(InetAddress.getLoopbackAddress(), node.config().httpPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: node\r\n\r\n".getBytes(US_ASCII));
        assertThat(socket.getInputStream().read()).isEqualTo('H');
      }
      assertThat(new String(sockets.getFirst().getInputStream().readAllBytes(), US_ASCII)).contains("\r\n\r\nready\n");
      assertThat(ask(node, "GET", "/health").statusCode()).isEqualTo(200);
    } finally {
      for (var socket : sockets) {
        socket.close();
      }
    }
  }

  private HttpResponse<String> ask(OneNode node, String method, String path) throws IOException, InterruptedException {
    return http.send(request(node, method, path).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** @param login name:password */
  private HttpResponse<String> ask(OneNode node, String method, String path, String login)
      throws IOException, InterruptedException {
    var header = "Basic " + Base64.getEncoder().encodeToString(login.getBytes(US_ASCII));
    return http.send(request(node, method, path).header("Authorization", header).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(OneNode node, String method, String path) {
    var uri = URI.create("http://127.0.0.1:" + node.config().httpPort() + path);
    return HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody());
  }
}
