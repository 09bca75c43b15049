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
 * The keys of a page are handled together, so each replica gets one message for all of them and syncs once. At first
 * there is a pause after each page, as long as the page took. So a few deletions disturb no request. A pass that is not
 * done after a tenth of the interval has many: it stops pausing, and works on several pages at once.
 */
final class Pass {
  static final int PAGES_AT_ONCE = 8;
  private static final int PART_WITH_PAUSES = 10;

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
  private long hurryFromMillis;
  private boolean isListing;
  private boolean hasFailed;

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
    hurryFromMillis = context.now().steadyMillis() + config.intervalMillis() / PART_WITH_PAUSES;
    list(context);
  }

  void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    boolean hasRoom = now >= hurryFromMillis
        ? atWork <= (PAGES_AT_ONCE - 1) * config.pageKeys()
        : atWork == 0 && now >= restUntilMillis;
    if (hasRoom && !isListing && !isAtEnd()) {
      list(context);
    }
  }

  private void list(TaskContext context) {
    isListing = true;
    beganMillis = context.now().steadyMillis();
    context.ask(context.self(), new StoreStep.Leftovers(ranges, next, beforeHlc, config.pageKeys()),
        config.timeoutMillis(), this::onPage);
  }

  private void onPage(StoreAnswer answer, TaskContext context) {
    if (isOver.getAsBoolean()) {
      return;
    }
    isListing = false;
    if (answer instanceof StoreAnswer.Page page) {
      next = page.next();
      atWork += page.keys().size();
      for (var key : page.keys()) {
        new KeyReaping(key, config, replicasOf, found -> isLongSo(key, found), isOver, this::onDone).begin(context);
      }
    } else {
      hasFailed = true;
    }
    goOn(context);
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
    atWork--;
    if (!isOver.getAsBoolean()) {
      goOn(context);
    }
  }

  private void goOn(TaskContext context) {
    long now = context.now().steadyMillis();
    if (atWork == 0 && !isListing && isAtEnd()) {
      if (!isSecond) {
        looks.reach(next, now);
      }
      ended.on(!hasFailed, context);
    } else {
      restUntilMillis = now + now - beganMillis;
      onTick(context);
    }
  }

  private boolean isAtEnd() {
    return hasFailed
        || (isSecond ? next.compareTo(looks.to()) >= 0 : next.isEnd() || looks.size() >= config.mostLooks());
  }
}
