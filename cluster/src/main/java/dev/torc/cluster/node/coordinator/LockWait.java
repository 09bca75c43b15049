package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.read.ReadCoordination;
import dev.torc.cluster.quorum.write.ReplicateCoordination;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A replica has answered a step while a batch locked its key. The batch may be committed already, so the answer counts
 * only after the locks that the step has found have ended. A read, or a step that lends, is then performed again. A
 * write is stored already, but two kinds are merged once more to learn what the batch has done. An increment returns
 * the whole count. A late write may rank below a batch that has not seen it, and is then uncertain.
 *
 * <p>
 * A level that must not depend on a majority waits for a limited time beyond the round trip, and then takes the first
 * answer. If a read asks a majority, that answer does not count, so that a fallback replaces it.
 */
final class LockWait extends Coordination {
  private final Call.OfOperation call;
  private final StoreAnswer.Locked locked;
  private final long patienceMillis;
  private final BiConsumer<StoreAnswer, EventContext> then;
  private boolean isFree;
  private boolean isLateWrite;

  /** @param then gets the answer that counts */
  LockWait(Call.OfOperation call, StoreAnswer.Locked locked, long patienceMillis, EventContext context,
      BiConsumer<StoreAnswer, EventContext> then) {
    super(new ReplyTarget.None(), timeoutMillis(call, patienceMillis, context));
    this.call = call;
    this.locked = locked;
    this.patienceMillis = patienceMillis;
    this.then = then;
  }

  private static long timeoutMillis(Call.OfOperation call, long patienceMillis, EventContext context) {
    long leftMillis = patienceMillis == Long.MAX_VALUE && call.step() instanceof StoreStep.OnKey step
        ? call.operation().restMillis(step.key(), context)
        : call.operation().leftMillis(context);
    return Math.min(leftMillis,
        Math.min(leftMillis, patienceMillis) + context.estimates().roundTripMillis(call.replica()));
  }

  @Override
  public long lockPatienceMillis(EventContext context) {
    return 0;
  }

  @Override
  public Coordination holder(EventContext context) {
    return context.isOpen(call.operation()) ? call.operation().holder(context) : this;
  }

  @Override
  public void start(EventContext context) {
    chose(call.operation().epoch());
    context.ask(this, call.replica(), new BatchStep.Await(locked.batches(), leftMillis(context)));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (isFree) {
      finish(combinedWith(answer), context);
    } else if (answer instanceof BatchAnswer.Conflicting && context.isOpen(call.operation())) {
      if (patienceMillis == Long.MAX_VALUE) {
        call.operation().allowForPieces(context.config());
        allowUpTo(call.operation().timeoutMillis(context.config()), context.config());
      }
      start(context);
    } else if (!(answer instanceof StoreAnswer.Confirmed)) {
      onTimeout(context);
    } else if (!context.isOpen(call.operation())) {
      // A repeated step could borrow an actor that its operation has returned already.
      context.end(this);
    } else {
      isFree = true;
      isLateWrite = isLateWrite(context);
      secondStep().ifPresentOrElse(step -> context.ask(this, replica, step), () -> finish(locked.answer(), context));
    }
  }

  /** The rank of a batch lags by a timeout, so it hides no write that is younger. */
  private boolean isLateWrite(EventContext context) {
    return call.operation() instanceof ReplicateCoordination && call.step() instanceof StoreStep.Merge merge
        && Hlc.millis(merge.incoming().version().greatestHlc()) + context.config().timeoutMillis() < context.now()
            .wallMillis();
  }

  /** Empty if the first answer counts. */
  private Optional<StoreStep> secondStep() {
    boolean isRepeated = !(call.step() instanceof StoreStep.OnKey step) || step.isReadOnly() || step instanceof LendStep
        || step instanceof LoanStep
        || (step instanceof StoreStep.Merge merge && (merge.incoming().hasCounts() || isLateWrite));
    return isRepeated ? Optional.of(call.step()) : Optional.empty();
  }

  private StoreAnswer combinedWith(StoreAnswer second) {
    return locked.answer() instanceof StoreAnswer.Merged first && second instanceof StoreAnswer.Merged again
        ? new StoreAnswer.Merged(isLateWrite && again.counts().knowsBatches()
            ? first.before().or(again.before())
            : first.before(), again.counts())
        : second;
  }

  @Override
  public void onMoved(NodeId replica, EventContext context) {
    finish(combinedWith(new StoreAnswer.Moved(context.ring().epoch())), context);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onTimeout(context);
  }

  /**
   * A write that the own store has stamped must not count as refused. So its operation gets no answer, and times out.
   */
  @Override
  public void onTimeout(EventContext context) {
    if (patienceMillis != Long.MAX_VALUE) {
      finish(mayLackBatch() ? new StoreAnswer.CatchingUp(locked.answer().content()) : locked.answer(), context);
    } else if (locked.answer() instanceof StoreAnswer.Stored) {
      context.end(this);
    } else {
      finish(new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "a batch that locks the key is not decided yet"), context);
    }
  }

  private void finish(StoreAnswer answer, EventContext context) {
    context.end(this);
    then.accept(answer, context);
  }

  /** Whether the first answer would count in a read that promises each committed write. */
  private boolean mayLackBatch() {
    return patienceMillis > WEAK_PATIENCE_MILLIS && call.operation() instanceof ReadCoordination
        && !(call.step() instanceof StoreStep.OnKey step && !step.isReadOnly());
  }
}
