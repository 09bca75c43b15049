package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The batches and checks of one {@link Executor}, from the end of their round to the result of their votes. */
final class OpenBatches {
  /** No round begins while the open batches and checks hold more bytes. */
  private static final long MOST_OPEN_BYTES = 16 << 20;
  private static final long MOST_COMBINED_BYTES = 256 << 10;

  private final Executor executor;
  private final CopyCache cache;
  private long fenceMillis;

  /** Of the open batches and checks, with what they have read. */
  private long heldBytes;

  OpenBatches(Executor executor, CopyCache cache) {
    this.executor = executor;
    this.cache = cache;
  }

  boolean hasRoom() {
    return heldBytes < MOST_OPEN_BYTES;
  }

  /** A short request may write much. Its client's node then sends it again, with the time for that. */
  static boolean lacksTime(Draft draft, EventContext context) {
    long millis = ByteTime.millis(draft.bytes);
    var execution = draft.jobs.getLast().id();
    if (!draft.pieces.isEmpty() && execution.isOnTrial() && millis > execution.leftMillis(context) / 3) {
      execution.onRanTooLong(context);
      return true;
    }
    if (millis > execution.leftMillis(context) && execution.asksForLongestTime(context)) {
      return true;
    }
    boolean lacks = millis > context.config().timeoutMillis() / 2
        && millis > execution.leftMillis(context) - context.config().timeoutMillis() && execution.mayTakeLonger()
        && draft.needsBatch();
    if (lacks) {
      execution.answer(new Outcome.LacksTime(draft.bytes), context);
    }
    return lacks;
  }

  static void combine(Draft draft, List<Draft> drafts) {
    for (var other : draft.isShared ? drafts : List.<Draft>of()) {
      if (other.bytes + draft.bytes < MOST_COMBINED_BYTES && other.isShared
          && other.needsBatch() == draft.needsBatch() && other.replicas.size() == draft.replicas.size()
          && other.replicas.containsAll(draft.replicas)) {
        other.add(draft);
        return;
      }
    }
    drafts.add(draft);
  }

  void send(Draft draft, EventContext context) {
    draft.jobs.forEach(job -> job.id().onDrafted(job, context));
    draft.chargedBytes = draft.isAside() ? 0 : draft.heldBytes();
    heldBytes += draft.chargedBytes;
    if (!draft.needsBatch()) {
      context.open(new CheckCoordination(draft, false, executor, draft.leftMillis(context)));
      return;
    }
    if (!draft.isAside()) {
      executor.hold(draft.keys);
      executor.window().onOpened(draft.replicas, context);
    }
    for (int i = 1; i < draft.jobs.size(); i++) {
      context.announce(Effect.Event.STRONG_JOINED);
    }
    var voters = executor.voters.of(draft, context);
    var header = executor.headers.of(draft, executor.nextId(), fenceMillis, voters, context);
    if (draft.pieces.isEmpty()) {
      commit(draft, header, Collections.emptyMap(), context);
    } else {
      stage(draft, header, context);
    }
  }

  private void stage(Draft draft, BatchHeader header, EventContext context) {
    draft.spool().ifPresent(Spool::retain);
    long leftMillis = draft.leftMillis(context);
    // A command that has spilled keeps time to ask for more, or to begin in parts.
    long timeoutMillis = draft.spool().isPresent() ? Math.ceilDiv(2 * leftMillis, 3) : leftMillis;
    long startMillis = context.now().steadyMillis();
    context.open(new StagingCoordination(draft, header, timeoutMillis, (refusals, later) -> {
      if (draft.hasMajorities(node -> header.voters().contains(node) && !refusals.containsKey(node))) {
        draft.jobs.getFirst().id().onStaged(later.now().steadyMillis() - startMillis);
      }
      commit(draft, header, refusals, later);
    }));
  }

  private void commit(Draft draft, BatchHeader header, Map<NodeId, StoreAnswer> refusals, EventContext context) {
    // A batch that ended with its requests would lock its keys until a recovery.
    long leastMillis = Math.min(header.patienceMillis(), context.config().timeoutMillis());
    context.open(new CommitCoordination(draft, CommitTimes.choose(draft, header, context), refusals, executor,
        Math.max(leastMillis, draft.leftMillis(context))));
  }

  // ---- After the votes.

  void onCommitted(Draft draft, Votes votes, EventContext context) {
    end(draft);
    cache.onCommitted(draft.keys);
    learnFence(votes, false, context);
    executor.retries.onPassed(votes, context);
    draft.answer(votes, context);
  }

  /** A batch may have written to the keys since they were read. So a check leaves the cache alone then. */
  void onChecked(Draft draft, Votes votes, EventContext context) {
    context.announce(Effect.Event.STRONG_READ_AT_ONCE);
    CommitTimes.onChecked(draft, context);
    discharge(draft);
    learnFence(votes, false, context);
    executor.retries.onPassed(votes, context);
    draft.answer(votes, context);
  }

  void onAborted(Draft draft, Votes votes, EventContext context) {
    end(draft);
    onFailed(draft, votes, context);
  }

  /** A recovery decides the batch. It may commit it, so the copies of its keys may be stale. */
  void onUndecided(Draft draft, Votes votes, EventContext context) {
    draft.jobs.forEach(job -> job.id().onUndecided());
    draft.keys.forEach(key -> cache.drop(key.key()));
    onAborted(draft, votes, context);
  }

  private void discharge(Draft draft) {
    heldBytes -= draft.chargedBytes;
    draft.chargedBytes = 0;
  }

  private void end(Draft draft) {
    discharge(draft);
    draft.spool().ifPresent(Spool::release);
    if (!draft.isAside()) {
      executor.release(draft.keys);
      executor.window().onEnded();
    }
  }

  /**
   * The other replicas would refuse the stamp above a fence that a wrong clock has set.
   *
   * @param mayBeTooFar whether the stamp may have been refused already, for a fence that only a minority has
   */
  private void learnFence(Votes votes, boolean mayBeTooFar, EventContext context) {
    long furthestMillis = context.now().wallMillis() + (mayBeTooFar ? 1 : 2) * context.config().maxSkewMillis();
    fenceMillis = Math.max(fenceMillis > furthestMillis ? 0 : fenceMillis,
        votes.fenceMillis > furthestMillis ? 0 : votes.fenceMillis);
  }

  /** Nothing of the draft was applied by this attempt. */
  void onFailed(Draft draft, Votes votes, EventContext context) {
    context.announce(Effect.Event.STRONG_AGAIN);
    discharge(draft);
    learnFence(votes, votes.wereLate(), context);
    if (executor.absence.isWorthIt() && !votes.differing.isEmpty()) {
      executor.absence.onWrong();
    }
    executor.retries.onFailed(draft, votes, context);
  }
}
