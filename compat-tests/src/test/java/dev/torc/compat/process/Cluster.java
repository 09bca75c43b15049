package dev.torc.compat.process;

import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;

/** Nodes as processes, started and stopped as a user does it. */
public final class Cluster implements AutoCloseable {
  /**
   * Settings for tests of the result of a repair. The repair is fast instead of gentle, and no request times out while
   * other tests use the machine.
   */
  public static final String[] HASTE = {"antientropy.max-bytes-per-second=256MiB", "clock.max-skew=1s",
      "request.timeout=10s"};

  private final Path data;
  private final int nodes;
  private final int basePort;
  private final List<String> settings;

  private Cluster(Path data, int nodes, int basePort, List<String> settings) {
    this.data = data;
    this.nodes = nodes;
    this.basePort = basePort;
    this.settings = settings;
  }

  /** @param settings key=value each, as up --set takes them */
  public static Cluster start(String name, int nodes, String... settings) {
    return start(name, nodes, Map.of(), settings);
  }

  /** @param environment of the nodes, and of the program that starts them */
  public static Cluster start(String name, int nodes, Map<String, String> environment, String... settings) {
    var cluster = new Cluster(fresh(name), nodes, Ports.base(nodes), List.of(settings));
    cluster.up(environment);
    return cluster;
  }

  /** These settings, and those with which GET and SET are Dynamo's: sloppy quorums, and a sync each second. */
  public static String[] sloppy(String... settings) {
    return Stream.concat(Stream.of("cluster.read-level=sloppy", "cluster.write-level=sloppy", "engine.fsync=everysec"),
        Stream.of(settings)).toArray(String[]::new);
  }

  public static Path fresh(String name) {
    try {
      return Files.createTempDirectory(Torc.scratch(), name + "-");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public Path data() {
    return data;
  }

  public int size() {
    return nodes;
  }

  /** The client port of node 0, 1, … */
  public int port(int node) {
    return basePort + node;
  }

  /** The port at which the slot map announces the node. */
  public int clusterPort(int node) {
    return port(node) + 2_000;
  }

  public int sentinelPort(int node) {
    return port(node) + 20_000;
  }

  public List<Integer> ports() {
    return IntStream.range(0, nodes).mapToObj(this::port).toList();
  }

  /** Starts the nodes that do not run, and waits until all agree. */
  public Program up() {
    return up(Map.of());
  }

  /** @param environment of the nodes that it starts */
  public Program up(Map<String, String> environment) {
    var line = new ArrayList<>(List.of("up", "--detach", "--data", data.toString(), "--nodes", Integer.toString(nodes),
        "--base-port", Integer.toString(basePort)));
    settings.forEach(setting -> line.addAll(List.of("--set", setting)));
    Program up = Torc.run(environment, line.toArray(String[]::new));
    Assertions.assertThat(up.exit()).as(up.text()).isZero();
    return up;
  }

  public Program down() {
    return Torc.run("down", "--data", data.toString());
  }

  public long pid(int node) {
    try {
      return Long.parseLong(Files.readString(home(node).resolve("torc.pid")).strip());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public Path home(int node) {
    return data.resolve("n" + (node + 1));
  }

  public String log(int node) {
    try {
      return Files.readString(home(node).resolve("torc.log"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Kills the node with SIGKILL, and returns when the process has ended. */
  public void kill(int node) {
    ProcessHandle.of(pid(node)).ifPresent(process -> {
      process.destroyForcibly();
      process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
    });
  }

  /**
   * Stops each node as an operator does, and starts it again.
   *
   * @param environment of the new processes
   * @param afterEach called when all nodes are up again
   */
  public void restartOneByOne(Map<String, String> environment, Runnable afterEach) {
    for (int node = 0; node < nodes; node++) {
      var process = ProcessHandle.of(pid(node)).orElseThrow();
      process.destroy();
      process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
      up(environment);
      awaitAllUp();
      afterEach.run();
    }
  }

  public RespSocket connect(int node) {
    return RespSocket.connect(port(node));
  }

  /** @param timeoutMillis for connecting and for each reply */
  public RespSocket connect(int node, int timeoutMillis) {
    return RespSocket.connect("127.0.0.1", port(node), timeoutMillis);
  }

  public String metrics(int node) throws IOException, InterruptedException {
    return metrics(node, "");
  }

  /** @param login name:password, if the node asks for them */
  public String metrics(int node, String login) throws IOException, InterruptedException {
    var asked = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port(node) + 1_000) + "/metrics"))
        .header("Authorization",
            "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
        .timeout(Duration.ofSeconds(60)).build();
    try (var http = HttpClient.newHttpClient()) {
      return http.send(asked, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  /** The resident memory of a node's process, in bytes. */
  public long residentBytes(int node) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid(node)), "status")).lines()
          .filter(line -> line.startsWith("VmRSS:")).mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum() << 10;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Waits until every node sees all nodes up. */
  public void awaitAllUp() {
    for (int node = 0; node < nodes; node++) {
      int asked = node;
      Eventually.that("node " + asked + " sees all nodes up", Duration.ofSeconds(60), () -> {
        try (var socket = connect(asked)) {
          String info = socket.call("INFO", "torc").toString();
          boolean heard = info.lines().filter(line -> line.contains("state=up")).count() == nodes;
          // Gossip may hear a node before it can be reached: a lost connection is tried again with pauses of up to 2 s.
          return heard && !(socket.call("KV.GET", "reached", "LEVEL", "ALL") instanceof RespSocket.ErrorReply);
        }
      });
    }
  }

  /** Kills the nodes, because no test needs their data any more. Fails if a budget of a node is not zero. */
  @Override
  public void close() {
    try {
      Budgets.assertZero(ports());
    } finally {
      killAll();
    }
  }

  private void killAll() {
    Torc.runningIn(data).forEach(ProcessHandle::destroyForcibly);
    Torc.runningIn(data).forEach(process -> process.onExit().orTimeout(60, TimeUnit.SECONDS).join());
  }
}
