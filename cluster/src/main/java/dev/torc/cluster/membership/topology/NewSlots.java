package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Gets this node ready for the slots that it is to own. Its store marks such a slot as incomplete, and catching up
 * brings what the owners hold. The node is ready when the slot is whole again ({@link SlotStep.IsReady}).
 *
 * <p>
 * A new owner marks a slot once in each move, also if it starts again. The council may have seen that it was ready.
 * With a second mark, the node would then be an owner that counts as having lost synced writes.
 */
public final class NewSlots implements BackgroundTask {
  private static final long LOOK_MILLIS = 500;
  private static final long TIMEOUT_MILLIS = 1_000;
  /** Requests wait while the event loop sends them. */
  private static final int MAX_MARKS_IN_TICK = 256;
  /** A node with requests marks one range of slots, and the next one when its store has answered. */
  static final int MARKS_BESIDE_REQUESTS = TreeStep.Compare.MAX_SLOTS;

  private final SlotStates slots;
  private final Supplier<List<Integer>> counts;
  /** The slots for which this node must get ready, with the epoch in which its next owners were named. */
  private final TreeMap<Integer, Long> coming = new TreeMap<>();
  /** The slot at which the present look continues. */
  private int cursor;
  /** The Ns by which the slots were chosen; empty if no slot moves. */
  private List<Integer> chosenBy = List.of();
  private int unanswered;
  private long nextLookMillis;

  /** @param counts every N that keys may have; 0 is the ring's */
  public NewSlots(SlotStates slots, Supplier<List<Integer>> counts) {
    this.slots = slots;
    this.counts = counts;
  }

  @Override
  public void onRing(TaskContext context) {
    coming.clear();
    chosenBy = List.of();
    cursor = 0;
    context.ring().topology().ifPresent(topology -> {
      var factors = counts.get();
      chosenBy = topology.moving().next(0) < Slot.COUNT ? factors : List.of();
      for (int from = topology.moving().next(0), end; from < Slot.COUNT; from = topology.moving().next(end)) {
        end = topology.endOfRun(from);
        if (Move.mustBeReady(topology, from, factors).contains(context.self())) {
          IntStream.range(from, end).forEach(slot -> coming.put(slot, topology.since().of(slot)));
        }
      }
    });
    nextLookMillis = 0;
    onTick(context);
  }

  @Override
  public void onTick(TaskContext context) {
    if (!chosenBy.isEmpty() && !chosenBy.equals(counts.get())) {
      onRing(context);
      return;
    }
    long now = context.now().steadyMillis();
    if (coming.isEmpty() || now < nextLookMillis) {
      return;
    }
    int room = context.isIdle() ? MAX_MARKS_IN_TICK : unanswered == 0 ? MARKS_BESIDE_REQUESTS : 0;
    for (var next : coming.tailMap(cursor).entrySet()) {
      cursor = next.getKey();
      if (slots.gainedIn(cursor) != next.getValue()) {
        if (room-- == 0) {
          return;
        }
        boolean isNew = !context.ring().isOwner(context.self(), cursor, counts.get());
        var gain = new SlotStep.Gain(cursor, isNew, next.getValue());
        unanswered++;
        context.ask(context.self(), gain, TIMEOUT_MILLIS, (answer, later) -> unanswered--);
      }
    }
    cursor = 0;
    nextLookMillis = now + LOOK_MILLIS;
  }
}
