package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;

/**
 * An overwrite supersedes all that came before. So it needs only a dot and a version from its replicas
 * ({@link LendStep}), and any number of nodes may borrow at once.
 */
final class BorrowDot extends AskLenders {
  /** By the place in the preference list; null for a replica that has not lent. */
  private final StoreAnswer.Lent[] lent = new StoreAnswer.Lent[replicas.size()];
  /** Null until a replica has lent. */
  private StoreAnswer.Lent greatest;
  private VersionVector allPasts = VersionVector.EMPTY;

  BorrowDot(Request.Write write, WriteCoordination whole, EventContext context) {
    super(write, whole, context);
  }

  @Override
  StoreStep step(EventContext context) {
    return new LendStep(write.key(), context.seenHlc());
  }

  /** The dot of a replica that is catching up is not used. That replica may lack earlier writes of its actor. */
  @Override
  boolean take(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer.content() instanceof StoreAnswer.Lent it) {
      allPasts = allPasts.merge(it.past());
      context.onSeen(it.past().greatestHlc());
    } else if (answer.equals(LendStep.NEEDS_PUT)) {
      context.end(this);
      whole.onRecordNeeded(context);
    }
    if (answer instanceof StoreAnswer.Lent it) {
      lent[replicas.indexOf(replica)] = it;
      greatest = greatest == null || it.dot().compareTo(greatest.dot()) > 0 ? it : greatest;
    }
    return answer.content() instanceof StoreAnswer.Lent;
  }

  /** It uses no dot of such a replica, and asks for an actor. */
  @Override
  boolean lacksProof(EventContext context) {
    return false;
  }

  @Override
  void stamp(int informed, EventContext context) {
    var chosen = chosen();
    if (chosen == null || !write.causality().isKnownTo(chosen.past())) {
      whole.onRecordNeeded(context);
    } else {
      whole.onDot(chosen, informed, context);
    }
  }

  /**
   * The first replica that is not behind, so that the version vector has few actors. If each lacks a write of another
   * one, the greatest dot leaves that write as an older sibling. That is enough for a client that asks for no versions.
   */
  private StoreAnswer.Lent chosen() {
    for (var it : lent) {
      if (it != null && it.past().covers(allPasts)) {
        return it;
      }
    }
    return greatest != null && whole.isPlain() && greatest.dot().hlc() > allPasts.greatestHlc() ? greatest : null;
  }
}
