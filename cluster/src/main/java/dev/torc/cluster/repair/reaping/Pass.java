package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * One pass over the deletions, slot by slot and page by page.
 *
 * <p>
 * The keys of a page are handled together, so each replica gets one message for all of them and syncs once. Beside
 * requests, a pass begins with single small pages and rests, which delay no request much. Later, a few pages are in
 * flight. A pass that has taken most of the interval may fall behind the writers, so it lists large pages.
 */
final class Pass {
  /** A large page has the keys of so many usual ones. */
  static final int LARGE_PAGE = 4;

  /** A usual page has the keys of so many small ones. */
  static final int SMALL_PAGES = 4;
  private static final long REST_MILLIS_FOR_KEY = 2;
  private static final int KEY_UNIT_BYTES = 4 << 10;

  interface Ended {
    void on();
  }

  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private final Window window;
  private final BooleanSupplier isOver;
  private final Ended ended;
  /** The slots that are not listed to their end yet. */
  private final ArrayDeque<Window.Part> parts = new ArrayDeque<>();
  private ScanPoint next = ScanPoint.START;
  private int atWork;
  private long gentleUntilMillis;
  private long restUntilMillis = Long.MIN_VALUE;
  private long hurryFromMillis;
  private boolean isListing;

  Pass(ReapingConfig config, ToIntFunction<Key> replicasOf, Window window, BooleanSupplier isOver, Ended ended) {
    this.config = config;
    this.replicasOf = replicasOf;
    this.window = window;
    this.isOver = isOver;
    this.ended = ended;
  }

  /** @param hasTime whether the last pass has left time for rests */
  void begin(boolean hasTime, TaskContext context) {
    gentleUntilMillis = context.now().steadyMillis() + (hasTime ? config.intervalMillis() / 4 : 0);
    parts.addAll(window.parts(context.ring().firstReplicaRanges(context.self()), context.ring()));
    hurryFromMillis = context.now().steadyMillis() + config.intervalMillis() * 3 / 4;
    goOn(context);
  }

  /** Lists the next page, if it is due. */
  void list(TaskContext context) {
    long now = context.now().steadyMillis();
    boolean isGentle = now < gentleUntilMillis && !context.isIdle();
    boolean isDue = isGentle ? atWork == 0 && now >= restUntilMillis : atWork <= LARGE_PAGE * config.pageKeys();
    if (isDue && !isListing && !parts.isEmpty()) {
      isListing = true;
      int keys = isGentle
          ? Math.ceilDiv(config.pageKeys(), SMALL_PAGES)
          : config.pageKeys() * (now >= hurryFromMillis ? LARGE_PAGE : 1);
      var part = parts.getFirst();
      context.ask(context.self(), new StoreStep.Leftovers(part.ranges(), next, part.horizon(), keys),
          config.timeoutMillis(), this::onPage);
    }
  }

  private void onPage(StoreAnswer answer, TaskContext context) {
    if (isOver.getAsBoolean()) {
      return;
    }
    isListing = false;
    if (answer instanceof StoreAnswer.Page page) {
      next = page.next().isEnd() ? ScanPoint.START : page.next();
      if (page.next().isEnd()) {
        parts.removeFirst();
      }
      restUntilMillis = context.now().steadyMillis() + REST_MILLIS_FOR_KEY * page.keys().size();
      atWork += page.keys().stream().mapToInt(Pass::weight).sum();
      for (var key : page.keys()) {
        new KeyReaping(key, replicasOf.applyAsInt(key), config, window, isOver, later -> onDone(key, later))
            .begin(context);
      }
    } else {
      parts.clear();
    }
    goOn(context);
  }

  /** An element with a long name counts as several keys. */
  private static int weight(Key key) {
    return 1 + key.bytes().size() / KEY_UNIT_BYTES;
  }

  private void onDone(Key key, TaskContext context) {
    atWork -= weight(key);
    if (!isOver.getAsBoolean()) {
      goOn(context);
    }
  }

  private void goOn(TaskContext context) {
    if (atWork == 0 && !isListing && parts.isEmpty()) {
      ended.on();
    } else {
      list(context);
    }
  }
}
