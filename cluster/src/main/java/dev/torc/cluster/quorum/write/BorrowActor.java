package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Writes that keep siblings, counts or elements depend on the record of their key. So they get the records of W
 * replicas, and an actor that one of these lends to this node alone. The result is a {@link Loan}. Most writes
 * supersede the values, so these come as outlines.
 */
final class BorrowActor extends AskLenders {
  /** One command has up to so many writes open. */
  private static final int CONCURRENT_LOANS = 1_024;

  private final int aboveBytes;
  private final List<Bytes> elements;

  /** By the place in the preference list. The first one is used, so that the version vector has few actors. */
  private final TreeMap<Integer, Long> actors = new TreeMap<>();
  private StoredRecord merged = StoredRecord.EMPTY;

  /** The replicas that were asked only for their records. */
  private final List<NodeId> full = new ArrayList<>(0);
  private boolean areAllLent;

  /**
   * @param elements the ids that the writes of the loan need, sorted
   * @param needsValues whether outlines have not been enough
   */
  BorrowActor(Request.Write first, List<Bytes> elements, boolean needsValues, WriteCoordination whole,
      EventContext context) {
    super(first, whole, context);
    this.elements = elements;
    this.aboveBytes = needsValues
        ? Outlines.WHOLE
        : Outlines.thresholdFor((long) CONCURRENT_LOANS * (1 + elements.size()));
  }

  @Override
  LoanStep.Take step(EventContext context) {
    return new LoanStep.Take(write.key(), id(), elements, aboveBytes);
  }

  @Override
  boolean take(NodeId replica, StoreAnswer answer, EventContext context) {
    switch (answer.content()) {
      case StoreAnswer.LentActor it -> {
        actors.put(replicas.indexOf(replica), it.actor());
        merged = merged.merge(it.record());
      }
      case StoreAnswer.Held it -> {
        areAllLent |= answer instanceof StoreAnswer.Held && !full.contains(replica);
        merged = merged.merge(it.record());
      }
      default -> {
        return false;
      }
    }
    context.onSeen(merged.version().greatestHlc());
    return true;
  }

  /** A disk that is nearly full lends nothing, but it takes deletions. */
  @Override
  boolean asksAgain(NodeId replica, StoreAnswer.Failed refused, EventContext context) {
    boolean asks = refused.cause() == StoreAnswer.Cause.DISK && !write.storesValue() && !full.contains(replica);
    if (asks) {
      full.add(replica);
      context.ask(this, replica, step(context).withoutActor());
    }
    return asks;
  }

  /** Such a replica lends an actor to a peer only when it has heard of proof. */
  @Override
  boolean lacksProof(EventContext context) {
    return actors.keySet().stream().allMatch(place -> replicas.nodes().get(place).equals(context.self()));
  }

  @Override
  void stamp(int informed, EventContext context) {
    var lender = actors.isEmpty() ? null : replicas.nodes().get(actors.firstKey());
    var giving = new LoanStep.Return(write.key(), id());
    asked().stream().filter(it -> !it.equals(lender)).forEach(it -> context.tell(it, giving));
    if (lender != null) {
      whole.onLoan(new Loan(lender, actors.firstEntry().getValue(), merged, giving), informed, context);
    } else if (!areAllLent || !whole.waitsForActor(context)) {
      whole.onLoan(new Loan(null, freshActor(context), merged, giving), informed, context);
    }
  }

  /** An actor for this loan alone covers no other write, but it lengthens the version vector. Ids are random. */
  private long freshActor(EventContext context) {
    return SplitMix64.mix(SplitMix64.mix(context.self().value()) + id()) | Long.MIN_VALUE;
  }

  @Override
  void giveBack(EventContext context) {
    asked().forEach(it -> context.tell(it, new LoanStep.Return(write.key(), id())));
  }
}
