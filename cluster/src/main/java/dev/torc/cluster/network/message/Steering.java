package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import java.util.Optional;

/**
 * Why an ordered request has come to a node. While a member has format 6, this node sends only {@link #NONE}.
 *
 * @param holder present if the client's node cannot reach the executor. The receiver passes the request on to that node
 */
public record Steering(Reason reason, Optional<NodeId> holder) {
  public static final Steering NONE = new Steering(Reason.CHOSEN, Optional.empty());

  /** Nodes send the number. */
  public enum Reason {
    /** The client's node has chosen the executor. At the anchor's executor, the batch asks for the lease. */
    CHOSEN,
    /** Replicas have named the executor. The batch renews no lease, so a holder that no node prefers loses it. */
    NAMED,
    /** No way to the holder is left, or two holders have refused the request. The batch passes all leases. */
    LAST,
    /** An executor of format 6 has passed it on. No node sends this number. */
    HANDED_OVER
  }

  /** Whether the request has come through a third node. It may then be older than a send that has arrived before. */
  public boolean isPassedOn() {
    return holder.isPresent() || reason == Reason.HANDED_OVER;
  }
}
