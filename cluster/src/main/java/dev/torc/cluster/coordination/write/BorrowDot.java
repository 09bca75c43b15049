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
import dev.torc.cluster.version.VersionVector;
import java.util.List;

/**
 * A plain write supersedes all that came before. So it needs only a dot and a version from its replicas
 * ({@link LendStep}), and any number of nodes may borrow at once.
 */
final class BorrowDot extends AskLenders {

  static final Outcome NEEDS_RECORD = new Outcome.Refused(Outcome.Reason.WRITE_LEVEL,
      "the write depends on the record");

  private final Request.Write write;

  /** By the place in the preference list; null for a replica that has not lent. */
  private final StoreAnswer.Lent[] lent = new StoreAnswer.Lent[replicas.size()];
  /** Null until a replica has lent. */
  private StoreAnswer.Lent greatest;
  private VersionVector allPasts = VersionVector.EMPTY;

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
      lent[replicas.indexOf(replica)] = it;
      greatest = greatest == null || it.dot().compareTo(greatest.dot()) > 0 ? it : greatest;
      allPasts = allPasts.merge(it.past());
    } else if (content.equals(LendStep.NEEDS_PUT)) {
      giveUp(NEEDS_RECORD, context);
    }
    return content instanceof StoreAnswer.Lent;
  }

  @Override
  boolean hasLent() {
    return greatest != null;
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
    context.open(WriteCoordination.ofStamped(write.within(restMillis(write.key(), context)),
        new StoreAnswer.Stored(chosen.dot(), record, StoreAnswer.Before.NOTHING), null, target(), context));
  }

  /** The first replica that is not behind, so that the version vector has few actors. Otherwise the greatest dot. */
  private StoreAnswer.Lent chosen() {
    for (var it : lent) {
      if (it != null && it.past().covers(allPasts)) {
        return it;
      }
    }
    return greatest;
  }
}
