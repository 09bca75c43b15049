package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Replaces deleted values of elements by tombstones, so that their space is freed and the {@link Reaper} can remove
 * them. A deletion of a whole key writes only the record of the key, which says what it has deleted. A store drops such
 * elements by itself ({@link StoredRecord#isDroppedBy}). This task finds the rest: deleted values beside live ones,
 * hidden values that will never be shown, and whatever a store has missed.
 *
 * <p>
 * Each node does this for its own store, one page of elements after the other. Every replica makes the same tombstones,
 * because they keep the dots. While a page has deleted elements, the next one follows with the next tick. Otherwise the
 * task reads one page a second.
 *
 * <p>
 * After the last page it rests for longer. A busy queue leaves few elements, but the store must pass all those that it
 * has dropped and not compacted yet.
 */
public final class ElementSweep implements BackgroundTask {
  private static final int PAGE = 200;
  private static final long IDLE_MILLIS = 1_000;
  /** The rest after the last page is this part of the patience. */
  private static final int PART_OF_PATIENCE = 20;
  private static final long TIMEOUT_MILLIS = 5_000;

  /** A copy of a collection has ended after this time. Its elements that are still hidden will never be seen. */
  private static final long FORGOTTEN_AFTER_MILLIS = 60 * 60_000;

  private final long patienceMillis;
  private ScanPoint next = ScanPoint.START;
  private long restUntilMillis = Long.MIN_VALUE;
  private int open;
  private boolean hasDeleted;
  private long keptBytes;

  /** @param patienceMillis how long after a deletion it leaves the elements to the store */
  public ElementSweep(long patienceMillis) {
    this.patienceMillis = patienceMillis;
  }

  @Override
  public boolean needsConfirmedTime() {
    return true;
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (open == 0 && now >= restUntilMillis && !context.ring().isEmpty()) {
      hasDeleted = false;
      keptBytes = 0;
      open++;
      context.ask(context.self(), new StoreStep.Scan(StoreStep.ELEMENTS, SlotRange.ALL, next, PAGE), TIMEOUT_MILLIS,
          this::onPage);
    }
  }

  private void onPage(StoreAnswer answer, TaskContext context) {
    if (answer.content() instanceof StoreAnswer.Page page) {
      next = page.next().isEnd() ? ScanPoint.START : page.next();
      var collections = new TreeMap<Key, TreeSet<Bytes>>();
      page.keys().forEach(
          key -> collections.computeIfAbsent(key.collection(), unknown -> new TreeSet<>()).add(key.elementId()));
      collections.forEach((key, ids) -> fetch(key, List.copyOf(ids), Outlines.SMALL_BYTES, context));
    }
    end(context);
  }

  private void fetch(Key key, List<Bytes> ids, int aboveBytes, TaskContext context) {
    open++;
    context.ask(context.self(), new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT, false, ids, aboveBytes),
        TIMEOUT_MILLIS, (found, later) -> onFound(key, found, later));
  }

  private void onFound(Key key, StoreAnswer answer, TaskContext context) {
    if (answer.content() instanceof StoreAnswer.Held held) {
      var deleted = held.record().deletedForGood();
      long forgottenHlc = Hlc.atMillis(Math.max(0, context.now().wallMillis() - FORGOTTEN_AFTER_MILLIS));
      boolean isRecent = patienceMillis > 0
          && Hlc.millis(deleted.greatestHlc()) > context.now().wallMillis() - patienceMillis;
      for (var element : held.record().elements()) {
        var collapsed = element.record().collapse(deleted).withoutForgotten(deleted, forgottenHlc);
        if (collapsed != element.record() && !(isRecent && element.record().isDroppedBy(held.record()))) {
          delete(key, new Element(element.id(), collapsed), context);
        }
      }
    }
    end(context);
  }

  /** A value that stays is written again. One piece of these is read for a page, and the next pass finds the others. */
  private void delete(Key key, Element collapsed, TaskContext context) {
    hasDeleted = true;
    if (!Outlines.isWhole(collapsed.record())) {
      if (keptBytes < Outlines.PIECE_BYTES) {
        keptBytes += collapsed.record().valueBytes();
        fetch(key, List.of(collapsed.id()), Outlines.WHOLE, context);
      }
      return;
    }
    open++;
    context.ask(context.self(), new StoreStep.Merge(key.element(collapsed.id()), collapsed.record()), TIMEOUT_MILLIS,
        (merged, later) -> end(later));
  }

  private void end(TaskContext context) {
    if (--open == 0) {
      long now = context.now().steadyMillis();
      long idleMillis = Math.max(IDLE_MILLIS, next.equals(ScanPoint.START) ? patienceMillis / PART_OF_PATIENCE : 0);
      restUntilMillis = now + (hasDeleted ? 0 : idleMillis);
    }
  }
}
