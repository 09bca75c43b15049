package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Has the sources store that a new disk acquires a range of slots, before these count as whole. A whole slot may be
 * reaped, and gets votes. So a former disk that returns must not be salvaged there, although the new disk is gone by
 * then. The new disk also stores the acquired slots that the sources know, because its own answers count from now on.
 */
final class SlotAcquisition {
  private final RangeCatchUp catchUp;
  private final SlotSet slots;
  private final TreeSet<NodeId> witnesses = new TreeSet<>();
  private KnownDisks learned = KnownDisks.NONE;
  private boolean isStored;

  SlotAcquisition(RangeCatchUp catchUp) {
    this.catchUp = catchUp;
    this.slots = SlotSet.of(List.of(catchUp.range()));
  }

  /** @param then follows when the acquisition is stored; otherwise the range fails */
  void begin(Disk own, TaskContext context, Consumer<TaskContext> then) {
    var told = KnownDisks.NONE.about(catchUp.sources()).with(context.self(), Disks.of(own.acquiring(slots)));
    for (var source : catchUp.sources().stream().filter(context::isLive).toList()) {
      catchUp.ask(source, new DiskStep.Witness(told), context, answer -> {
        if (answer instanceof StoreAnswer.Witnessed(var known)) {
          witnesses.add(source);
          learned = learned.merge(known);
        }
      });
    }
    catchUp.thenIf(later -> catchUp.areEnough(witnesses::contains, source -> false, later),
        later -> store(later, then));
  }

  private void store(TaskContext context, Consumer<TaskContext> then) {
    catchUp.ask(context.self(), new DiskStep.Acquire(slots, learned), context,
        answer -> isStored = answer instanceof StoreAnswer.Witnessed);
    catchUp.thenIf(later -> isStored, then);
  }
}
