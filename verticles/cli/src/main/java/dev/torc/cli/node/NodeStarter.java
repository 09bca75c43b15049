package dev.torc.cli.node;

import dev.torc.verticles.config.NodeConfig;
import io.vertx.core.Future;

/**
 * Runs one node in this process. The future succeeds when the node accepts connections. If it fails, everything is
 * closed again.
 */
@FunctionalInterface
public interface NodeStarter {

  Future<RunningNode> start(NodeConfig config);

  /** A node that runs until it is stopped. */
  @FunctionalInterface
  interface RunningNode {

    Future<Void> stop();
  }
}
