package dev.torc.junit;

import dev.torc.client.TorcClient;
import dev.torc.client.TorcConnection;
import dev.torc.client.TorcException;
import dev.torc.client.TorcOptions;
import dev.torc.client.TorcReply;
import dev.torc.engine.files.DirectoryTree;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A cluster on free ports of 127.0.0.1, with its data in a temporary directory.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TorcCluster CLUSTER = TorcCluster.of(3);
 * </pre>
 *
 * In a static field, it serves all tests of the class. Its data stays, and before each test all nodes run and reach
 * each other again. In an instance field, each test has a new cluster. Its methods block, and one thread uses them.
 */
public final class TorcCluster
    implements
      BeforeAllCallback,
      BeforeEachCallback,
      AfterEachCallback,
      AfterAllCallback,
      AutoCloseable {
  private static final int MOST_NODES = 9;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long LOOK_NANOS = 20_000_000;

  private final int founders;
  private final Map<String, String> settings = new HashMap<>();
  private final List<TorcTestNode> nodes = new ArrayList<>();
  private TorcOptions options = TorcOptions.defaults();
  /** Null while the cluster does not run. */
  private Path directory;
  private Vertx vertx;
  private TorcClient client;
  /** The class or the test that has started the cluster. */
  private String owner = "";

  private TorcCluster(int founders) {
    this.founders = founders;
  }

  /** A cluster of 1 to 9 nodes, which does not run yet. They are named n1, n2 and so on, and each is its own zone. */
  public static TorcCluster of(int nodes) {
    if (nodes < 1 || nodes > MOST_NODES) {
      throw new IllegalArgumentException("nodes = " + nodes + " is not allowed; allowed: 1 to " + MOST_NODES);
    }
    return new TorcCluster(nodes);
  }

  /**
   * Nodes that start from now on have this setting, such as {@code requirepass}.
   *
   * @param value in which <code>{port}</code> stands for the node's client port, as for {@code tls.port}
   */
  public TorcCluster withSetting(String key, String value) {
    settings.put(key.startsWith("torc.") ? key : "torc." + key, value);
    return this;
  }

  /** The settings of {@link #client}. With them, the cluster also asks its nodes whether they are ready. */
  public TorcCluster withClientOptions(TorcOptions newOptions) {
    options = Objects.requireNonNull(newOptions, "options");
    return this;
  }

  /** Starts all nodes, and returns when they serve requests. JUnit calls it for a registered extension. */
  public TorcCluster start() {
    if (directory != null) {
      throw new IllegalStateException("the cluster runs already");
    }
    try {
      directory = Files.createTempDirectory("torc-test-");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    try {
      vertx = Vertx.vertx();
      IntStream.range(0, founders).forEach(i -> newNode(false));
      startAll(nodes);
      return this;
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  private TorcTestNode newNode(boolean joins) {
    var name = "n" + (nodes.size() + 1);
    nodes.add(new TorcTestNode(this, name, directory.resolve(name), joins));
    return nodes.getLast();
  }

  /** The address of all nodes, for {@link TorcClient#create}. */
  public String address() {
    checkRuns();
    return nodes.stream().map(node -> "127.0.0.1:" + node.port()).collect(Collectors.joining(",", "redis://", ""));
  }

  /** A Vert.x instance for the test, which closes with the cluster. */
  public Vertx vertx() {
    checkRuns();
    return vertx;
  }

  /** A client of the cluster, which closes with it. */
  public TorcClient client() {
    client = client == null ? TorcClient.create(vertx(), address(), options) : client;
    return client;
  }

  /** The node with this number, from 1. */
  public TorcTestNode node(int number) {
    checkRuns();
    if (number < 1 || number > nodes.size()) {
      throw new IllegalArgumentException("node = " + number + " is not allowed; allowed: 1 to " + nodes.size());
    }
    return nodes.get(number - 1);
  }

  /** Starts a node that joins the cluster. Slots may still move to it when this returns. */
  public TorcTestNode addNode() {
    checkRuns();
    var node = newNode(true);
    node.start();
    return node;
  }

  /** Starts the nodes that do not run, and reconnects those that are cut off. */
  public void heal() {
    checkRuns();
    nodes.forEach(node -> node.cut(false));
    startAll(nodes.stream().filter(node -> !node.isRunning() && !node.hasLeft()).toList());
  }

  /** Stops all nodes, and deletes their data. */
  @Override
  public void close() {
    if (directory == null) {
      return;
    }
    try {
      await(vertx == null ? Future.succeededFuture() : vertx.close());
      await(Future.join(nodes.stream().map(TorcTestNode::halt).toList()));
      DirectoryTree.delete(directory);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } finally {
      nodes.forEach(TorcTestNode::freePorts);
      nodes.clear();
      directory = null;
      vertx = null;
      client = null;
    }
  }

  private void checkRuns() {
    if (directory == null) {
      throw new IllegalStateException("the cluster does not run; register it with @RegisterExtension, or call start()");
    }
  }

  // ---- JUnit

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (directory == null) {
      owner = context.getUniqueId();
      start();
    } else if (nodes.stream().anyMatch(node -> !node.isConnected() && !node.hasLeft())) {
      heal();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (owner.equals(context.getUniqueId())) {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }

  // ---- for the nodes

  /** Small enough for several nodes in the heap of a test. */
  Map<String, String> settings(boolean joins) {
    var all = new HashMap<>(Map.of("torc.event-loops", "1", "torc.engine.shards", "1",
        "torc.engine.block-cache", "16 MiB", "torc.engine.memtable", "8 MiB", "torc.engine.low-space", "0",
        "torc.client.stop-delay", "0", "torc.peer.reconnect-max", "200 ms"));
    all.put("torc.cluster.seeds",
        nodes.stream().limit(founders).map(TorcTestNode::seed).collect(Collectors.joining(",")));
    all.put(joins ? "torc.topology.join" : "torc.cluster.expect", joins ? "yes" : Integer.toString(founders));
    all.putAll(settings);
    return all;
  }

  void startAll(List<TorcTestNode> stopped) {
    await(Future.join(stopped.stream().map(TorcTestNode::launch).toList()));
    settle();
  }

  /** Waits until each running node has noticed which others it reaches. */
  void settle() {
    long endNanos = System.nanoTime() + PATIENCE.toNanos();
    for (var node : nodes.stream().filter(TorcTestNode::isRunning).toList()) {
      for (var lack = lack(node); lack.isPresent(); lack = lack(node)) {
        if (System.nanoTime() - endNanos > 0) {
          throw new IllegalStateException(node + " is not ready after " + PATIENCE.toSeconds() + " s: " + lack.get());
        }
        LockSupport.parkNanos(LOOK_NANOS);
      }
    }
  }

  /** Why the node is not ready; empty if it is. A Sentinel master that is cut off ends its connections. */
  private Optional<String> lack(TorcTestNode node) {
    try {
      var connection = await(TorcConnection.open(vertx, node.address(), options.withTimeout(PATIENCE)));
      try {
        return lack(node, connection);
      } finally {
        await(connection.close());
      }
    } catch (TorcException.Unavailable | TorcException.Uncertain notYet) {
      return Optional.of(notYet.getMessage());
    }
  }

  private Optional<String> lack(TorcTestNode node, TorcConnection connection) {
    var reached = nodes.stream().filter(other -> other.equals(node) || (node.isConnected() && other.isConnected()))
        .map(TorcTestNode::toString).collect(Collectors.toSet());
    var members = await(connection.send("KV.RING")).asMap().get("nodes").asList();
    var up = members.stream().map(TorcReply::asMap).filter(member -> member.get("state").asText().equals("up"))
        .map(member -> member.get("name").asText()).collect(Collectors.toSet());
    if (!up.equals(reached)) {
      return Optional.of("it sees " + up + " as up, and not " + reached);
    }
    if (up.size() < members.size()) {
      return Optional.empty();
    }
    await(connection.send("KV.GET", "torc-test-ready", "LEVEL", "ALL"));
    await(connection.send("KV.GET", "torc-test-ready", "LEVEL", "STRONG"));
    return await(connection.send("INFO", "torc")).asText().lines()
        .filter(line -> line.startsWith("catching_up:") && !line.endsWith(":no")).findFirst();
  }

  static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed.getCause());
    } catch (TimeoutException late) {
      throw new IllegalStateException("a node has not answered in " + PATIENCE.toSeconds() + " s", late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the test was interrupted", interrupted);
    }
  }
}
