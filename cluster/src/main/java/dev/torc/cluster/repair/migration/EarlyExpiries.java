package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.EarlyTombstones;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.upkeep.AnswerHandler;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;

/**
 * Brings back the values of this replica's {@link EarlyTombstones}. Only data of formats 1 to 3 has them. The task
 * reads all tombstones of keys once, and merges the records of the other replicas into each early one.
 */
public final class EarlyExpiries implements BackgroundTask {

  private static final int PAGE = 256;
  private static final long TIMEOUT_MILLIS = 2_000;

  /** If a replica has not answered, all tombstones are read again after this time. */
  public static final long AGAIN_MILLIS = 30_000;

  /** Keeps later processes from doing the work again. */
  public interface Completion {
    void note();
  }

  private final ToIntFunction<Key> replicasOf;
  private final long maxSkewMillis;
  private final Completion completion;
  private ScanPoint from = ScanPoint.START;
  private int open;
  private boolean hasGaps;
  private long nextMillis = Long.MIN_VALUE;

  /** @param replicasOf N of a key; 0 for the ring's */
  public EarlyExpiries(ToIntFunction<Key> replicasOf, long maxSkewMillis, Completion completion) {
    this.replicasOf = replicasOf;
    this.maxSkewMillis = maxSkewMillis;
    this.completion = completion;
  }

  @Override
  public boolean needsConfirmedTime() {
    return true;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (open > 0 || now < nextMillis || context.ring().isEmpty()) {
      return;
    }
    if (!from.isEnd()) {
      nextMillis = now + AGAIN_MILLIS;
      ask(context.self(), new StoreStep.Leftovers(SlotRange.ALL, from, Long.MAX_VALUE, PAGE), context, this::onPage);
    } else if (hasGaps) {
      hasGaps = false;
      from = ScanPoint.START;
      nextMillis = now + AGAIN_MILLIS;
    } else {
      nextMillis = Long.MAX_VALUE;
      completion.note();
    }
  }

  private void onPage(StoreAnswer answer, TaskContext context) {
    if (answer instanceof StoreAnswer.Page page) {
      from = page.next();
      nextMillis = Long.MIN_VALUE;
      page.keys().stream().filter(key -> !key.isElement())
          .forEach(key -> fetch(context.self(), key, context, (own, later) -> {
            if (EarlyTombstones.isAnyIn(own, later.now().wallMillis() + maxSkewMillis)) {
              restore(key, later);
            }
          }));
    }
  }

  private void restore(Key key, TaskContext context) {
    for (var replica : context.ring().preferenceList(key.slot(), replicasOf.applyAsInt(key)).nodes()) {
      if (!context.isLive(replica)) {
        hasGaps = true;
      } else if (!replica.equals(context.self())) {
        fetch(replica, key, context,
            (record, later) -> ask(later.self(), new StoreStep.Merge(key, record), later, (merged, last) -> {}));
      }
    }
  }

  private void fetch(NodeId node, Key key, TaskContext context, BiConsumer<StoredRecord, TaskContext> then) {
    ask(node, new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT), context, (answer, later) -> {
      if (answer instanceof StoreAnswer.Held held) {
        then.accept(held.record(), later);
      }
    });
  }

  private void ask(NodeId node, StoreStep step, TaskContext context, AnswerHandler then) {
    open++;
    context.ask(node, step, TIMEOUT_MILLIS, (answer, later) -> {
      open--;
      hasGaps |= answer instanceof StoreAnswer.Failed || answer instanceof StoreAnswer.Moved;
      then.on(answer.content(), later);
    });
  }
}
