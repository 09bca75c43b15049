package dev.torc.engine;

import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The steps that one event loop hands to one shard in one turn.
 *
 * @param steps at least one
 * @param bytes of the values in the steps, which is about the size of their commit
 * @param isBackground whether no request waits for the batch, so that requests go before it
 * @param onAnswers called once with one answer for each step, on the shard's thread or within the submission. It must
 *   not block
 */
public record StepBatch(List<StoreStep> steps, long bytes, boolean isBackground,
    Consumer<List<StoreAnswer>> onAnswers) {
  public StepBatch {
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("a batch needs at least one step");
    }
  }

  public StepBatch(List<StoreStep> steps, Consumer<List<StoreAnswer>> onAnswers) {
    this(steps, steps.stream().mapToLong(StoreStep::valueBytes).sum(), false, onAnswers);
  }

  /** Whether no step writes. Such a batch is not held while writes are stalled. */
  public boolean isReadOnly() {
    return steps.stream().allMatch(StepBatch::isReadOnly);
  }

  public static boolean isReadOnly(StoreStep step) {
    return switch (EpochStep.within(step)) {
      case StoreStep.OnKey onKey -> onKey.isReadOnly();
      case HintStep.OnKey hint -> hint.isReadOnly();
      case ReapStep reap -> false;
      case MigrationStep migration -> false;
      case SlotStep.OnSlot slot -> false;
      default -> true;
    };
  }

  /** Whether the cache may answer the first step. A shard that holds writes back lends no dot for further ones. */
  boolean mayBeginInCache(boolean holdsWrites) {
    var first = EpochStep.within(steps.getFirst());
    return !isBackground && (isReadOnly(first) || (first instanceof LendStep && !holdsWrites));
  }

  /** The remaining batch after its first steps are answered. */
  StepBatch after(List<StoreAnswer> first) {
    if (first.isEmpty()) {
      return this;
    }
    return new StepBatch(steps.subList(first.size(), steps.size()), bytes, isBackground, rest -> {
      var all = new ArrayList<>(first);
      all.addAll(rest);
      onAnswers.accept(all);
    });
  }
}
