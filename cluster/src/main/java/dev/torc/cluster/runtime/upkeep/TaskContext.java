package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** What a task sees and does while one event is handled. It must not be kept longer. */
public interface TaskContext {
  /** One chain of requests works while the other waits. */
  int CHAINS_BESIDE_REQUESTS = 2;
  /** Each millisecond of a round trip leaves time for this part of a further chain. */
  double CHAINS_FOR_DISTANCE = 0.25;

  Moment now();

  NodeId self();

  /** Empty before the cluster has formed. */
  Ring ring();

  /** Whether a request to the node would be sent now. Always true for this node itself. */
  boolean isLive(NodeId node);

  /** The round-trip time of the network to the farthest of these nodes that are live. */
  default long farthestMillis(List<NodeId> nodes) {
    return 0;
  }

  /** How much later than usual the answers of healthy nodes may come, because this node lacks CPU time. */
  default long slackMillis() {
    return 0;
  }

  /**
   * Whether the {@link Scheduler} of each shard of this node has seen no request lately. Otherwise a task keeps few
   * answers on their way, because requests wait while the event loop handles them.
   */
  default boolean isIdle() { return true; }

  /**
   * How many chains of requests to these nodes a task runs at a time. Distance adds only waiting, so it allows more.
   */
  default int atOnce(int whileIdle, List<NodeId> nodes) {
    return isIdle()
        ? whileIdle
        : (int) Math.min(whileIdle, CHAINS_BESIDE_REQUESTS + CHAINS_FOR_DISTANCE * farthestMillis(nodes));
  }

  RandomGenerator random();

  /**
   * Sends a step to the store of this node or of a peer.
   *
   * @param timeoutMillis after this time the answer is {@code LOST}, and the peer no longer starts the step.
   *   {@link Upkeep} adds the time of large values
   */
  void ask(NodeId node, StoreStep step, long timeoutMillis, AnswerHandler then);

  /** Starts an operation on this node's coordinator. The handler gets the outcome by the timeout of the request. */
  void begin(Request request, BiConsumer<Outcome, TaskContext> then);

  void announce(Effect.Event event);

  /**
   * Sends a step to each of these nodes.
   *
   * @param then called after the last answer
   */
  default void askAll(List<NodeId> nodes, StoreStep step, long timeoutMillis, Consumer<StoreAnswer> each,
      Consumer<TaskContext> then) {
    askEach(nodes, node -> step, timeoutMillis, (node, answer) -> each.accept(answer), then);
  }

  /** As {@link #askAll}, with a step of its own for each node. */
  default void askEach(List<NodeId> nodes, Function<NodeId, StoreStep> step, long timeoutMillis,
      BiConsumer<NodeId, StoreAnswer> each, Consumer<TaskContext> then) {
    var open = new int[] {nodes.size()};
    for (var node : nodes) {
      ask(node, step.apply(node), timeoutMillis, (answer, later) -> {
        each.accept(node, answer);
        if (--open[0] == 0) {
          then.accept(later);
        }
      });
    }
  }
}
