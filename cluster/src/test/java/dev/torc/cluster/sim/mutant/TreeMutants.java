package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.sim.cluster.Mutant;
import java.util.List;

/** Replicas that compare their trees in a wrong way. */
final class TreeMutants {
  private TreeMutants() {}

  /** Does not update the trees for records from other replicas. */
  static final class NotesNoMerges extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      store.trees().noteOnly(noted -> !(noted instanceof StoreStep.Merge));
      return super.perform(store, step, now);
    }
  }

  /** Reports that all trees are equal. */
  static final class SeesNoDifference extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof TreeStep.Compare
          ? new TreeAnswer.Compared(List.of())
          : super.perform(store, step, now);
    }
  }

  /** Reports a leaf as empty, so records that only the other replica lacks are never sent. */
  static final class ListsNothing extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof TreeStep.Digests
          ? new TreeAnswer.Digested(List.of(), ScanPoint.END)
          : super.perform(store, step, now);
    }
  }
}
