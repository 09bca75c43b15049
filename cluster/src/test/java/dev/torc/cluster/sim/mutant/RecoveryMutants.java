package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.sim.cluster.Mutant;
import java.util.List;

/** Replicas that recover from a loss in a wrong way. */
public final class RecoveryMutants {
  private RecoveryMutants() {}

  /** Keeps its actors and promises after it lost its disk. */
  static final class ComesBackAsItWas extends Mutant {
    @Override
    public void onForgotten(MemoryReplicaStore store) {}
  }

  /** Recovers from the loss of its disk as if it had only been down. */
  public static final class TakesALossForAnAbsence extends Mutant {
    @Override
    public void onForgotten(MemoryReplicaStore store) {
      store.miss();
    }
  }

  /** Keeps its old trees after the disk lost records under the running process. */
  public static final class BelievesItsTrees extends Mutant {
    @Override
    public void onRecordsLost(MemoryReplicaStore store) {}
  }

  /** Counts the records of other replicas as fetched before they were sent. */
  public static final class CopiesNothing extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof SlotStep.Records
          ? new SlotAnswer.Records(List.of(), ScanPoint.END)
          : super.perform(store, step, now);
    }
  }

  /** Answers of a replica that is catching up count towards R. */
  public static final class CountsParts extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store, step, now).content();
    }
  }
}
