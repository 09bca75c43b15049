package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.sim.cluster.Mutant;
import java.util.TreeMap;

/** Replicas that remove records too early. */
final class ReapMutants {
  private ReapMutants() {}

  /** Treats each record that is old enough as deleted. */
  static final class ReapsWhatIsAlive extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (!(step instanceof StoreStep.Leftovers) && !(step instanceof ReapStep) && !(step instanceof HintStep.Report)) {
        return super.perform(store, step, now);
      }
      var alive = new TreeMap<>(store.records());
      store.records().replaceAll((key, record) -> deleted(record));
      var answer = super.perform(store, step, now);
      store.records().replaceAll((key, record) -> alive.get(key));
      return answer;
    }

    private static StoredRecord deleted(StoredRecord record) {
      return new StoredRecord(record.version(), record.siblings().stream()
          .map(sibling -> new Sibling(sibling.dot(), sibling.content().collapsed(VersionVector.EMPTY))).toList());
    }
  }

  /** If one replica holds only a deletion, all replicas report the same. */
  static final class AgreesWithTheFirst extends StoreMutants.ReapsWithoutGrace {
    private final TreeMap<Key, StoreAnswer> first = new TreeMap<>();

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof ReapStep.Inspect inspect && answer instanceof ReapAnswer.Inspected it) {
        return it.isGone()
            ? first.computeIfAbsent(inspect.key(), unknown -> it)
            : first.getOrDefault(inspect.key(), it);
      }
      if (step instanceof ReapStep.Reap reap) {
        first.remove(reap.key());
      }
      return answer;
    }
  }
}
