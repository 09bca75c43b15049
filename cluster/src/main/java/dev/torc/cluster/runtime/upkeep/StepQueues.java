package dev.torc.cluster.runtime.upkeep;

import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The background steps that wait for one shard, in one queue for each {@link WorkKind}. It cuts their batches into
 * slices. A step whose cost is not known, such as a page, has a slice of its own.
 *
 * <p>
 * Kinds pass each other, with one exception. A step that drops a tombstone or changes the state of a slot passes no
 * earlier batch. That batch may hold an old value, whose deadline was checked only when it arrived.
 *
 * @param <B> identifies a batch for the caller
 */
public final class StepQueues<B> {
  /** So many bytes of values cost about as much as a further record. */
  private static final int UNIT_BYTES = 2 << 10;

  /**
   * Consecutive steps of one batch.
   *
   * @param units as {@link Scheduler#onPerformed} needs them
   */
  public record Part<B>(B batch, List<StoreStep> steps, int units) {}

  private record Waiting<B>(B batch, List<StoreStep> steps, long number, boolean keepsOrder) {}

  private final List<ArrayDeque<Waiting<B>>> queues = Stream.generate(ArrayDeque<Waiting<B>>::new)
      .limit(WorkKind.values().length).toList();
  private long added;

  /** The batch has the kind of its first step. */
  public void add(B batch, List<StoreStep> steps) {
    boolean keepsOrder = steps.stream().map(EpochStep::within)
        .anyMatch(step -> step instanceof ReapStep.Reap || step instanceof SlotStep.OnSlot);
    queues.get(WorkKind.of(steps.getFirst()).ordinal()).add(new Waiting<>(batch, steps, added++, keepsOrder));
  }

  public boolean isDue(WorkKind kind) {
    var first = queues.get(kind.ordinal()).peek();
    return first != null && (!first.keepsOrder
        || queues.stream().allMatch(queue -> queue.isEmpty() || queue.peek().number >= first.number));
  }

  /** At least one step of a kind that is due. */
  public Part<B> take(Scheduler.Slice slice) {
    var queue = queues.get(slice.kind().ordinal());
    var first = queue.remove();
    var steps = first.steps;
    int end = 0;
    int units = 0;
    while (end < steps.size() && units < slice.units() && units(steps.get(end)) > 0) {
      units += units(steps.get(end++));
    }
    end = Math.max(1, end);
    if (end < steps.size()) {
      queue.addFirst(new Waiting<>(first.batch, steps.subList(end, steps.size()), first.number, first.keepsOrder));
    }
    return new Part<>(first.batch, steps.subList(0, end), units);
  }

  /** The cost of a step in small records; 0 if it is not known. */
  public static int units(StoreStep step) {
    int units = 1 + (int) (step.valueBytes() / UNIT_BYTES);
    return switch (EpochStep.within(step)) {
      case StoreStep.OnKey onKey -> units + onKey.elements().size();
      case HintStep.OnKey any -> units;
      case ReapStep any -> units;
      case SlotStep.Fill fill -> units + fill.merges().size();
      case SlotStep.OnSlot any -> units;
      default -> 0;
    };
  }
}
