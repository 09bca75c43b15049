package dev.torc.junit;

import dev.torc.verticles.NodeLife;
import dev.torc.verticles.config.NodeConfig;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** One node of a {@link TorcCluster}. It keeps its ports and its data when it starts again. */
public final class TorcTestNode {
  private final TorcCluster cluster;
  private final String name;
  private final Path data;
  private final boolean joins;
  private final int clientPort = FreePorts.take();
  private final int peerPort = FreePorts.take();
  private final int httpPort = FreePorts.take();
  private final int clusterPort = FreePorts.take();
  private final int sentinelPort = FreePorts.take();
  /** Null while the node does not run. */
  private volatile NodeLife life;
  private volatile boolean hasLeft;
  private boolean isCutOff;

  TorcTestNode(TorcCluster cluster, String name, Path data, boolean joins) {
    this.cluster = cluster;
    this.name = name;
    this.data = data;
    this.joins = joins;
  }

  /** Its port for Redis clients, at 127.0.0.1. */
  public int port() {
    return clientPort;
  }

  /** Its port for Sentinel clients, at 127.0.0.1. */
  public int sentinelPort() {
    return sentinelPort;
  }

  /** The address of this node alone. */
  public String address() {
    return "redis://127.0.0.1:" + clientPort;
  }

  /** False after a stop, and after the node has left the cluster. */
  public boolean isRunning() { return life != null; }

  /** Stops the node as SIGTERM does: it answers the requests that it has begun. */
  public void stop() {
    var running = running();
    life = null;
    TorcCluster.await(running.stop());
  }

  /** Stops the node without notice: open requests may get no reply. Its data stays intact. */
  public void kill() {
    running();
    TorcCluster.await(halt());
  }

  /** Starts the stopped node, and returns when all nodes have noticed it. */
  public void start() {
    if (isRunning() || hasLeft) {
      throw new IllegalStateException(name + (hasLeft ? " has left the cluster" : " runs already"));
    }
    cluster.startAll(List.of(this));
  }

  /** Cuts the node off from all others, and returns when both sides have noticed that. Clients still reach it. */
  public void cutOff() {
    running();
    cut(true);
    cluster.settle();
  }

  /** Ends {@link #cutOff}, and returns when both sides have noticed that. They then exchange their writes. */
  public void reconnect() {
    running();
    cut(false);
    cluster.settle();
  }

  private NodeLife running() {
    var running = life;
    if (running == null) {
      throw new IllegalStateException(name + " does not run");
    }
    return running;
  }

  void cut(boolean isCut) {
    isCutOff = isCut;
    Optional.ofNullable(life).ifPresent(running -> running.cutOff(isCut));
  }

  boolean isConnected() { return isRunning() && !isCutOff; }

  boolean hasLeft() {
    return hasLeft;
  }

  String seed() {
    return "127.0.0.1:" + clientPort + "@" + peerPort;
  }

  Future<NodeLife> launch() {
    var settings = new HashMap<>(Map.of("torc.name", name, "torc.zone", name, "torc.data", data.toString(),
        "torc.client.port", "" + clientPort, "torc.peer.port", "" + peerPort, "torc.http.port", "" + httpPort,
        "torc.client.cluster-port", "" + clusterPort, "torc.sentinel.port", "" + sentinelPort, "torc.sentinel.tls-port",
        "off"));
    cluster.settings(joins).forEach((key, value) -> settings.put(key, value.replace("{port}", "" + clientPort)));
    isCutOff = false;
    return NodeLife.start(NodeConfig.of(settings), end -> {
      hasLeft = end == NodeLife.End.LEFT;
      life = null;
    }).andThen(started -> life = started.result());
  }

  Future<Void> halt() {
    var running = life;
    life = null;
    return running == null ? Future.succeededFuture() : running.halt();
  }

  void freePorts() {
    IntStream.of(clientPort, peerPort, httpPort, clusterPort, sentinelPort).forEach(FreePorts::giveBack);
  }

  /** The name of the node. */
  @Override
  public String toString() {
    return name;
  }
}
