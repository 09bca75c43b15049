package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Counter;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.Tally;
import dev.torc.cluster.sim.cluster.Mutant;
import java.util.List;
import java.util.function.Function;

/** Stores that break one rule of counters each. */
public final class CounterMutants {
  private CounterMutants() {}

  /** A deletion is only a tombstone. It does not say which counts it has deleted. */
  public static final class DeletesWithATombstone extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return changed(store, step, super.perform(store, step, now),
          sibling -> sibling.content().isCount() ? sibling.content().counter() : Counter.NONE);
    }
  }

  /** All replicas add to one total, of which the latest copy wins. */
  public static final class SharesOneTotal extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return changed(store, step, super.perform(store, step, now),
          sibling -> sibling.content().isCount() ? shared(sibling) : sibling.content().counter());
    }

    private static Counter shared(Sibling sibling) {
      var counter = sibling.content().counter();
      long total = counter.number() - counter.start().orElse(0);
      return new Counter(true, counter.started(), counter.start(), counter.expirySetMillis(),
          List.of(new Tally(2, 1, sibling.dot().hlc(), total, 0, 0)));
    }
  }

  private static StoreAnswer changed(MemoryReplicaStore store, StoreStep step, StoreAnswer answer,
      Function<Sibling, Counter> counter) {
    if (step instanceof StoreStep.OnKey onKey) {
      store.records().computeIfPresent(onKey.key(), (key, record) -> changed(record, counter));
    }
    return answer instanceof StoreAnswer.Stored stored
        ? new StoreAnswer.Stored(stored.dot(), changed(stored.record(), counter), stored.before(), stored.unseen())
        : answer;
  }

  private static StoredRecord changed(StoredRecord record, Function<Sibling, Counter> counter) {
    return new StoredRecord(record.version(), record.siblings().stream().map(it -> new Sibling(it.dot(),
        new Content(it.content().isTombstone(), it.content().value(), it.content().expiresAtMillis(),
            it.content().collection(), counter.apply(it))))
        .toList());
  }
}
