package dev.torc.cluster.hint;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintAnswer.Pending;
import dev.torc.cluster.storage.HintAnswer.Tally;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.HintStep.Why;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.upkeep.RequestWindow;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps hints within their limits, and gives up the oldest first. A hint stays while writes are added to it, however
 * long ago it began. The limit of bytes has no such exception.
 *
 * <p>
 * A hint may be the only copy of an acknowledged write. So it first goes to the replicas of its key that can be
 * reached, and is dropped when one of them has it on disk. If none has it, a hint that is only too old stays. A hint
 * above the limit of bytes is lost. In both cases this node later reports to the owner that it missed writes
 * ({@link HintedHandoff}).
 */
final class Bounds {
  /** How many times a hint is looked at during the maximum age. A look is due at least once a minute. */
  private static final int LOOKS_AT_AGE = 8;
  private static final long LOOK_EVERY_MILLIS = 60_000;
  private static final int MAX_BATCH = 1_024;
  /** A larger batch may have failed by its size alone, so none of its hints is given up. */
  private static final int SMALL_BATCH = 64;
  /** A store refuses background writes during each short stall. So a refused batch waits for so many tallies. */
  private static final int MAX_REFUSALS = 2;

  private final HintLimits limits;
  private final Replicas replicas;
  private final RequestWindow window = new RequestWindow(Transfer.TIMEOUT_MILLIS);
  private boolean isDue;
  private boolean isBusy;
  private long excessBytes;
  private long from;
  private long looksAt = Long.MIN_VALUE;
  private long startedAt;
  /** How many of the hints in the current batch, from the first on, are above the limit of bytes. */
  private int tooMany;
  private int refusals;
  /** The drops of the current batch that are not answered. */
  private int dropping;

  Bounds(HintLimits limits, Replicas replicas) {
    this.limits = limits;
    this.replicas = replicas;
  }

  void onTally(Tally tally, TaskContext context) {
    if (!isBusy) {
      excessBytes = tally.bytes() - limits.maxBytes();
      boolean looks = from > 0 || context.now().steadyMillis() >= looksAt;
      isDue = excessBytes > 0 || looks && tally.oldestMillis() < oldest(context);
    }
  }

  void onTick(TaskContext context) {
    if (!isDue || isBusy || context.ring().isEmpty()) {
      return;
    }
    isBusy = true;
    from = excessBytes > 0 ? 0 : from;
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
    tooMany = 0;
    for (var pending : listed.hints()) {
      var hint = pending.hint();
      if (excessBytes > 0) {
        excessBytes -= pending.bytes();
        tooMany++;
        leaving.add(item(pending, context));
      } else if (hint.lastMillis() < oldest(context)) {
        leaving.add(item(pending, context));
      }
    }
    goOn(listed.reached().map(HintAnswer.Reached::sinceMillis).orElse(0L), listed.isLast(), context);
    new Transfer(leaving, limits, 0, this::onTransferred).begin(context);
  }

  private void goOn(long next, boolean isLast, TaskContext context) {
    boolean isOver = isLast || next >= oldest(context);
    from = isOver ? 0 : Math.max(next, from + 1);
    isDue = excessBytes > 0 && !isLast || !isOver;
    if (isOver) {
      looksAt = startedAt + Math.min(LOOK_EVERY_MILLIS, limits.maxAgeMillis() / LOOKS_AT_AGE);
    }
  }

  private Transfer.Item item(Pending pending, TaskContext context) {
    return new Transfer.Item(pending,
        replicas.of(pending.key(), context).stream().filter(context::isLive).toList());
  }

  private void onTransferred(List<Transfer.Item> items, TaskContext context) {
    long now = context.now().steadyMillis();
    var left = items.stream().filter(item -> item.confirmed.isEmpty()).toList();
    // A smaller batch would not be faster beside a slow disk or a silent replica.
    boolean isLarge = items.size() > SMALL_BATCH;
    boolean isUnconfirmed = left.stream().anyMatch(item -> !item.receivers.isEmpty());
    window.onAnswered(window.size(), left.isEmpty() && !isLarge ? 0 : now - startedAt,
        isUnconfirmed ? SMALL_BATCH : MAX_BATCH);
    refusals = left.stream().anyMatch(item -> item.wasRefused) ? refusals + 1 : 0;
    if ((isLarge && isUnconfirmed) || (refusals > 0 && refusals <= MAX_REFUSALS)) {
      tooMany = 0;
      isDue = false;
    }
    dropping = 1;
    for (int i = 0; i < items.size(); i++) {
      if (i < tooMany || !items.get(i).confirmed.isEmpty()) {
        letGo(items.get(i), context);
      }
    }
    onDropped(true, context);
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
    var why = item.confirmed.contains(pending.owner())
        ? Why.DELIVERED
        : item.confirmed.isEmpty() ? Why.GIVEN_UP : Why.HANDED_OVER;
    var drop = new HintStep.Drop(pending.owner(), pending.key(), pending.hint().record(), why);
    context.ask(context.self(), drop, HintedHandoff.TIMEOUT_MILLIS, (answer, then) -> {
      if (answer instanceof StoreAnswer.Confirmed dropped && dropped.holds()) {
        then.announce(event(why));
      }
      onDropped(answer instanceof StoreAnswer.Confirmed, then);
    });
  }

  private static Effect.Event event(Why why) {
    return switch (why) {
      case DELIVERED -> Effect.Event.HINT_REPLAYED;
      case HANDED_OVER -> Effect.Event.HINT_HANDED_OVER;
      case GIVEN_UP -> Effect.Event.HINT_DROPPED;
    };
  }

  private long oldest(TaskContext context) {
    return context.now().isConfirmed() ? context.now().wallMillis() - limits.maxAgeMillis() : 0;
  }
}
