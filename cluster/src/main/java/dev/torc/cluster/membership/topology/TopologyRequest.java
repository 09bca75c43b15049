package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A change of the topology that an operator or a new node asks for.
 *
 * @param newcomer the entry of the node that joins; empty for all other changes
 * @param isForced whether it is made although it may risk data
 * @param isWaiting whether a result is still waited for, from any thread. A node may ask several members to take it in.
 *   A late request must not take it in again after it has left
 */
public record TopologyRequest(OperatorChange change, Optional<Member> newcomer, boolean isForced,
    BooleanSupplier isWaiting) {
  public static TopologyRequest of(OperatorChange change, boolean isForced) {
    return new TopologyRequest(change, Optional.empty(), isForced, () -> true);
  }

  /** The result of a request. */
  public sealed interface Result {
    static Result of(TopologyEffect.Ended ended) {
      return ended.isDone() ? new Made(Optional.empty()) : new Unanswered();
    }

    static Result of(TopologyEffect.Declined declined) {
      return new Refused(declined.slotsInDoubt() + " of " + Slot.COUNT + " slots may lose acknowledged writes for good,"
          + " because most of their replicas are lost or have empty disks. If their data still exists, start the nodes"
          + " with it instead", true);
    }

    /**
     * The topology has the change. The slots follow.
     *
     * @param state what a newcomer starts with; the shell adds it
     */
    record Made(Optional<GossipMessage.State> state) implements Result {}

    /** This node has decided alone. */
    record Recovered(int slotsInDoubt) implements Result {}

    /**
     * Nothing was changed.
     *
     * @param canBeForced whether the reason is a risk that an operator may take
     */
    record Refused(String why, boolean canBeForced) implements Result {
      public Refused(String why) {
        this(why, false);
      }
    }

    /** No majority of the council answered in time. The change may still be made. */
    record Unanswered() implements Result {}
  }
}
