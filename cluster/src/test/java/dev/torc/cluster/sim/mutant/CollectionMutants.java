package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.TreeMap;

/** Stores that break one rule of collections each. */
public final class CollectionMutants {
  private CollectionMutants() {}

  /** The record of a key does not say which elements were deleted. */
  public static final class ForgetsWhatIsDeleted extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.OnKey onKey) {
        store.records().computeIfPresent(onKey.key(), (key, record) -> without(record));
      }
      return answer;
    }

    private static StoredRecord without(StoredRecord record) {
      return new StoredRecord(record.version(), record.siblings().stream()
          .map(it -> new Sibling(it.dot(), new Content(it.content().isTombstone(), it.content().value(),
              it.content().expiresAtMillis(), CollectionState.of(it.content().collection().type()))))
          .toList());
    }
  }

  /** Readers see the elements of a copy while it is made. */
  public static final class HidesNothing extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.OnKey) {
        store.records().replaceAll((key, record) -> key.isElement() ? ForgetsWhatIsDeleted.without(record) : record);
      }
      return answer;
    }
  }

  /** Of concurrent writes to an element the latest one wins, also if it is a deletion. */
  public static final class LatestDecides extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.OnKey) {
        store.records().replaceAll((key, record) -> latest(key, record));
      }
      return answer;
    }

    private static StoredRecord latest(Key key, StoredRecord record) {
      return key.isElement() ? record.latestOnly() : record;
    }
  }

  /** This breaks no rule: replicas send sums even for pages of one element. */
  public static class SumsEachPage extends Mutant {
    @Override
    public CoordinatorConfig config() {
      var as = super.config();
      return new CoordinatorConfig(as.timeoutMillis(), as.speculateAfterMillis(), as.versionOnlyAboveBytes(),
          as.maxOpen(), as.maxSkewMillis(), as.siblings(), as.hintAfterMillis(), as.maxTimeoutMillis(), 0);
    }
  }

  /** A replica answers with the sum of the last page that another one has sent. */
  public static final class RepeatsTheSumOfAPage extends SumsEachPage {
    private final TreeMap<Key, Long> sums = new TreeMap<>();

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.FetchPage fetch && answer instanceof StoreAnswer.HeldPage held) {
        sums.put(fetch.key(), RecordHash.of(held.record().elements()));
      }
      return step instanceof StoreStep.FetchPage fetch && answer instanceof StoreAnswer.HeldPageSum held
          ? new StoreAnswer.HeldPageSum(held.record(), held.lastPlace(), sums.getOrDefault(fetch.key(), held.sum()))
          : answer;
    }
  }

  /** The sums of two replicas are equal, also if their elements are not. So one of them answers for both. */
  public static final class HasOneSum extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return answer instanceof StoreAnswer.HeldRange held
          ? new StoreAnswer.HeldRange(held.record(), new Survey(true, 0, held.others().count(), held.others().listed(),
              held.others().next(), List.of()))
          : answer;
    }
  }

  /** The entry of a member in the index stays at its first score. */
  public static final class KeepsFirstScore extends Mutant {
    private final TreeMap<Bytes, Bytes> places = new TreeMap<>();

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof StoreStep.Merge merge) {
        merge.incoming().elements().forEach(this::isAtFirst);
      }
      return answer instanceof StoreAnswer.HeldRange held
          ? new StoreAnswer.HeldRange(held.record(), new Survey(true, held.others().sum(), held.others().count(),
              held.others().listed().stream().filter(this::isAtFirst).toList(), held.others().next(),
              held.others().changed()))
          : answer;
    }

    private boolean isAtFirst(Element element) {
      return element.record().latest().filter(it -> !it.content().isTombstone())
          .filter(it -> places.computeIfAbsent(element.id(), unknown -> it.content().value())
              .equals(it.content().value()))
          .isPresent();
    }
  }
}
