package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Removes what is left of one deleted key. All replicas are asked what they have held of it since their watermark. If
 * that is identical, they drop exactly that.
 */
final class KeyReaping {
  private final Key key;
  private final int replicas;
  private final ReapingConfig config;
  private final Window window;
  private final BooleanSupplier isOver;
  private final Consumer<TaskContext> done;
  private List<NodeId> nodes;
  /** Null before the first answer. */
  private StoredRecord left;
  private boolean stays;

  /**
   * @param replicas N of the key; 0 is the ring's
   * @param done called once, whether the key was removed or not
   */
  KeyReaping(Key key, int replicas, ReapingConfig config, Window window, BooleanSupplier isOver,
      Consumer<TaskContext> done) {
    this.key = key;
    this.replicas = replicas;
    this.config = config;
    this.window = window;
    this.isOver = isOver;
    this.done = done;
  }

  void begin(TaskContext context) {
    nodes = context.ring().preferenceList(key.slot(), replicas).nodes();
    context.askEach(nodes, node -> new ReapStep.Inspect(key, config.graceMillis(), window.watermark(node)),
        config.timeoutMillis(), (node, answer) -> onInspected(answer), this::judge);
  }

  private void onInspected(StoreAnswer answer) {
    if (answer instanceof ReapAnswer.Inspected it && it.isGone() && (left == null || left.equals(it.record()))) {
      left = it.record();
    } else {
      stays = true;
    }
  }

  private void judge(TaskContext context) {
    if (stays || isOver.getAsBoolean() || !window.allows(key, replicas, left)) {
      done.accept(context);
      return;
    }
    context.askAll(nodes, new ReapStep.Reap(key, left), config.timeoutMillis(), answer -> {}, later -> {
      later.announce(Effect.Event.REAPED);
      done.accept(later);
    });
  }
}
