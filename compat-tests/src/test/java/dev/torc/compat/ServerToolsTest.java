package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators and their tools ask a node. */
@OnSharedCluster
@Tag("system")
class ServerToolsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String EXPORTER = "prometheus-redis-exporter";

  @Test
  void theManualListsExactlyTheCommandsOfRedisThatAreMissing() throws IOException {
    var manual = Files.readString(Path.of("../docs/reference/compatibility.md"));
    var table = manual.substring(manual.indexOf("## What is missing?"), manual.indexOf("## What behaves differently?"))
        .lines().filter(line -> line.startsWith("| `")).map(line -> line.substring(0, line.indexOf(" | ")));
    var listed = Pattern.compile("`([^`]+)`").matcher(table.collect(Collectors.joining())).results()
        .map(name -> name.group(1).toLowerCase(Locale.ROOT).replace(' ', '|')).toList();
    try (var redis = RedisServer.startRecent("redis");
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      var missing = new TreeSet<>(names(there));
      names(here).forEach(missing::remove);
      assertThat(listed).containsExactlyInAnyOrderElementsOf(missing);
    }
  }

  private static List<String> names(RespSocket server) {
    return ((List<?>) server.call("COMMAND", "LIST")).stream().map(name -> name.toString().toLowerCase(Locale.ROOT))
        .toList();
  }

  @Test
  void theSlowLogOfTheClusterHasTheCommandsOfOtherNodes() {
    try (var asked = SharedCluster.get().connect(0); var other = SharedCluster.get().connect(1)) {
      other.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
      try {
        Eventually.that("an entry of the other node names the time of the script", PATIENCE, () -> {
          other.call("EVAL", "for i = 1, 1000000 do end return redis.call('del', KEYS[1])", "1", "slow");
          return ((List<?>) asked.call("KV.SLOWLOG", "128")).stream().map(Object::toString)
              .anyMatch(entry -> entry.matches("\\[node, n2, .*EVAL.*execution_usec, [1-9].*"));
        });
      } finally {
        other.call("CONFIG", "SET", "slowlog-log-slower-than", "10000");
      }
    }
  }

  @Test
  void theExporterFindsTheFiguresOfItsDashboard() throws IOException, InterruptedException {
    Program.assumeInstalled(EXPORTER, EXPORTER);
    var address = "127.0.0.1:" + Ports.base(1);
    var exporter = new ProcessBuilder(EXPORTER, "-redis.addr", "redis://127.0.0.1:" + SharedCluster.get().port(0),
        "-web.listen-address", address, "-connection-timeout", "60s").redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (var http = HttpClient.newHttpClient(); var node = SharedCluster.get().connect(0)) {
      node.call("PING");
      node.call("GET");
      var request = HttpRequest.newBuilder(URI.create("http://" + address + "/metrics")).build();
      Eventually.that("the exporter answers", PATIENCE,
          () -> http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
      var metrics = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
      assertThat(metrics).contains("\nredis_up 1", "\nredis_errors_total{err=\"ERR\"}", "\nredis_slowlog_length ",
          "\nredis_latency_percentiles_usec{cmd=\"ping\"");
      Stream.of("cpu_user_seconds_total", "net_input_bytes_total", "net_output_bytes_total", "memory_used_rss_bytes",
          "memory_used_peak_bytes")
          .forEach(name -> assertThat(metrics).containsPattern("\nredis_" + name + " 0?\\.?0*[1-9]"));
    } finally {
      exporter.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("long")
  void shutdownEndsTheProcessAndKeepsTheData() {
    try (var alone = Cluster.start("shutdown", 1, "request.timeout=10s")) {
      long pid = alone.pid(0);
      try (var node = alone.connect(0)) {
        node.send(RespSocket.command("SET", "kept", "1") + RespSocket.command("SHUTDOWN", "NOSAVE"));
        assertThat(node.read()).isEqualTo("OK");
        assertThat(node.isClosedByServer()).isTrue();
      }
      Eventually.that("the process has ended", PATIENCE, () -> Torc.runningIn(alone.data()).isEmpty());
      assertThat(alone.log(0)).contains("has sent SHUTDOWN", "stopped");
      alone.up();
      assertThat(alone.pid(0)).isNotEqualTo(pid);
      try (var node = alone.connect(0)) {
        assertThat(node.call("GET", "kept")).isEqualTo("1");
      }
    }
  }
}
