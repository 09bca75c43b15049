package dev.torc.cluster.commit.execution;

import java.util.Optional;

/**
 * Where a round runs. The executor's own thread takes only short requests, because all others wait for them.
 *
 * @param isAside whether the round has a thread of its own
 * @param mostMillis after this time, the round takes no further request. A request that runs aside ends then
 * @param pieces takes the keys of a large batch; empty if it must be one message
 * @param awaitsReplicas whether the thread waits for each read from another node. It then keeps as little of such a key
 *   as of one in the own store
 */
public record Lane(boolean isAside, long mostMillis, Optional<PieceWriter> pieces, boolean awaitsReplicas) {
  public static final Lane SHORT = new Lane(false, 20, Optional.empty(), false);
  static final Lane UNLIMITED = new Lane(true, Integer.MAX_VALUE, Optional.empty(), false);
}
