package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.Refusals;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.LendStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * A plain write supersedes all that came before. So it needs only a dot and a version from its replicas
 * ({@link LendStep}), and any number of nodes may borrow at once.
 */
final class BorrowDot extends AskLenders {

  static final Outcome NEEDS_RECORD = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL,
      "the write depends on the record");

  private final Request.Write write;

  /** By the place in the preference list. */
  private final TreeMap<Integer, StoreAnswer.Lent> lent = new TreeMap<>();

  BorrowDot(Request.Write write, ReplyTarget target, EventContext context) {
    super(write, write.level(), target, context);
    this.write = write;
  }

  @Override
  StoreStep step(EventContext context) {
    return new LendStep(write.key(), context.seenHlc());
  }

  @Override
  boolean take(NodeId replica, StoreAnswer content, EventContext context) {
    if (content instanceof StoreAnswer.Lent it) {
      lent.put(replicas.indexOf(replica), it);
    } else if (content.equals(LendStep.NEEDS_PUT)) {
      giveUp(NEEDS_RECORD, context);
    }
    return content instanceof StoreAnswer.Lent;
  }

  @Override
  boolean hasLent() {
    return !lent.isEmpty();
  }

  @Override
  void stamp(EventContext context) {
    if (write.causality().isOverdue(context.now().wallMillis())) {
      context.reply(target(), Refusals.of(StoreStep.Put.OVERDUE));
      return;
    }
    var chosen = chosen();
    context.onSeen(chosen.dot().hlc());
    var record = new StoredRecord(chosen.past().with(chosen.dot()),
        List.of(new Sibling(chosen.dot(), write.content())));
    context.open(WriteCoordination.ofStamped(write.within(leftMillis(context)),
        new StoreAnswer.Stored(chosen.dot(), record, StoreAnswer.Before.NOTHING), null, target(), context));
  }

  /** The first replica that is not behind, so that the version vector has few actors. Otherwise the greatest dot. */
  private StoreAnswer.Lent chosen() {
    return lent.values().stream()
        .filter(one -> lent.values().stream().allMatch(other -> one.past().covers(other.past())))
        .findFirst().orElseGet(() -> Collections.max(lent.values(), Comparator.comparing(StoreAnswer.Lent::dot)));
  }
}
