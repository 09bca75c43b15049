package dev.torc.cluster.hint;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintAnswer.Pending;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.upkeep.TaskContext;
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
  private static final long TIMEOUT_MILLIS = 1_000;

  private final NodeId owner;
  private final Replicas replicas;
  private final HintLimits limits;
  private final DeliveryPace pace = new DeliveryPace();
  private Optional<Key> after = Optional.empty();
  private boolean isBusy;
  private boolean isDone;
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
    pace.onBacklog(hints);
    isDone = false;
  }

  /** The owner is back. Delivered hints are gone, so delivery starts again at the first hint. */
  void onUp() {
    pace.onUp();
    extraMillis = 0;
    after = Optional.empty();
  }

  void onTick(TaskContext context) {
    boolean canBegin = context.isLive(owner) || !context.ring().isEmpty() && !replicas.isMember(owner, context);
    if (isBusy || isDone || !canBegin || pace.isPausing(context.now().steadyMillis())) {
      return;
    }
    isBusy = true;
    context.ask(context.self(), new HintStep.ListKept(owner, after, pace.batch()), TIMEOUT_MILLIS, this::onListed);
  }

  private void onListed(StoreAnswer answer, TaskContext context) {
    if (!(answer instanceof HintAnswer.Listed listed)) {
      end(false, context);
      return;
    }
    if (listed.hints().isEmpty()) {
      isDone = after.isEmpty();
      after = Optional.empty();
      isBusy = false;
      return;
    }
    after = listed.isLast() ? Optional.empty() : Optional.of(listed.hints().getLast().key());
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
        context.ask(context.self(), drop, TIMEOUT_MILLIS, (dropped, then) -> {});
      } else {
        all = false;
      }
    }
    long tookMillis = context.now().steadyMillis() - startedAt;
    extraMillis = tookMillis < Transfer.TIMEOUT_MILLIS / 2 ? 0 : 2 * tookMillis;
    end(all, context);
  }

  private void end(boolean delivered, TaskContext context) {
    long now = context.now().steadyMillis();
    isBusy = false;
    if (delivered) {
      // The two round trips of a batch do not show how busy the owner is.
      pace.onDelivered(Math.min(now, startedAt + 2 * context.farthestMillis(List.of(owner))), now);
    } else {
      pace.onFailed(now);
    }
  }
}
