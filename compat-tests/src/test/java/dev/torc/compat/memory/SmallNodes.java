package dev.torc.compat.memory;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose nodes have the least memory. It notices nodes that end, and reads their logs of collections. */
final class SmallNodes implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(TestSize.of(90, 300));
  private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full.*->(\\d+)M");

  private final SingleNodes nodes;
  private final int size;
  private final List<String> settings;
  /** The nodes that must be running. */
  private final Map<Integer, Process> running = new TreeMap<>();
  private final int[] checkedChars;

  SmallNodes(int size, String... settings) {
    this.nodes = new SingleNodes("memory", size);
    this.size = size;
    this.settings = List.of(settings);
    this.checkedChars = new int[size];
  }

  static String name(int node) {
    return "n" + (node + 1);
  }

  List<Integer> all() {
    return IntStream.range(0, size).boxed().toList();
  }

  List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  /** Starts this build, and waits until all running nodes see each other and have caught up. */
  void start(List<Integer> some) {
    var options = TestSize.of(Torc.environment().get("TORC_JAVA_OPTS") + " " + String.join(" ", Scale.SMALL_HEAP), "")
        + " -Xlog:gc";
    launch(some,
        (output, words) -> Torc.start(Map.of("TORC_MEMORY", "512MiB", "TORC_JAVA_OPTS", options), output, words));
    awaitService();
  }

  void launch(List<Integer> some, SingleNodes.Launcher release) {
    var seeds = nodes.ports().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    for (int node : some) {
      var line = new ArrayList<>(List.of("server", "--name", name(node), "--port", "" + nodes.port(node), "--seeds",
          seeds, "--expect", "" + size, "--set", "memory=512MiB", "--set", "client.max-bulk=" + Scale.MAX_BULK));
      settings.forEach(setting -> line.addAll(List.of("--set", setting)));
      nodes.start((output, words) -> {
        running.put(node, release.start(output, words));
        return running.get(node);
      }, name(node), line.toArray(String[]::new));
    }
  }

  void awaitService() {
    for (int node : running()) {
      await(name(node) + " sees the other nodes and has caught up", () -> {
        var info = info(node);
        return info.contains("catching_up:no")
            && info.lines().filter(line -> line.contains("state=up")).count() == running.size();
      });
    }
  }

  /** Fails as soon as a node ends. */
  void await(String what, Eventually.Condition condition) {
    Eventually.that(what, LIMIT, () -> {
      if (!ended().isEmpty()) {
        throw new AssertionError("a node has ended before " + what);
      }
      return condition.holds();
    });
  }

  String info(int node) {
    return nodes.ask(node, "INFO", "torc");
  }

  void kill(List<Integer> some) {
    for (int node : some) {
      running.remove(node);
      nodes.kill(name(node));
    }
  }

  /** Moves the slots of a node to the others. The node then stops. */
  void leave(int node) {
    var process = running.remove(node);
    var reply = nodes.ask(running().getFirst(), "KV.TOPOLOGY", "LEAVE", name(node));
    if (!reply.equals("OK")) {
      throw new AssertionError("LEAVE answers " + reply);
    }
    await(name(node) + " has left", () -> !process.isAlive());
    if (process.exitValue() != 0) {
      throw new AssertionError(name(node) + " has left with the exit code " + process.exitValue());
    }
  }

  RespSocket connect(int node) {
    return RespSocket.connect("127.0.0.1", nodes.port(node), (int) LIMIT.toMillis());
  }

  /** The first replica comes first. */
  List<Integer> replicas(String key) {
    return copies(key).stream().map(copy -> Integer.parseInt(((String) copy.fields().get("node")).substring(1)) - 1)
        .toList();
  }

  List<KvReply> copies(String key) {
    try (var socket = connect(running().getFirst())) {
      return ((List<?>) KvReply.call(socket, "KV.EXPLAIN", key).fields().get("replicas")).stream().map(KvReply::of)
          .toList();
    }
  }

  /** The nodes that have ended by themselves. */
  List<Integer> ended() {
    return running().stream().filter(node -> !running.get(node).isAlive()).toList();
  }

  /** The faults of the nodes since the last call. */
  List<String> faults(int maxHeldMib) {
    var faults = new ArrayList<String>();
    for (int node : all()) {
      var log = nodes.log(name(node));
      var news = log.substring(checkedChars[node]);
      checkedChars[node] = log.length();
      int heldMib = FULL_COLLECTION.matcher(news).results().mapToInt(found -> Integer.parseInt(found.group(1))).max()
          .orElse(0);
      if (news.contains("OutOfMemoryError")) {
        faults.add(name(node) + " has run out of memory");
      } else if (ended().contains(node)) {
        faults.add(name(node) + " has ended");
      } else if (heldMib > maxHeldMib) {
        faults.add(name(node) + " has held " + heldMib + " MiB");
      }
    }
    return faults;
  }

  void removeDisk(int node) {
    if (Files.notExists(nodes.home(name(node)))) {
      return;
    }
    try (var files = Files.walk(nodes.home(name(node)))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Only the logs stay. */
  @Override
  public void close() {
    kill(running());
    nodes.close();
    all().forEach(this::removeDisk);
  }
}
