package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A real Prometheus scrapes real nodes, with the rules and the queries of {@code deploy}. The rules lose their waiting
 * times, which are minutes. Each test leaves the cluster in a worse state for the next one.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class PrometheusTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Path RULES = Path.of("../deploy/alerts.yml");
  private static final Path DASHBOARD = Path.of("../deploy/grafana-dashboard.json");
  private static final List<String> OF_FAULTS = List.of("TorcNoMetrics", "TorcNodeDown", "TorcCouncilLost",
      "TorcHintsGrow", "TorcWrongPasswords", "TorcNotReady", "TorcWritesRefused");

  private static final List<Process> PROCESSES = new ArrayList<>();
  private static final AtomicInteger WRITES = new AtomicInteger();
  private static HttpClient http;
  private static Cluster cluster;
  private static int port;

  /** Beside the cluster runs a node of another one. It waits for a second founder, and finds its disk too full. */
  @BeforeAll
  static void start() throws IOException {
    Program.assumeInstalled("prometheus", "prometheus");
    http = HttpClient.newHttpClient();
    cluster = Cluster.start("prometheus", 3, "request.timeout=10s");
    var home = cluster.data();
    Requirement.check(Files.getFileStore(home).getUsableSpace() < 1L << 40, "a disk with 1 TiB free cannot seem full");
    int ailing = Ports.base(2);
    port = ailing + 1;
    PROCESSES
        .add(Torc.start(home.resolve("ailing.log"), "server", "--data", home.resolve("ailing").toString(), "--port",
            "" + ailing, "--set", "cluster.expect=2", "--set", "engine.low-space=1TiB"));
    Files.writeString(home.resolve("alerts.yml"), Files.readString(RULES).replaceAll("(?m)^ +for: .*\n", ""));
    var nodes = cluster.ports().stream().map(node -> "'127.0.0.1:" + (node + 1_000) + "'");
    Files.writeString(home.resolve("prometheus.yml"), """
        global: {scrape_interval: 2s, evaluation_interval: 1s}
        rule_files: [alerts.yml]
        scrape_configs:
          - {job_name: torc, static_configs: [{targets: [%s]}]}
          - {job_name: torc-ailing, static_configs: [{targets: ['127.0.0.1:%d']}]}
        """.formatted(nodes.collect(Collectors.joining(", ")), ailing + 1_000));
    PROCESSES.add(new ProcessBuilder("prometheus", "--config.file=" + home.resolve("prometheus.yml"),
        "--storage.tsdb.path=" + home.resolve("samples"), "--web.listen-address=127.0.0.1:" + port)
        .redirectErrorStream(true).redirectOutput(home.resolve("prometheus.log").toFile()).start());
  }

  @AfterAll
  static void stop() throws InterruptedException {
    for (var process : PROCESSES) {
      process.destroyForcibly().waitFor();
    }
    if (cluster != null) {
      cluster.close();
      http.close();
    }
  }

  @Test
  @Order(1)
  void aHealthyClusterRaisesNoAlertOfAFault() {
    Eventually.that("the three nodes are scraped, and raise no alert", PATIENCE,
        () -> query("torc_ring_alive{job='torc'} == 3").size() == 3
            && firing("torc").stream().noneMatch(OF_FAULTS::contains));
  }

  @Test
  @Order(2)
  void aNodeThatCannotServeRaisesItsAlerts() {
    awaitAlerts("torc-ailing", () -> {}, "TorcNotReady", "TorcWritesRefused");
  }

  @Test
  @Order(3)
  void aDeadNodeAndWrongPasswordsRaiseTheirAlerts() {
    cluster.kill(2);
    awaitAlerts("torc", () -> {
      try (var node = cluster.connect(0)) {
        node.call("SET", "missed:" + WRITES.incrementAndGet(), "1");
        node.send(RespSocket.command("AUTH", "stranger", "guess").repeat(100) + RespSocket.command("QUIT"));
        assertThat(Stream.generate(node::read).limit(101)).endsWith("OK");
      }
    }, "TorcNoMetrics", "TorcNodeDown", "TorcHintsGrow", "TorcWrongPasswords");
  }

  @Test
  @Order(4)
  void eachQueryOfTheDashboardReturnsData() throws IOException {
    var queries = objects(new JsonObject(Files.readString(DASHBOARD)).getJsonArray("panels"))
        .flatMap(panel -> objects(panel.getJsonArray("targets", new JsonArray()))).map(it -> it.getString("expr"))
        .map(text -> text.replace("$job", "torc").replace("$instance", ".*").replace("$__rate_interval", "10m"))
        .toList();
    assertThat(queries).hasSizeGreaterThan(20);
    queries.forEach(text -> Eventually.that("data for " + text, PATIENCE, () -> !query(text).isEmpty()));
  }

  /** A rule with a misspelt metric is valid, and never fires. */
  @Test
  @Order(5)
  void eachRuleIsEvaluatedOnMetricsThatExist() throws IOException {
    var text = Files.readString(RULES);
    Pattern.compile("torc_[a-z_]+").matcher(text).results().map(MatchResult::group).distinct().forEach(
        name -> Eventually.that("the metric " + name, PATIENCE,
            () -> !query("count_over_time(" + name + "[1h])").isEmpty()));
    long alerts = text.lines().filter(line -> line.contains("- alert:")).count();
    Eventually.that("all rules are evaluated without an error", PATIENCE,
        () -> objects(get("rules").getJsonArray("groups")).flatMap(group -> objects(group.getJsonArray("rules")))
            .filter(rule -> rule.getString("health").equals("ok")).count() == alerts);
  }

  @Test
  @Order(6)
  void theLossOfASecondNodeRaisesTheAlertOfTheCouncil() {
    cluster.kill(1);
    awaitAlerts("torc", () -> {}, "TorcCouncilLost");
  }

  /** @param cause runs before each look */
  private static void awaitAlerts(String job, Runnable cause, String... names) {
    for (var name : names) {
      Eventually.that(name + " fires", PATIENCE, () -> {
        cause.run();
        return firing(job).contains(name);
      });
    }
  }

  private static List<String> firing(String job) throws IOException, InterruptedException {
    return objects(query("ALERTS{alertstate='firing', job='" + job + "'}"))
        .map(series -> series.getJsonObject("metric").getString("alertname")).toList();
  }

  private static JsonArray query(String text) throws IOException, InterruptedException {
    return get("query?query=" + URLEncoder.encode(text, StandardCharsets.UTF_8)).getJsonArray("result");
  }

  private static JsonObject get(String route) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + route)).timeout(PATIENCE);
    var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return new JsonObject(answer.body()).getJsonObject("data");
  }

  private static Stream<JsonObject> objects(JsonArray array) {
    return array.stream().map(JsonObject.class::cast);
  }
}
