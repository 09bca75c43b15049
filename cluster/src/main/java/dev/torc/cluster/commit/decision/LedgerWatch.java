package dev.torc.cluster.commit.decision;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Starts a {@link Recovery} for each overdue lock of this node. Once a second, it asks the voters of its old batches
 * for their watermarks, and has the ledger forget what none of them needs. So a voter that is down keeps only its own
 * batches. The other voters relay the watermark of a silent one, so a broken link keeps none.
 *
 * <p>
 * A batch gets more patience on a busy cluster. That does not count once one of its voters is down, because the
 * executor is usually a voter. The two round trips to the other voters still count.
 */
public final class LedgerWatch implements BackgroundTask {
  private static final long REVIEW_MILLIS = 20;
  private static final long FORGET_MILLIS = 1_000;
  private static final long TIMEOUT_MILLIS = 5_000;
  private static final int MOST_RECOVERIES = 256;

  private final LedgerState ledger;
  private final Map<Long, Recovery> recoveries = new LinkedHashMap<>();

  /** Since when each batch with a voter that is down has been older than the least patience. */
  private final Map<Long, Long> suspectSinceMillis = new LinkedHashMap<>();
  private boolean isReviewing;
  private long nextReviewMillis = Long.MIN_VALUE;
  private long nextForgetMillis = Long.MIN_VALUE;

  /** The latest answer of each voter. A watermark stays true, so a silent voter does not delay the others. */
  private final Map<NodeId, BatchAnswer.Watermark> watermarks = new TreeMap<>();

  /** The voters that have not answered the last question. */
  private final Set<NodeId> awaited = new TreeSet<>();

  public LedgerWatch(LedgerState ledger) {
    this.ledger = ledger;
  }

  @Override
  public boolean isUrgent(Moment now) {
    return now.steadyMillis() >= ledger.overdueAtMillis();
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    boolean forgets = now >= nextForgetMillis && ledger.hasEntries();
    if (isReviewing || context.ring().isEmpty()
        || !forgets && (now < nextReviewMillis || now < ledger.overdueAtMillis())) {
      return;
    }
    isReviewing = true;
    nextReviewMillis = now + REVIEW_MILLIS + context.slackMillis() / 8;
    nextForgetMillis = forgets ? now + FORGET_MILLIS : nextForgetMillis;
    context.ask(context.self(), new BatchStep.Review(forgets), TIMEOUT_MILLIS, (answer, later) -> {
      isReviewing = false;
      if (answer instanceof BatchAnswer.Reviewed reviewed) {
        recover(Stream.concat(reviewed.overdue().stream(), orphans(reviewed.suspect(), later)).toList(), later);
        forget(reviewed.voters(), later);
      }
    });
  }

  private Stream<BatchHeader> orphans(List<BatchHeader> suspect, TaskContext context) {
    long now = context.now().steadyMillis();
    var withDown = suspect.stream().filter(it -> !it.voters().stream().allMatch(context::isLive)).toList();
    suspectSinceMillis.keySet().retainAll(new TreeSet<>(withDown.stream().map(BatchHeader::id).toList()));
    withDown.forEach(it -> suspectSinceMillis.putIfAbsent(it.id(), now));
    return withDown.stream()
        .filter(it -> now - suspectSinceMillis.get(it.id()) >= 2 * context.farthestMillis(it.voters()));
  }

  private void recover(List<BatchHeader> overdue, TaskContext context) {
    recoveries.keySet().retainAll(new TreeSet<>(overdue.stream().map(BatchHeader::id).toList()));
    for (var header : overdue) {
      if (recoveries.size() < MOST_RECOVERIES || recoveries.containsKey(header.id())) {
        recoveries.computeIfAbsent(header.id(), id -> new Recovery(header, context.now())).goOn(context);
      }
    }
  }

  private void forget(List<NodeId> voters, TaskContext context) {
    if (voters.isEmpty()) {
      return;
    }
    // A node that is gone would never correct its last answer.
    watermarks.keySet().removeIf(context.ring()::isGone);
    context.ask(context.self(), new BatchStep.Forget(new TreeMap<>(watermarks)), TIMEOUT_MILLIS, (answer, later) -> {});
    watermarks.keySet().retainAll(voters);
    var ask = new BatchStep.AskWatermark(voters.stream().filter(awaited::contains).toList());
    awaited.clear();
    awaited.addAll(voters);
    for (var voter : voters) {
      if (context.isLive(voter)) {
        context.ask(voter, ask, TIMEOUT_MILLIS, (answer, later) -> onAnswer(voter, answer));
      }
    }
  }

  private void onAnswer(NodeId voter, StoreAnswer answer) {
    if (answer instanceof BatchAnswer.Watermark watermark) {
      awaited.remove(voter);
      watermarks.put(voter, watermark);
    } else if (answer instanceof BatchAnswer.Watermarks several) {
      onAnswer(voter, several.own());
      several.relayed().forEach((silent, relayed) -> watermarks.merge(silent, relayed,
          (known, other) -> other.beforeMillis() > known.beforeMillis() ? other : known));
    }
  }
}
