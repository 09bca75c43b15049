package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;

/**
 * One kind of background work of a node. A task is single-threaded and never throws. It decides only by these calls and
 * by the answers to its requests.
 */
public interface BackgroundTask {

  /** Called several times a second. */
  void onTick(TaskContext context);

  default void onRing(TaskContext context) {}

  default void onPeerUp(NodeId peer, TaskContext context) {}

  /** The peer cannot be reached any more. Open requests to it have been answered with {@code LOST} before this call. */
  default void onPeerDown(NodeId peer, TaskContext context) {}

  /** Whether the task needs the next tick of the loop, although it has no open request. */
  default boolean isUrgent(Moment now) {
    return false;
  }

  /** Whether the task judges data by its age. It gets no ticks while the time is not confirmed. */
  default boolean needsConfirmedTime() {
    return false;
  }
}
