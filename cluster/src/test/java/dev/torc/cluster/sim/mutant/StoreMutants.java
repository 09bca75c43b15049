package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Stores that break one rule each. The tests of the packages {@code version} and {@code storage} use the same numbers
 * for the rules.
 */
public final class StoreMutants {
  private StoreMutants() {}

  /** Rule 1: assumes that counters have no gaps, so a dot follows from its place as in a compact DVVSet. */
  static final class ImpliedDots extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store,
          step instanceof StoreStep.Merge m ? new StoreStep.Merge(m.key(), implied(m.incoming())) : step, now);
    }

    private static StoredRecord implied(StoredRecord record) {
      var places = new TreeMap<Long, Integer>();
      var siblings = new ArrayList<Sibling>();
      for (var sibling : record.siblings().reversed()) {
        long actor = sibling.dot().actor();
        int place = places.merge(actor, 1, Integer::sum) - 1;
        siblings.add(new Sibling(new Dot(actor, record.version().hlcOf(actor) - place), sibling.content()));
      }
      siblings.sort(Comparator.comparing(Sibling::dot));
      return new StoredRecord(record.version(), siblings);
    }
  }

  /** Merges into the outline of a record although the other replica has the same write. So the value is lost. */
  static final class MergesIntoOutlines extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (step instanceof StoreStep.Merge merge) {
        store.records().computeIfPresent(merge.key(), (key, held) -> held.siblings().size() == 1
            && merge.incoming().version().covers(held.siblings().getFirst().dot()) ? emptied(held) : held);
      }
      return super.perform(store, step, now);
    }

    private static StoredRecord emptied(StoredRecord held) {
      var only = held.siblings().getFirst();
      return new StoredRecord(held.version(), List.of(only.with(only.content().with(Bytes.EMPTY))));
    }
  }

  /** Rule 2: keeps its actor after it may have lost writes. */
  static final class KeepsItsActors extends Mutant {
    @Override
    public void onRolledBack(MemoryReplicaStore store) {}
  }

  /** Rule 2: treats a record that cannot be read as absent. */
  static final class UnreadableIsAbsent extends Mutant {
    @Override
    public StoreAnswer failed(StoreStep step) {
      return step instanceof StoreStep.Fetch ? new StoreAnswer.Held(StoredRecord.EMPTY) : super.failed(step);
    }
  }

  /** Rule 4: takes the dot from the wall clock, even if the record has seen later dots. */
  static final class DotsFromTheWall extends Mutant {
    private long count;

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      if (step instanceof StoreStep.Put put && put.causality().context().isEmpty()) {
        var seen = store.records().getOrDefault(put.key(), StoredRecord.EMPTY).version();
        return stamp(store, put, seen, Hlc.atMillis(now.wallMillis()) + (count++ & 0xffff), now);
      }
      return super.perform(store, step, now);
    }
  }

  /** Rule 5: a blind write supersedes nothing. */
  static final class BlindSupersedesNothing extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store, step instanceof StoreStep.Put put && put.causality().context().isEmpty()
          ? new StoreStep.Put(put.key(), put.content(), Causality.after(Context.NOTHING), put.seenHlc())
          : step, now);
    }
  }

  /** Rule 6: follows any clock, however far ahead it is. */
  static final class FoldsWithoutBound extends Mutant {
    @Override
    public long clockSkewMillis() {
      return Long.MAX_VALUE / 4;
    }
  }

  /** Rule 7: accepts any context from a client. */
  static final class BelievesForgedContexts extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (answer instanceof StoreAnswer.Failed f && f.cause() == StoreAnswer.Cause.BAD_CONTEXT
          && step instanceof StoreStep.Put put) {
        var held = store.records().getOrDefault(put.key(), StoredRecord.EMPTY).version();
        var seen = put.causality().past(held);
        return stamp(store, put, seen, held.merge(seen).greatestHlc() + 1, now);
      }
      return answer;
    }
  }

  /** Rule 8: drops expired values without a tombstone. */
  static final class DropsWhatExpired extends Mutant {
    @Override
    public void sweep(MemoryReplicaStore store, Moment now, ExpiryListener listener) {
      store.records().values().removeIf(record -> record.collapseExpired(now.wallMillis()) != record);
    }
  }

  /** Rule 9: drops an actor from the version vector when it has no sibling, although it is still in use. */
  static final class PrunesLiveActors extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.OnKey onKey) {
        store.records().computeIfPresent(onKey.key(), (key, record) -> new StoredRecord(record.siblings().stream()
            .map(s -> VersionVector.of(new Dot(s.dot().actor(), record.version().hlcOf(s.dot().actor()))))
            .reduce(VersionVector.EMPTY, VersionVector::merge), record.siblings()));
      }
      return answer;
    }
  }

  /** Removes a deletion as soon as all replicas hold it, although older copies and hints may still arrive. */
  static class ReapsWithoutGrace extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store, switch (step) {
        case StoreStep.Leftovers it -> new StoreStep.Leftovers(it.ranges(), it.from(), Long.MAX_VALUE, it.limit());
        case ReapStep.Inspect it -> new ReapStep.Inspect(it.key(), -1_000_000, it.watermark());
        default -> step;
      }, now);
    }

    @Override
    public ReapingConfig reaping(ReapingConfig config) {
      return atTheFirstLook(config);
    }
  }

  /** Settings that leave no time for late messages. */
  public static ReapingConfig atTheFirstLook(ReapingConfig config) {
    return new ReapingConfig(config.graceMillis(), 0, 500, config.timeoutMillis(),
        config.pageKeys());
  }

  /** Removes a tombstone after one or two seconds. */
  static final class ReapsByAge extends Mutant {
    @Override
    public void sweep(MemoryReplicaStore store, Moment now, ExpiryListener listener) {
      super.sweep(store, now, listener);
      store.records().values().removeIf(record -> record.siblings().stream().allMatch(s -> s.content().isTombstone()));
    }
  }

  /** Ignores tombstones in a merge. */
  static final class MergesNoTombstones extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return super.perform(store,
          step instanceof StoreStep.Merge m ? new StoreStep.Merge(m.key(), valuesOf(m.incoming())) : step, now);
    }

    private static StoredRecord valuesOf(StoredRecord record) {
      return new StoredRecord(record.version(),
          record.siblings().stream().filter(s -> !s.content().isTombstone()).toList());
    }
  }

  /** Keeps only the later one of two concurrent writes. */
  static final class LastWriteWins extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.Merge merge) {
        store.records().computeIfPresent(merge.key(), (key, record) -> record.siblings().isEmpty()
            ? record
            : new StoredRecord(record.version(), List.of(record.siblings().getLast())));
      }
      return answer;
    }
  }

  /** Acknowledges a write before it is synced, although the disk is set to sync always. */
  static final class AnswersBeforeSync extends Mutant {
    @Override
    public boolean answersBeforeSync() {
      return true;
    }
  }

  private static StoreAnswer stamp(MemoryReplicaStore store, StoreStep.Put put, VersionVector seen, long hlc,
      Moment now) {
    var current = store.records().getOrDefault(put.key(), StoredRecord.EMPTY);
    var dot = new Dot(store.actor(put.key().slot()), hlc);
    var record = current.update(seen, dot, put.content());
    store.records().put(put.key(), record);
    return new StoreAnswer.Stored(dot, record, Before.NOTHING);
  }
}
