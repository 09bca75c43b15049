package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintAnswer.Pending;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import dev.torc.cluster.data.storage.HintQuota;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.HintStep.Why;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.RequestWindow;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Hands hints over to the replicas of their keys, the oldest first, if they are too old or above the soft limit of the
 * {@link HintQuota}. A hint is not too old while writes are added to it, however long ago it began.
 *
 * <p>
 * A hint may be the only copy of an acknowledged write. So it is dropped only when a replica has it on disk. Otherwise
 * it stays, and the pass continues behind it. This node later reports to the owner that it missed writes
 * ({@link HintedHandoff}).
 */
final class Bounds {
  /** How many passes look for old hints during the maximum age. One is due at least once a minute. */
  private static final int LOOKS_AT_AGE = 8;
  private static final long LOOK_EVERY_MILLIS = 60_000;
  private static final long FIRST_PAUSE_MILLIS = 500;
  private static final int MAX_BATCH = 1_024;
  /** A larger batch may fail by its size alone. */
  private static final int SMALL_BATCH = 64;

  private final HintLimits limits;
  private final Replicas replicas;
  private final RequestWindow window = new RequestWindow(Transfer.TIMEOUT_MILLIS);
  /** For the pause after a pass that has left too many bytes. */
  private final Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, LOOK_EVERY_MILLIS);
  private boolean isDue;
  private boolean isBusy;
  private long excessBytes;
  /** The present pass continues with the hints that began at this time; 0 between passes. */
  private long from;
  private long looksAt = Long.MIN_VALUE;
  private long makesRoomAt = Long.MIN_VALUE;
  private long startedAt;
  /** The drops of the current batch that are not answered. */
  private int dropping;

  Bounds(HintLimits limits, Replicas replicas) {
    this.limits = limits;
    this.replicas = replicas;
  }

  void onTally(Tally tally, TaskContext context) {
    if (!isBusy) {
      long now = context.now().steadyMillis();
      excessBytes = tally.bytes() - limits.quota().softBytes();
      isDue = (excessBytes > 0 && (from > 0 || now >= makesRoomAt))
          || ((from > 0 || now >= looksAt) && tally.oldestMillis() < oldest(context));
      from = isDue ? from : 0;
    }
  }

  /** The peer may take the hints that have stayed. */
  void onPeerUp() {
    makesRoomAt = Long.MIN_VALUE;
    backoff.reset();
  }

  void onTick(TaskContext context) {
    if (!isDue || isBusy || context.ring().isEmpty()) {
      return;
    }
    isBusy = true;
    context.ask(context.self(), new HintStep.ListOldest(from, window.size()), HintedHandoff.TIMEOUT_MILLIS,
        this::onListed);
  }

  private void onListed(StoreAnswer answer, TaskContext context) {
    startedAt = context.now().steadyMillis();
    if (!(answer instanceof HintAnswer.Listed listed)) {
      isBusy = false;
      isDue = false;
      return;
    }
    var leaving = new ArrayList<Transfer.Item>();
    long wantedBytes = excessBytes;
    for (var pending : listed.hints()) {
      if (wantedBytes > 0 || pending.hint().lastMillis() < oldest(context)) {
        leaving.add(item(pending, context));
        wantedBytes -= leaving.getLast().receivers.isEmpty() ? 0 : pending.bytes();
      }
    }
    new Transfer(leaving, limits, 0, (items, then) -> onTransferred(listed, items, then)).begin(context);
  }

  private Transfer.Item item(Pending pending, TaskContext context) {
    return new Transfer.Item(pending,
        replicas.of(pending.key(), context).stream().filter(context::isLive).toList());
  }

  private void onTransferred(HintAnswer.Listed page, List<Transfer.Item> items, TaskContext context) {
    var leaving = items.stream().filter(item -> !item.confirmed.isEmpty()).toList();
    boolean hasFailed = items.stream().anyMatch(item -> item.confirmed.isEmpty() && !item.receivers.isEmpty());
    // A smaller batch would not be faster beside a slow disk or a silent replica.
    window.onAnswered(window.size(),
        !hasFailed && items.size() <= SMALL_BATCH ? 0 : context.now().steadyMillis() - startedAt,
        hasFailed ? SMALL_BATCH : MAX_BATCH);
    excessBytes -= leaving.stream().mapToLong(item -> item.pending.bytes()).sum();
    goOn(page, !leaving.isEmpty(), context);
    // A store refuses background writes during each short stall. So the next batch waits for the next tally.
    isDue &= !hasFailed || !leaving.isEmpty();
    dropping = 1;
    leaving.forEach(item -> letGo(item, context));
    onDropped(true, context);
  }

  /** Many hints may share a millisecond. The pass skips the rest of them only if none of the page has left. */
  private void goOn(HintAnswer.Listed page, boolean hasShrunk, TaskContext context) {
    long next = page.reached().map(HintAnswer.Reached::sinceMillis).orElse(0L);
    isDue = !page.isLast() && (excessBytes > 0 || next < oldest(context));
    from = isDue ? Math.max(next, hasShrunk ? from : from + 1) : 0;
    if (hasShrunk) {
      backoff.reset();
    }
    if (!isDue) {
      long now = context.now().steadyMillis();
      looksAt = startedAt + Math.min(LOOK_EVERY_MILLIS, limits.maxAgeMillis() / LOOKS_AT_AGE);
      makesRoomAt = excessBytes > 0 ? now + backoff.nextMillis() : now;
    }
  }

  /** The next batch follows at once, so that hints leave faster than writes add them. */
  private void onDropped(boolean isAnswered, TaskContext context) {
    isDue &= isAnswered;
    if (--dropping == 0) {
      isBusy = false;
      onTick(context);
    }
  }

  private void letGo(Transfer.Item item, TaskContext context) {
    dropping++;
    var pending = item.pending;
    var why = item.confirmed.contains(pending.owner()) ? Why.DELIVERED : Why.HANDED_OVER;
    var drop = new HintStep.Drop(pending.owner(), pending.key(), pending.hint().record(), why);
    context.ask(context.self(), drop, HintedHandoff.TIMEOUT_MILLIS, (answer, then) -> {
      if (answer instanceof StoreAnswer.Confirmed dropped && dropped.holds()) {
        then.announce(why.isMissed() ? Effect.Event.HINT_HANDED_OVER : Effect.Event.HINT_REPLAYED);
      }
      onDropped(answer instanceof StoreAnswer.Confirmed, then);
    });
  }

  private long oldest(TaskContext context) {
    return context.now().isConfirmed() ? context.now().wallMillis() - limits.maxAgeMillis() : 0;
  }
}
