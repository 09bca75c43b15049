package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Format;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Four nodes of the former release, with three replicas of each key, are upgraded one after another. Then they return
 * to that release by the steps of the manual. Each test continues where the one before has ended.
 */
@Tag("quiet")
@Tag("system")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@OnEightCores
class RollingUpgradeTest {
  private static final Path PAGE = Path.of("").toAbsolutePath().resolveSibling("docs/operate/upgrade.md");
  private static final String DATA_ON_THE_PAGE = "/var/lib/torc";
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int NODES = 4;
  private static final int KEYS = 100;
  private static final String RISEN = "the cluster's format is " + Format.CURRENT;

  private static FormerRelease former;
  private static SingleNodes nodes;

  @BeforeAll
  static void startTheFormerRelease() {
    former = FormerRelease.of(FormerRelease.FORMAT_6);
    nodes = new SingleNodes("upgrade", NODES);
    startAll(former::start);
    for (int i = 0; i < KEYS; i++) {
      assertThat(nodes.ask(i % NODES, "SET", "plain:" + i, "value " + i)).isEqualTo("OK");
      assertThat(nodes.ask(i % NODES, "HSET", "hash:" + i, "kept", "" + i, "gone", "")).isEqualTo("2");
      assertThat(nodes.ask(i % NODES, "HDEL", "hash:" + i, "gone")).isEqualTo("1");
    }
  }

  @AfterAll
  static void stop() {
    if (nodes != null) {
      nodes.close();
    }
  }

  /** The first node starts three times after its copy, and the later copies know of that. */
  @Test
  @Order(1)
  void allCommandsWorkDuringTheUpgradeAndANodeCanGoBackUntilTheFormatRises() {
    try (var load = Load.lightlyThrough("upgrade", nodes.ports())) {
      for (int node = 0; node < NODES; node++) {
        var name = name(node);
        assertThat(nodes.log("n1")).doesNotContain(RISEN);
        restartBesideScripts(node, () -> runBlockOfThePage("cp", name), Torc::start, load);
        if (node == 0) {
          restartBesideScripts(node, () -> {}, former::start, load);
          restartBesideScripts(node, () -> {}, Torc::start, load);
        }
      }
      Eventually.that("the format rises", LIMIT,
          () -> IntStream.range(0, NODES).allMatch(node -> nodes.log(name(node)).contains(RISEN)));
      load.awaitProgress(30);
      var written = load.stop();
      assertThat(load.failures()).isEmpty();
      written.forEach((key, value) -> assertThat(nodes.ask(0, "GET", key)).as(key).isEqualTo(value));
    }
    assertHasWhatTheFormerReleaseWrote();
  }

  @Test
  @Order(2)
  void afterwardsTheFormerReleaseRefusesTheData() {
    assertThat(nodes.ask(0, "SET", "plain:0", "after the upgrade")).isEqualTo("OK");
    IntStream.range(0, NODES).parallel().forEach(node -> nodes.stop(name(node)));
    nodes.start(former::start, "n1", server(0));
    assertThat(nodes.assertEnds("n1")).isEqualTo(1);
    assertThat(nodes.log("n1").lines().toList().getLast()).contains("format " + Format.CURRENT);
  }

  @Test
  @Order(3)
  void theWayBackOfTheManualReturnsAllKeysFromBeforeTheCopies() {
    IntStream.range(0, NODES).forEach(node -> runBlockOfThePage("mkdir", name(node)));
    startAll(former::start);
    assertHasWhatTheFormerReleaseWrote();
    assertThat(nodes.ask(0, "HINCRBY", "hash:1", "kept", "1")).isEqualTo("2");
  }

  /** Runs the block of shell commands that begins with this command, on the directory of a node. */
  private static void runBlockOfThePage(String command, String name) {
    var blocks = Stream.of(contentOf(PAGE.toFile()).split("```sh\n")).skip(1).map(rest -> rest.split("```")[0])
        .filter(block -> block.startsWith(command + " ")).toList();
    assertThat(blocks).singleElement().asString().contains(DATA_ON_THE_PAGE);
    var script = blocks.getFirst().replace(DATA_ON_THE_PAGE, nodes.home(name).toString());
    var ended = Program.run(List.of("bash", "-eu"), Map.of(), script.getBytes(StandardCharsets.UTF_8));
    assertThat(ended.exit()).as(ended.text()).isZero();
  }

  /** The clients of two other nodes push to one list. Each push must succeed, and count once. */
  private static void restartBesideScripts(int node, Runnable whileStopped, SingleNodes.Launcher release, Load load) {
    long before = Long.parseLong(nodes.ask(node, "LLEN", "pushed"));
    var isOver = new AtomicBoolean();
    var pushers = IntStream.range(1, 3).mapToObj(
        step -> CompletableFuture.supplyAsync(() -> push((node + step) % NODES, isOver), Thread::startVirtualThread))
        .toList();
    try {
      nodes.stop(name(node));
      whileStopped.run();
      nodes.start(release, name(node), server(node));
      awaitAllNodes();
      load.awaitProgress(30);
    } finally {
      isOver.set(true);
    }
    long pushes = pushers.stream().mapToLong(CompletableFuture::join).sum();
    assertThat(nodes.ask(node, "LLEN", "pushed")).isEqualTo("" + (before + pushes));
  }

  /** The pause leaves the processor to the node that starts. */
  private static long push(int node, AtomicBoolean isOver) {
    long pushes = 0;
    try (var socket = RespSocket.connect(nodes.port(node))) {
      for (; !isOver.get(); pushes++) {
        assertThat(socket.call("EVAL", "return redis.call('RPUSH', KEYS[1], 'item')", "1", "pushed"))
            .isInstanceOf(Long.class);
        Eventually.pass(Duration.ofMillis(TestSize.of(50, 0)));
      }
    }
    return pushes;
  }

  private static void startAll(SingleNodes.Launcher release) {
    IntStream.range(0, NODES).forEach(node -> nodes.start(release, name(node), server(node)));
    awaitAllNodes();
  }

  private static String name(int node) {
    return "n" + (node + 1);
  }

  private static String[] server(int node) {
    var seeds = nodes.ports().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    return new String[] {"server", "--name", name(node), "--port", "" + nodes.port(node), "--seeds", seeds, "--expect",
        "" + NODES};
  }

  /** Each node sees all nodes, and has all its records. */
  private static void awaitAllNodes() {
    IntStream.range(0, NODES).forEach(node -> Eventually.that(name(node) + " sees all nodes", LIMIT, () -> {
      var info = nodes.ask(node, "INFO", "torc");
      return info.contains("catching_up:no") && info.lines().filter(line -> line.contains("state=up")).count() == NODES;
    }));
  }

  private static void assertHasWhatTheFormerReleaseWrote() {
    for (int node = 0; node < NODES; node++) {
      assertThat(nodes.home(name(node))).isDirectoryNotContaining("glob:**/rocksdb.*");
    }
    for (int i = 0; i < KEYS; i++) {
      assertThat(nodes.ask((i + 1) % NODES, "GET", "plain:" + i)).isEqualTo("value " + i);
      assertThat(nodes.ask((i + 1) % NODES, "HVALS", "hash:" + i)).isEqualTo("[" + i + "]");
    }
  }
}
