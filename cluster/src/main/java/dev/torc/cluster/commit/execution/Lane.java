package dev.torc.cluster.commit.execution;

import java.util.Optional;

/**
 * Where a round runs. The executor's own thread takes only short scripts, because all its requests wait for them.
 *
 * @param isAside whether the round has a thread of its own
 * @param mostMillis after this time, the round takes no further request. A script that runs aside ends then
 * @param pieces takes the keys of a large batch; empty if it must be one message
 */
public record Lane(boolean isAside, long mostMillis, Optional<PieceWriter> pieces) {
  public static final Lane SHORT = new Lane(false, 20, Optional.empty());
  static final Lane UNLIMITED = new Lane(true, Integer.MAX_VALUE, Optional.empty());
}
