package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.Stamper;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Parts;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;

/**
 * A borrowed actor, with a record that contains all earlier writes of that actor. With both, this node performs writes
 * as a replica's store does. The actor is returned when its lender has acknowledged each of them.
 */
final class Loan {

  private record Borrowed(long actor, HybridClock clock, Moment now) implements Stamper {
    @Override
    public long actor(int slot) {
      return actor;
    }
  }

  private final NodeId lender;
  private final long actor;
  private final LoanStep.Return giving;
  private StoredRecord held;

  /** The writes that the lender has not acknowledged, and one more while writes are stamped. */
  private int uses = 1;

  /**
   * @param lender null if the actor is a fresh one, which no other write gets
   * @param held with the elements of all writes
   */
  Loan(NodeId lender, long actor, StoredRecord held, LoanStep.Return giving) {
    this.lender = lender;
    this.actor = actor;
    this.held = held;
    this.giving = giving;
  }

  /** Whether the replication has brought its write to the lender. */
  boolean isSettledBy(WriteReplication replication) {
    return lender != null && replication.hasAcknowledged(lender);
  }

  /** Whether the lender is about to acknowledge the write. Otherwise its actor would never be lent again. */
  boolean isAwaitedBy(WriteReplication replication, EventContext context) {
    return lender != null && replication.awaits(lender) && !context.isSlow(lender);
  }

  /** The writes follow this record too. */
  void add(StoredRecord record) {
    held = held.merge(record);
  }

  /** Whether the write keeps none of the values that the outlines omit. */
  boolean isEnoughFor(Request.Write write, EventContext context) {
    if (Outlines.isWhole(held)) {
      return true;
    }
    var put = put(write, context);
    return (Outlines.allOmitted(held, any -> false) || put.isEnough(held)) && put.elements().stream()
        .allMatch(id -> Outlines.isWhole(held.element(id)) || put.isEnough(id, held.element(id)));
  }

  private StoreStep.Put put(Request.Write write, EventContext context) {
    return ReplicateCoordination.put(
        write.keepsExpiry() ? write.withExpiryOf(held, context.now().wallMillis()) : write, context);
  }

  /** Answers as {@link StoreStep.Put}. A write that is stamped is one more use. */
  StoreAnswer stamp(Request.Write write, EventContext context) {
    var put = put(write, context);
    var answer = put.stamp(Parts.together(held.withElements(List.of()), put.elements(), held::element),
        new Borrowed(actor, new HybridClock(0, context.config().maxSkewMillis()), context.now())).answer();
    if (answer instanceof StoreAnswer.Stored stored) {
      held = held.merge(stored.record());
      context.onSeen(stored.dot().hlc());
      uses++;
    }
    return answer;
  }

  void endUse(EventContext context) {
    if (--uses == 0 && lender != null) {
      context.tell(lender, giving);
    }
  }
}
