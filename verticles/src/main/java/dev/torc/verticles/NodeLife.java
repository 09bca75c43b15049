package dev.torc.verticles;

import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.Removal;
import dev.torc.verticles.start.StartException;
import io.vertx.core.Future;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node of a process: one {@link TorcNode}, or several after each other. It starts a new {@link TorcNode} in two
 * cases.
 *
 * <ul>
 * <li>Peers report that the data directory is an older copy. The node then starts again like one that lost its disk.
 * <li>The cluster refuses a new node, but knows its former identity. The node then starts again with that identity.
 * </ul>
 *
 * <p>
 * The connections of clients end meanwhile, as in any restart.
 */
public final class NodeLife implements TorcNode.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLife.class);

  private final NodeConfig config;
  private Future<TorcNode> node;
  private boolean stopping;

  private NodeLife(NodeConfig config) {
    this.config = config;
  }

  /** Succeeds when the node accepts connections. If it fails, everything is closed again. */
  public static Future<NodeLife> start(NodeConfig config) {
    var life = new NodeLife(config);
    return life.begin().map(life);
  }

  private synchronized Future<TorcNode> begin() {
    node = TorcNode.start(config, TorcNode.RestartCause.NONE, this);
    return node;
  }

  @Override
  public synchronized void onOutlived(long generation) {
    beginAgain(TorcNode.RestartCause.outlived(generation));
  }

  @Override
  public synchronized void onRefused(String reason) {
    beginAgain(TorcNode.RestartCause.refused(reason));
  }

  @Override
  public synchronized void onRemoved() {
    if (!stopping) {
      stopping = true;
      // The exit of the process calls stop(), which then finds no node to stop.
      node = node.compose(TorcNode::stop).transform(stopped -> {
        System.err.println("torc: " + new Removal(config).setAside());
        TorcNode.exit(0);
        return Future.failedFuture("this node has left the cluster");
      });
    }
  }

  private void beginAgain(TorcNode.RestartCause cause) {
    if (stopping) {
      return;
    }
    node = node.compose(TorcNode::stop).compose(stopped -> TorcNode.start(config, cause, this)).onFailure(failed -> {
      if (failed instanceof StartException) {
        System.err.println("torc: this node cannot join: " + failed.getMessage());
      } else {
        LOG.error("the node cannot start again: {}", failed.getMessage(), failed);
      }
      TorcNode.exit(1);
    });
  }

  /** Empty while no node runs. */
  synchronized Optional<NodeState> state() {
    return Optional.ofNullable(node.result()).map(TorcNode::state);
  }

  /** Lets the clients move to other nodes first. */
  public synchronized Future<Void> stop() {
    stopping = true;
    // A node that has left, or whose second start failed, has already closed everything.
    return node.transform(begun -> begun.succeeded() ? begun.result().retire() : Future.succeededFuture());
  }
}
