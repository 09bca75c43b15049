package dev.torc.cluster.commit.route;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;

/**
 * Finds out whether the node to which a request was sent still works on it. A request may take long for many reasons.
 * So a late one asks the node's ledger, and only a node that answers nothing counts as silent.
 */
public final class ExecutorWatch {
  /** A node that has not answered for so long, beyond its round trip, is passed over. */
  public static final long SILENT_MILLIS = 200;
  /** While a question is open, the node is judged so often in that time. */
  private static final int LOOKS = 16;

  private final Coordination request;
  private final NodeId executor;
  private final int anchor;
  private final long limitMillis;
  private long lookMillis;
  /** When the next question is due, or when the open one was sent. */
  private long probeMillis;
  private boolean isProbing;

  /**
   * The request has just been sent. It gets {@link Coordination#onLate}, and must call {@link #isSilent} then.
   *
   * @param limitMillis at least {@link #SILENT_MILLIS}
   */
  public ExecutorWatch(Coordination request, Request.Execute sent, NodeId executor, long limitMillis,
      EventContext context) {
    this.anchor = sent.anchor();
    this.request = request;
    this.executor = executor;
    this.limitMillis = limitMillis;
    probeMillis = context.now().steadyMillis() + probeAfterMillis(context) + ByteTime.millis(sent.work().bytes());
    lookAt(probeMillis, context);
  }

  /** Whether the question to the ledger is open. */
  public boolean isProbing() { return isProbing; }

  public void onAnswer(EventContext context) {
    isProbing = false;
    probeMillis = Math.max(context.now().steadyMillis(), probeMillis + probeAfterMillis(context));
  }

  public boolean isSilent(EventContext context) {
    long now = context.now().steadyMillis();
    if (now < lookMillis) {
      return false;
    }
    if (isOverdue(context) && !(Routes.lags(anchor, context) && Routes.isHeard(executor, context))) {
      return true;
    }
    if (!isProbing && now >= probeMillis) {
      isProbing = true;
      probeMillis = now;
      context.ask(request, executor, new BatchStep.Await(List.of(), 0));
    }
    lookAt(isProbing ? now + SILENT_MILLIS / LOOKS : probeMillis, context);
    return false;
  }

  private boolean isOverdue(EventContext context) {
    var estimates = context.estimates();
    long hangsAfterMillis = limitMillis + estimates.roundTripMillis(executor);
    return estimates.delayMillis(executor, context.now()) >= limitMillis
        || (isProbing && context.now().steadyMillis() - probeMillis >= hangsAfterMillis - SILENT_MILLIS / 2
            && estimates.sinceOrderedAnswerMillis(executor, context.now()) >= hangsAfterMillis);
  }

  private long probeAfterMillis(EventContext context) {
    return SILENT_MILLIS / 2 + context.estimates().roundTripMillis(executor) - context.estimates().slackMillis() / 2;
  }

  private void lookAt(long steadyMillis, EventContext context) {
    lookMillis = steadyMillis;
    context.lateAfter(request, steadyMillis - context.now().steadyMillis());
  }
}
