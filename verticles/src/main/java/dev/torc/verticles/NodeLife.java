package dev.torc.verticles;

import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.Removal;
import dev.torc.verticles.start.StartException;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Consumer;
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
  private final Consumer<End> exit;
  private Future<TorcNode> node;
  private boolean stopping;

  /** Why a node has ended by itself. */
  public enum End {
    LEFT,
    SHUT_DOWN,
    FAILED
  }

  private NodeLife(NodeConfig config, Consumer<End> exit) {
    this.exit = exit;
    this.config = config;
  }

  /** Succeeds when the node accepts connections. If it fails, everything is closed again. */
  public static Future<NodeLife> start(NodeConfig config) {
    return start(config, end -> TorcNode.exit(end == End.FAILED ? 1 : 0));
  }

  /** @param exit called when the node has ended by itself, in a process that continues without it */
  public static Future<NodeLife> start(NodeConfig config, Consumer<End> exit) {
    new OwnRestore(config).runIfDue();
    var life = new NodeLife(config, exit);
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
        exit.accept(End.LEFT);
        return Future.failedFuture("this node has left the cluster");
      });
    }
  }

  /** It uses a thread of its own, as a signal does, because the event loop of the client ends with the node. */
  @Override
  public void onShutdown() {
    Thread.ofPlatform().name("torc-shutdown").start(this::shutDown);
  }

  private synchronized void shutDown() {
    if (!stopping) {
      node = stop().transform(stopped -> {
        exit.accept(End.SHUT_DOWN);
        return Future.failedFuture("a client has stopped this node");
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
      exit.accept(End.FAILED);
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

  /** Stops without notice to clients and members. Open requests get no reply. */
  public synchronized Future<Void> halt() {
    stopping = true;
    return node.transform(begun -> begun.succeeded() ? begun.result().stop() : Future.succeededFuture());
  }

  /** Cuts the running node off from all other nodes, or ends that. Clients still reach it. */
  public synchronized void cutOff(boolean isCut) {
    node.onSuccess(running -> running.cable().pull(isCut));
  }
}
