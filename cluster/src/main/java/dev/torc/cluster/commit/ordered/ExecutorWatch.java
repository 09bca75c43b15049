package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.time.ByteTime;
import java.util.List;

/**
 * Finds out whether the node to which a request was sent still works on it. A request may take long for many reasons.
 * So a late one asks the node's ledger, and only a node that answers nothing counts as silent.
 */
final class ExecutorWatch {
  /** A node that has not answered for so long, beyond its round trip, is passed over. */
  static final long SILENT_MILLIS = 200;

  private final Coordination request;
  private final NodeId executor;
  private final long limitMillis;
  private long dueMillis;
  private long askedMillis;
  private boolean isProbing;

  /**
   * The request has just been sent. It gets {@link Coordination#onLate}, and must call {@link #isSilent} then.
   *
   * @param limitMillis at least {@link #SILENT_MILLIS}
   */
  ExecutorWatch(Coordination request, NodeId executor, long bytes, long limitMillis, EventContext context) {
    this.request = request;
    this.executor = executor;
    this.limitMillis = limitMillis;
    lookAgain(ByteTime.millis(bytes), context);
  }

  /** Whether the question to the ledger is open. */
  boolean isProbing() { return isProbing; }

  void onAnswer() {
    isProbing = false;
  }

  boolean isSilent(EventContext context) {
    long now = context.now().steadyMillis();
    if (now < dueMillis) {
      return false;
    }
    long roundTripMillis = context.estimates().roundTripMillis(executor);
    if (context.silentMillis(executor) >= limitMillis
        || (isProbing && now - askedMillis >= limitMillis - SILENT_MILLIS / 2 + roundTripMillis
            && context.estimates().sinceOrderedAnswerMillis(executor, context.now()) >= limitMillis
                + roundTripMillis)) {
      return true;
    }
    if (!isProbing) {
      isProbing = true;
      askedMillis = now;
      context.ask(request, executor, new BatchStep.Await(List.of(), 0));
    }
    lookAgain(0, context);
    return false;
  }

  private void lookAgain(long moreMillis, EventContext context) {
    long millis = SILENT_MILLIS / 2 + context.estimates().roundTripMillis(executor) + moreMillis;
    dueMillis = context.now().steadyMillis() + millis;
    context.lateAfter(request, millis);
  }
}
