package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.sim.cluster.Mutant;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Stores with wrong version vectors, and stores that keep hints too long. */
final class VersionMutants {
  private VersionMutants() {}

  /** If a peer asks for a write, the replica counts this write as seen. */
  static final class TakesQuestionsForNews extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (step instanceof StoreStep.Confirm confirm) {
        store.records().computeIfPresent(confirm.key(),
            (key, record) -> new StoredRecord(record.version().merge(confirm.version()), record.siblings()));
      }
      return super.perform(store, step, now);
    }
  }

  /** Replaces a record by a later one instead of merging them. */
  static final class OverwritesWithTheLatest extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (step instanceof StoreStep.Merge merge) {
        store.records().computeIfPresent(merge.key(), (key, record) -> merge.incoming().version()
            .greatestHlc() > record.version().greatestHlc() ? merge.incoming() : record);
      }
      return super.perform(store, step, now);
    }
  }

  /** A change of the expiry supersedes all siblings but the latest. */
  static final class ExpireKeepsOneSibling extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store,
          step instanceof StoreStep.Commit it ? new StoreStep.Commit(it.key(), it.incoming().latestOnly()) : step, now);
    }
  }

  /** Takes the version of a batch, but keeps each sibling that it holds already as it is. */
  static final class KeepsItsOwnExpiry extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (!(step instanceof StoreStep.Commit commit)) {
        return super.perform(store, step, now);
      }
      var held = store.records().getOrDefault(commit.key(), StoredRecord.EMPTY).siblings();
      var siblings = commit.incoming().siblings().stream()
          .map(it -> held.stream().filter(own -> own.dot().equals(it.dot())).findFirst().orElse(it)).toList();
      var version = held.stream().map(it -> new Dot(Dot.BATCHES, it.expiryHlc()))
          .reduce(commit.incoming().version(), VersionVector::with, VersionVector::merge);
      return super.perform(store, new StoreStep.Commit(commit.key(), new StoredRecord(version, siblings)), now);
    }
  }

  /** Ignores records from other replicas after its disk failed once, and reports them as merged. */
  static final class TakesNothingInAfterALoss extends Mutant {
    private final Set<MemoryReplicaStore> failed = Collections.newSetFromMap(new IdentityHashMap<>());

    @Override
    public void onRolledBack(MemoryReplicaStore store) {
      super.onRolledBack(store);
      failed.add(store);
    }

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof StoreStep.Merge && failed.contains(store)
          ? new StoreAnswer.Merged(StoreAnswer.Before.NOTHING)
          : super.perform(store, step, now);
    }
  }

  /** Keeps hints after their delivery. */
  static final class LetsNoHintGo extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof HintStep.Drop ? new StoreAnswer.Confirmed(true) : super.perform(store, step, now);
    }
  }

  /** Accepts only clocks that differ by less than 100 ms. */
  static final class TakesClocksForEqual extends Mutant {
    @Override
    public long clockSkewMillis() {
      return 100;
    }
  }
}
