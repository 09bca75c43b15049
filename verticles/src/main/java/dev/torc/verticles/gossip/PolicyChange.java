package dev.torc.verticles.gossip;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.protocol.Bytes;
import java.util.Optional;

/**
 * A client's change to the policy of a key prefix.
 *
 * @param policy the values to add to the present ones; if empty, the policy is removed
 */
public record PolicyChange(Bytes prefix, Optional<Policy> policy) {

  /** The result of a change. */
  public enum Result {
    /** The change is on the disk of this node, and gossip sends it to the others. */
    KEPT,
    /** There is no room for another prefix. */
    NO_ROOM,
    /**
     * The change holds on this node, but could not be written. After a restart it may be lost, unless another node has
     * received it.
     */
    NOT_ON_DISK
  }
}
