package dev.torc.cluster.reaping;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.ReapAnswer.Inspected;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Removes what is left of one deleted key. All replicas are asked what they hold of it. If that is identical, and was
 * so long enough before, they drop exactly that.
 */
final class KeyReaping {
  private final Key key;
  private final ReapingConfig config;
  private final ToIntFunction<Key> replicasOf;
  private final Predicate<Inspected> isSecondLook;
  private final BooleanSupplier isOver;
  private final Consumer<TaskContext> done;
  private final List<Inspected> inspected = new ArrayList<>();
  private PreferenceList replicas;
  private boolean failed;

  /**
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   * @param isSecondLook whether all replicas held exactly this long enough ago; called once they hold it alike
   * @param done called once, whether the key was removed or not
   */
  KeyReaping(Key key, ReapingConfig config, ToIntFunction<Key> replicasOf, Predicate<Inspected> isSecondLook,
      BooleanSupplier isOver, Consumer<TaskContext> done) {
    this.key = key;
    this.config = config;
    this.replicasOf = replicasOf;
    this.isSecondLook = isSecondLook;
    this.isOver = isOver;
    this.done = done;
  }

  void begin(TaskContext context) {
    replicas = context.ring().preferenceList(key.slot(), replicasOf.applyAsInt(key));
    askAll(new ReapStep.Inspect(key, config.graceMillis()), context, this::onInspected, this::judge);
  }

  /** @param isWell handles the answer of one replica, and returns false if the key must stay */
  private void askAll(StoreStep step, TaskContext context, Predicate<StoreAnswer> isWell, Consumer<TaskContext> then) {
    context.askAll(replicas.nodes(), step, config.timeoutMillis(), answer -> failed |= !isWell.test(answer),
        later -> (failed || isOver.getAsBoolean() ? done : then).accept(later));
  }

  private boolean onInspected(StoreAnswer answer) {
    return answer instanceof Inspected it && it.isGone() && inspected.add(it);
  }

  private void judge(TaskContext context) {
    var first = inspected.getFirst();
    if (inspected.stream().allMatch(first::equals) && isSecondLook.test(first)) {
      reap(context);
    } else {
      done.accept(context);
    }
  }

  private void reap(TaskContext context) {
    var left = inspected.getFirst();
    askAll(new ReapStep.Reap(key, left.record()), context, answer -> true, later -> {
      later.announce(Effect.Event.REAPED);
      done.accept(later);
    });
  }
}
