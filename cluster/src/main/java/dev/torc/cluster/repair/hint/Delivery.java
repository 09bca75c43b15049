package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintAnswer.Pending;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.RequestWindow;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.Optional;

/**
 * Delivers the hints of one owner in batches, in the order of their keys, until none is left. Each hint goes to its
 * owner ({@link Transfer}). It is dropped when the owner has it on disk and nothing was added to it meanwhile. This
 * needs no state on disk, so delivery continues after a restart of either node.
 *
 * <p>
 * An owner may have left the ring, or may no longer be a replica of a key. Then the hint goes to all current replicas
 * of the key, and is dropped when all of them have it. It is not known which of them replaced the owner.
 */
final class Delivery {
  private static final long FIRST_WAIT_MILLIS = 500;
  private static final long LONGEST_WAIT_MILLIS = 8_000;
  /** Requests wait while an event loop handles a batch. */
  static final int USUAL_BATCH = 256;
  /** Only a failure shrinks a batch of this size. */
  private static final int MIN_SLOW_BATCH = 64;
  private static final int MAX_BATCH = 2_048;
  /** If round trips are long, batches grow until they deliver the greatest backlog within this time. */
  private static final long SCHEDULE_MILLIS = 20_000;

  private final NodeId owner;
  private final Replicas replicas;
  private final HintLimits limits;
  private final RequestWindow window = new RequestWindow(Transfer.TIMEOUT_MILLIS);
  private final Backoff backoff = new Backoff(FIRST_WAIT_MILLIS, LONGEST_WAIT_MILLIS);
  private long resumesAt = Long.MIN_VALUE;
  private long greatestBacklog;
  private Optional<Key> after = Optional.empty();
  private boolean isBusy;
  private boolean isDone;
  /** Whether the present pass over the hints has listed any. */
  private boolean hasFound;
  private long startedAt;
  /** A thin line needs more time than the bytes get. So each batch may take twice as long as the last long one. */
  private long extraMillis;

  Delivery(NodeId owner, Replicas replicas, HintLimits limits) {
    this.owner = owner;
    this.replicas = replicas;
    this.limits = limits;
  }

  /** Whether no hint was left at the last look. */
  boolean isDone() { return isDone && !isBusy; }

  /** The owner has so many hints. */
  void begin(long hints) {
    greatestBacklog = Math.max(greatestBacklog, hints);
    isDone = false;
  }

  /** The owner is back. Delivered hints are gone, so delivery starts again at the first hint. */
  void onUp() {
    resumesAt = Long.MIN_VALUE;
    backoff.reset();
    extraMillis = 0;
    after = Optional.empty();
  }

  void onTick(TaskContext context) {
    boolean canBegin = context.isLive(owner) || !context.ring().isEmpty() && !replicas.isMember(owner, context);
    if (isBusy || isDone || !canBegin || context.now().steadyMillis() < resumesAt) {
      return;
    }
    isBusy = true;
    context.ask(context.self(), new HintStep.ListKept(owner, after, window.size()), Transfer.TIMEOUT_MILLIS,
        this::onListed);
  }

  private void onListed(StoreAnswer answer, TaskContext context) {
    if (!(answer instanceof HintAnswer.Listed listed)) {
      onFailed(context);
      return;
    }
    hasFound = (hasFound && after.isPresent()) || !listed.hints().isEmpty();
    after = listed.reached().map(HintAnswer.Reached::key);
    if (listed.hints().isEmpty()) {
      isDone = listed.isLast() && !hasFound;
      isBusy = false;
      if (after.isPresent()) {
        onTick(context);
      }
      return;
    }
    startedAt = context.now().steadyMillis();
    new Transfer(listed.hints().stream().map(pending -> item(pending, context)).toList(), limits, extraMillis,
        this::onTransferred).begin(context);
  }

  private Transfer.Item item(Pending pending, TaskContext context) {
    var now = replicas.of(pending.key(), context);
    return new Transfer.Item(pending, now.isEmpty() || now.contains(owner) ? List.of(owner) : now);
  }

  private void onTransferred(List<Transfer.Item> items, TaskContext context) {
    boolean all = true;
    for (var item : items) {
      if (item.isComplete()) {
        context.announce(Effect.Event.HINT_REPLAYED);
        var drop = new HintStep.Drop(owner, item.pending.key(), item.pending.hint().record(),
            HintStep.Why.DELIVERED);
        context.ask(context.self(), drop, Transfer.TIMEOUT_MILLIS, (dropped, then) -> {});
      } else {
        all = false;
      }
    }
    long tookMillis = context.now().steadyMillis() - startedAt;
    extraMillis = tookMillis < Transfer.TIMEOUT_MILLIS / 2 ? 0 : 2 * tookMillis;
    if (all) {
      onDelivered(items.size(), tookMillis, context);
    } else {
      onFailed(context);
    }
  }

  private void onDelivered(int hints, long tookMillis, TaskContext context) {
    isBusy = false;
    backoff.reset();
    // A smaller batch would need the same two round trips, and a slow disk the same time for its sync.
    long ownMillis = hints <= MIN_SLOW_BATCH ? 0 : tookMillis - 2 * context.farthestMillis(List.of(owner));
    window.onAnswered(hints, ownMillis, maxBatch(greatestBacklog, tookMillis));
    if (after.isPresent()) {
      onTick(context);
    }
  }

  static int maxBatch(long backlog, long tookMillis) {
    return Math.clamp(backlog * tookMillis / SCHEDULE_MILLIS, USUAL_BATCH, MAX_BATCH);
  }

  /** The batch was refused or not answered. */
  private void onFailed(TaskContext context) {
    isBusy = false;
    window.halve();
    resumesAt = context.now().steadyMillis() + backoff.nextMillis();
  }
}
