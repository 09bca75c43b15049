package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Objects;

/**
 * One monitor's vote that a member is down: neither the monitor nor the nodes that it asked could reach it. Any later
 * heartbeat or generation of the member refutes the vote.
 *
 * @param heartbeat the last heartbeat that the observer knows, within the generation
 */
public record Suspicion(NodeId suspect, long generation, long heartbeat, NodeId observer) {

  public Suspicion {
    Objects.requireNonNull(suspect);
    Objects.requireNonNull(observer);
    if (generation < 0 || heartbeat < 0) {
      throw new IllegalArgumentException("a negative counter in a suspicion of " + suspect);
    }
  }
}
