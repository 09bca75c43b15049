package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Reads of single records that may be answered in parts, in any order, and after steps that came later.
 *
 * @param steps for each of which {@link #admits} holds
 * @param home submits each step when its record is in the cache. It must not block
 * @param onAnswers gets each answer once, with the places of their steps, on any thread. It must not block
 */
public record ReadBatch(List<StoreStep> steps, Executor home, BiConsumer<int[], List<StoreAnswer>> onAnswers) {

  public static boolean admits(StoreStep step) {
    var within = EpochStep.within(step);
    return (within instanceof StoreStep.Fetch fetch && fetch.elements().isEmpty())
        || (within instanceof StoreStep.Look look && look.selected().equals(Selected.NONE));
  }

  Key key(int place) {
    var step = EpochStep.within(steps.get(place));
    return step instanceof StoreStep.Look look ? look.key() : ((StoreStep.Fetch) step).key();
  }
}
