package dev.torc.compat.process;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Nodes as processes, each on its own host in a {@link Network}. The hosts can be partitioned, and each node can be
 * killed and started again.
 */
public final class NetworkedCluster implements AutoCloseable {
  private static final int PORT = 7001;
  private static final int CLUSTER_PORT = 9001;
  private static final Duration LIMIT = Duration.ofSeconds(100);

  private final Network network;
  private final Path data;
  private final int nodes;
  private final List<String> settings;
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Map<Integer, Equipment> equipment = new TreeMap<>();
  private int founders;

  /**
   * What one node's process has beside the others.
   *
   * @param wrapper the beginning of its command line; it must keep the id of the process
   * @param settings key=value each
   */
  public record Equipment(List<String> wrapper, Map<String, String> environment, List<String> settings) {
    static final Equipment NONE = new Equipment(List.of(), Map.of(), List.of());
  }

  private NetworkedCluster(Network network, Path data, int nodes, List<String> settings) {
    this.network = network;
    this.data = data;
    this.nodes = nodes;
    this.settings = settings;
  }

  /** Prepares the hosts without starting nodes, so that each node can get its equipment. */
  public static NetworkedCluster prepare(String name, int nodes, String... settings) {
    return new NetworkedCluster(Network.of(nodes), Cluster.fresh(name), nodes, List.of(settings));
  }

  public void equip(int node, Equipment with) {
    equipment.put(node, with);
  }

  /** @param settings key=value each, as server --set takes them */
  public static NetworkedCluster start(String name, int nodes, String... settings) {
    var cluster = prepare(name, nodes, settings);
    cluster.start();
    return cluster;
  }

  /** Starts all nodes, and returns when they have met. If that fails, nothing is left. */
  public void start() {
    try {
      found(nodes);
    } catch (RuntimeException | Error failed) {
      close();
      throw failed;
    }
  }

  /** Starts only the first nodes, and returns when they have met. */
  public void found(int count) {
    founders = count;
    IntStream.range(0, count).forEach(node -> processes.add(launch(node)));
    awaitAllUp();
  }

  /**
   * Starts further nodes, up to this number. Returns when they have joined, while their slots may still move. They join
   * in turn, because a small council needs its newest member to take the next one in.
   */
  public void grow(int count) {
    while (started() < count) {
      processes.add(launch(started()));
      awaitSeen(started() - 1, started());
    }
    awaitAllUp();
  }

  /** The number of nodes that have been started. Any thread may ask. */
  public int started() {
    return processes.size();
  }

  private Process launch(int node) {
    String name = "n" + (node + 1);
    var with = equipment.getOrDefault(node, Equipment.NONE);
    String seeds = IntStream.range(0, founders).mapToObj(seed -> network.address(seed) + ":" + PORT)
        .collect(Collectors.joining(","));
    var line = new ArrayList<>(List.of("server", "--name", name, "--bind", network.address(node), "--port",
        Integer.toString(PORT), "--seeds", seeds, "--expect", Integer.toString(founders), "--data",
        data.resolve(name).toString(), "--set", "protected-mode=no"));
    if (node >= founders) {
      line.addAll(List.of("--set", "topology.join=yes"));
    }
    Stream.concat(settings.stream(), with.settings().stream())
        .forEach(setting -> line.addAll(List.of("--set", setting)));
    try {
      Files.createDirectories(home(node));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    var prefix = new ArrayList<>(network.on(node));
    prefix.addAll(with.wrapper());
    // In the full size, these nodes run with the Java options of users.
    var options = TestSize.of(Torc.environment().get("TORC_JAVA_OPTS"), Torc.cores());
    var environment = new HashMap<>(with.environment());
    environment.merge("TORC_JAVA_OPTS", options, (own, common) -> own + " " + common);
    return Torc.start(prefix, environment, data.resolve(name + ".log"), line.toArray(String[]::new));
  }

  /** The data directory of a node. */
  public Path home(int node) {
    return data.resolve("n" + (node + 1));
  }

  /** The output of a node. */
  public String log(int node) {
    try {
      return Files.readString(data.resolve("n" + (node + 1) + ".log"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public int size() {
    return nodes;
  }

  public RespSocket connect(int node) {
    return RespSocket.connect(network.address(node), PORT);
  }

  /** @param timeoutMillis for connecting and for each reply */
  public RespSocket connect(int node, int timeoutMillis) {
    return RespSocket.connect(network.address(node), PORT, timeoutMillis);
  }

  /** The same at the port to which the slot map sends cluster clients. */
  public RespSocket connectAtClusterPort(int node, int timeoutMillis) {
    return RespSocket.connect(network.address(node), CLUSTER_PORT, timeoutMillis);
  }

  /** The client address of a node, as host:port. */
  public String address(int node) {
    return network.address(node) + ":" + PORT;
  }

  public Network network() {
    return network;
  }

  /** Kills the node with SIGKILL, and returns when the process has ended. */
  public void kill(int node) {
    processes.get(node).destroyForcibly().onExit().join();
  }

  /** Kills the node, and takes its data away for good. */
  public void destroy(int node) {
    kill(node);
    try {
      Files.move(home(node), Files.createTempDirectory(data, "lost-").resolve("data"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Starts a killed node on its old data. Returns when all nodes see all others up. */
  public void restart(int node) {
    revive(node);
    awaitAllUp();
  }

  /** The same without waiting. If the node still runs, because killing it failed, it is left alone. */
  public void revive(int node) {
    if (!isRunning(node)) {
      processes.set(node, launch(node));
    }
  }

  public boolean isRunning(int node) {
    return processes.get(node).isAlive();
  }

  /** Returns when all threads of the node stand still. The signal CONT lets them go on. */
  public void suspend(int node) {
    Torc.suspend(processes.get(node).pid());
  }

  /** Sends a signal, such as STOP, to a node's process. */
  public void signal(String name, int node) {
    Torc.signal(name, processes.get(node).pid());
  }

  /**
   * Waits until every node sees all nodes up and reaches them. At level ALL, a node does not count until it has caught
   * up.
   */
  public void awaitAllUp() {
    IntStream.range(0, started()).forEach(node -> awaitSeen(node, started()));
    IntStream.range(0, started()).forEach(node -> Eventually.that("node " + node + " reaches all nodes", LIMIT, () -> {
      try (var socket = connect(node)) {
        return socket.call("KV.GET", "probe", "LEVEL", "ALL") instanceof List;
      }
    }));
  }

  /** Waits until a node sees so many nodes up, itself included. */
  public void awaitSeen(int node, int up) {
    Eventually.that("node " + node + " sees " + up + " nodes up", LIMIT, () -> {
      try (var socket = connect(node)) {
        String info = socket.call("INFO", "torc").toString();
        return info.lines().filter(line -> line.contains("state=up")).count() == up;
      }
    });
  }

  @Override
  public void close() {
    try {
      IntStream.range(0, processes.size()).filter(this::isRunning)
          .forEach(node -> Budgets.assertZero(network.address(node), PORT));
    } finally {
      processes.forEach(process -> process.destroyForcibly().onExit().join());
      network.close();
    }
  }
}
