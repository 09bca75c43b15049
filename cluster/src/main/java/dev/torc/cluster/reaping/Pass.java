package dev.torc.cluster.reaping;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.ReapAnswer.Inspected;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * One pass over the deletions, slot by slot and page by page. The first pass notes those that all replicas hold alike.
 * The second pass removes those that still are.
 *
 * <p>
 * The keys of a page are handled together, so each replica gets one message for all of them and syncs once. After each
 * page there is a pause as long as the page took. So a store spends at most half of its time on this, and less when it
 * is busy, because requests go first.
 */
final class Pass {
  interface Ended {
    /** @param isDone false if a page could not be listed */
    void on(boolean isDone, TaskContext context);
  }

  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private final FirstLooks looks;
  private final boolean isSecond;
  private final long beforeHlc;
  private final BooleanSupplier isOver;
  private final Ended ended;
  private List<SlotRange> ranges;
  private ScanPoint next;
  private int atWork;
  private long beganMillis;
  private long restUntilMillis;
  private boolean isResting;

  /**
   * @param looks filled by the first pass and read by the second
   * @param beforeHlc later deletions stay, and so do those that {@code looks} leaves out
   */
  Pass(ReapingConfig config, ToIntFunction<Key> replicasOf, FirstLooks looks, boolean isSecond, long beforeHlc,
      BooleanSupplier isOver, Ended ended) {
    this.config = config;
    this.replicasOf = replicasOf;
    this.looks = looks;
    this.isSecond = isSecond;
    this.beforeHlc = Math.min(beforeHlc, looks.beforeHlc());
    this.isOver = isOver;
    this.ended = ended;
  }

  void begin(TaskContext context) {
    ranges = context.ring().firstReplicaRanges(context.self());
    next = looks.from();
    list(context);
  }

  void onTick(TaskContext context) {
    if (isResting && context.now().steadyMillis() >= restUntilMillis) {
      list(context);
    }
  }

  private void list(TaskContext context) {
    isResting = false;
    beganMillis = context.now().steadyMillis();
    context.ask(context.self(), new StoreStep.Leftovers(ranges, next, beforeHlc, config.pageKeys()),
        config.timeoutMillis(), this::onPage);
  }

  private void onPage(StoreAnswer answer, TaskContext context) {
    if (isOver.getAsBoolean()) {
      return;
    }
    if (answer instanceof StoreAnswer.Page page) {
      next = page.next();
      look(page.keys(), context);
    } else {
      ended.on(false, context);
    }
  }

  private void look(List<Key> keys, TaskContext context) {
    atWork = keys.size();
    if (keys.isEmpty()) {
      onLooked(context);
    }
    for (var key : keys) {
      new KeyReaping(key, config, replicasOf, found -> isLongSo(key, found), isOver, this::onDone).begin(context);
    }
  }

  private boolean isLongSo(Key key, Inspected found) {
    if (isSecond) {
      return looks.contains(key, found);
    }
    if (config.lateMillis() > 0) {
      looks.note(key, found);
    }
    return config.lateMillis() == 0;
  }

  private void onDone(TaskContext context) {
    if (--atWork == 0 && !isOver.getAsBoolean()) {
      onLooked(context);
    }
  }

  private void onLooked(TaskContext context) {
    long now = context.now().steadyMillis();
    if (!isSecond) {
      looks.reach(next, now);
    }
    if (isAtEnd()) {
      ended.on(true, context);
      return;
    }
    isResting = true;
    restUntilMillis = now + now - beganMillis;
    onTick(context);
  }

  private boolean isAtEnd() {
    return isSecond ? next.compareTo(looks.to()) >= 0 : next.isEnd() || looks.size() >= config.mostLooks();
  }
}
