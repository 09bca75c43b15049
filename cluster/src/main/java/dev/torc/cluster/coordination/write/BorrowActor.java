package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.LoanStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Writes that keep siblings, counts or elements depend on the record of their key. So they get the records of W
 * replicas, and an actor that one of these lends to this node alone. The result is a {@link Loan}. Most writes
 * supersede the values, so these come as outlines.
 */
final class BorrowActor extends AskLenders {

  /** One command has up to so many writes open. */
  private static final int CONCURRENT_LOANS = 1_024;

  private final Request.Write first;
  private final int aboveBytes;
  private final List<Bytes> elements;
  private final BiConsumer<Loan, EventContext> then;

  /** By the place in the preference list. The first one is used, so that the version vector has few actors. */
  private final TreeMap<Integer, Long> actors = new TreeMap<>();
  private StoredRecord merged = StoredRecord.EMPTY;

  /**
   * @param writes of one key, with equal terms. Only the first one may keep the expiry
   * @param needsValues whether outlines have not been enough for the first one
   * @param target gets an outcome only if there is no loan
   */
  BorrowActor(List<Request.Write> writes, boolean needsValues, BiConsumer<Loan, EventContext> then, ReplyTarget target,
      EventContext context) {
    super(writes.getFirst(), writes.getFirst().keepsExpiry()
        ? KeepExpiryCoordination.readLevel(writes.getFirst())
        : writes.getFirst().level(), target, context);
    this.first = writes.getFirst();
    this.elements = writes.stream().flatMap(it -> it.elements().stream()).map(ElementWrite::id).distinct().sorted()
        .toList();
    this.then = then;
    this.aboveBytes = needsValues
        ? Outlines.WHOLE
        : Outlines.thresholdFor((long) CONCURRENT_LOANS * (1 + elements.size()));
  }

  @Override
  StoreStep step(EventContext context) {
    return new LoanStep.Take(first.key(), id(), elements, aboveBytes);
  }

  @Override
  boolean take(NodeId replica, StoreAnswer content, EventContext context) {
    switch (content) {
      case StoreAnswer.LentActor it -> {
        actors.put(replicas.indexOf(replica), it.actor());
        merged = merged.merge(it.record());
      }
      case StoreAnswer.Held it -> merged = merged.merge(it.record());
      default -> {
        return false;
      }
    }
    return true;
  }

  @Override
  boolean hasLent() {
    return !actors.isEmpty();
  }

  /** The context names a single write that no answer has. */
  @Override
  boolean wantsMore() {
    return !first.causality().isWithin(merged.version());
  }

  @Override
  void stamp(EventContext context) {
    var lender = replicas.nodes().get(actors.firstKey());
    var giving = new LoanStep.Return(first.key(), id());
    asked().stream().filter(it -> !it.equals(lender)).forEach(it -> context.tell(it, giving));
    then.accept(new Loan(lender, actors.firstEntry().getValue(), merged, giving), context);
  }

  @Override
  void onGivenUp(EventContext context) {
    asked().forEach(it -> context.tell(it, new LoanStep.Return(first.key(), id())));
  }
}
