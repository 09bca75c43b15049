package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.config.NodeConfig;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A cluster of one node in this process, on ports that were free. */
public final class OneNode implements AutoCloseable {
  /**
   * Each process of tests has its own ports, so that none takes a port that another has just found free. The ports
   * 1,000 and 2,000 above them belong to no other process.
   */
  private static final int PORTS = 250;
  private static final int FIRST_PORT = 24_000 + PORTS * Integer.getInteger("tests.fork", 0);
  private static final AtomicInteger NEXT_PORT = new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));
  private static final long PATIENCE_SECONDS = 60;
  private static final long RELEASE_SECONDS = 20;

  private final NodeConfig config;
  private final NodeLife node;

  private OneNode(NodeConfig config, NodeLife node) {
    this.config = config;
    this.node = node;
  }

  public static OneNode start(Path data) {
    return start(data, Map.of());
  }

  /** @param keys of the configuration without {@code torc.} */
  public static OneNode start(Path data, Map<String, String> keys) {
    return start(config(data, keys));
  }

  public static OneNode start(NodeConfig config) {
    return new OneNode(config, await(NodeLife.start(config)));
  }

  public static NodeConfig config(Path data, Map<String, String> keys) {
    var ports = freePorts(4);
    var flags = new HashMap<>(Map.of("torc.data", data.toString(), "torc.client.port", "" + ports[0],
        "torc.peer.port", "" + ports[1], "torc.http.port", "" + ports[2], "torc.client.cluster-port", "" + ports[3],
        "torc.event-loops", "2",
        "torc.cluster.replicas", "1", "torc.engine.block-cache", "4 MiB", "torc.engine.memtable", "4 MiB",
        "torc.engine.low-space", "0"));
    flags.putAll(Map.of("torc.sentinel.port", "off", "torc.sentinel.tls-port", "off"));
    keys.forEach((key, value) -> flags.put("torc." + key, value));
    return NodeConfig.of(flags);
  }

  /**
   * Different free ports, below those that the system gives to outgoing connections. They are taken in turn, so a call
   * does not return a port of the calls before it, which may not be bound yet.
   */
  public static int[] freePorts(int count) {
    var ports = IntStream.generate(() -> FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS).limit(PORTS)
        .filter(OneNode::isFree).limit(count).toArray();
    assertThat(ports).as("free ports from %d on", FIRST_PORT).hasSize(count);
    return ports;
  }

  private static boolean isFree(int port) {
    try (var tcp = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        var udp = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
      return tcp.isBound() && udp.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  public static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (Exception failed) {
      throw new IllegalStateException(failed.getCause() == null ? failed : failed.getCause());
    }
  }

  public NodeConfig config() {
    return config;
  }

  public NodeState state() {
    return node.state().orElseThrow();
  }

  public RespClient connect() {
    return RespClient.to(config.client().port());
  }

  /** Returns when so many clients wait for an element. */
  public void awaitBlocked(int count) {
    awaitThat(count + " clients wait", () -> state().clients().blocked().ask(BlockedClients::size) == count);
  }

  /** A reply waits neither for the merge of its batch, nor for the sweep that drops the elements of a deleted key. */
  public void awaitMergesAndSweeps() {
    var engine = state().engine();
    awaitThat("no batch locks a key", () -> !engine.ledger().mayHaveLocks());
    awaitThat("no sweep is due", () -> engine.firstSweptMillis() > engine.now().wallMillis());
  }

  private static void awaitThat(String description, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - endNanos).as(description).isNegative();
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** What connections and commands hold of each budget, and how many wait for it. Empty if all budgets are zero. */
  public List<String> held() {
    var held = new ArrayList<String>();
    node.state().ifPresent(state -> {
      state.memory().budgets().forEach((name, budget) -> {
        if (budget.heldBytes() != 0 || budget.waiting() != 0) {
          held.add(name + ": " + budget.heldBytes() + " bytes, " + budget.waiting() + " waiting");
        }
      });
      if (state.clients().channels().waitingBytes() != 0) {
        held.add("messages: " + state.clients().channels().waitingBytes() + " bytes");
      }
    });
    return held;
  }

  /** A node gives memory back a moment after the reply, or after the end of the connection. */
  public void assertNothingIsHeld() {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RELEASE_SECONDS);
    var held = held();
    while (!held.isEmpty() && System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(1_000_000);
      held = held();
    }
    assertThat(held).as("the budgets of the node").isEmpty();
  }

  /** Fails if a budget is not zero. */
  @Override
  public void close() {
    try {
      assertNothingIsHeld();
    } finally {
      await(node.stop());
    }
  }
}
