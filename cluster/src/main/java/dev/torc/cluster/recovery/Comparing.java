package dev.torc.cluster.recovery;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the slots of a stretch that lack records, before anything is copied. The other replicas compare their trees
 * with this node's. If a slot is equal everywhere, nothing was lost, or all replicas lost the same. Only the other
 * slots are copied. After a power cut these are few.
 *
 * <p>
 * This node's trees must come from records that were read since the disk was opened
 * ({@link dev.torc.cluster.storage.slot.Trees#isRead}). Older trees may still contain the lost records. The same
 * replicas must compare as would have to send records. If too few of them can, all slots are copied.
 */
final class Comparing {
  private final Stretch stretch;
  private final TreeStep.Scope scope;
  private final SlotSums held;
  private final TreeSet<NodeId> compared = new TreeSet<>();
  private final TreeSet<NodeId> catchingUp = new TreeSet<>();
  private final List<TreeAnswer.Differing> differing = new ArrayList<>();

  /** @param held what this replica holds */
  Comparing(Stretch stretch, TreeStep.Scope scope, SlotSums held) {
    this.stretch = stretch;
    this.scope = scope;
    this.held = held;
  }

  void begin(TaskContext context) {
    for (var source : stretch.sources()) {
      if (context.isLive(source)) {
        stretch.compare(source, scope, held, context, answer -> onCompared(source, answer));
      }
    }
    stretch.then(this::end);
  }

  private void onCompared(NodeId source, StoreAnswer answer) {
    if (answer instanceof StoreAnswer.CatchingUp) {
      catchingUp.add(source);
    }
    if (answer.content() instanceof TreeAnswer.Compared result) {
      compared.add(source);
      differing.addAll(result.nodes());
    }
  }

  private void end(TaskContext context) {
    boolean areEnough = stretch.areEnough(compared::contains, catchingUp::contains, context);
    var lacking = areEnough ? held.differing(differing) : List.<SlotRange>of(stretch.range());
    if (lacking.isEmpty()) {
      stretch.complete(context);
    } else {
      new Copying(stretch, lacking).begin(context);
    }
  }
}
