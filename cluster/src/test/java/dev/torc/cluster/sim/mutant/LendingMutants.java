package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;

/** Nodes that break one rule of asking first, or of lending dots and actors. */
public final class LendingMutants {
  private LendingMutants() {}

  /** Stamps a write above what its own store holds. That store answers in the place of the other replicas. */
  public static final class AsksOnlyItself extends Mutant {
    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().map(AsksOnlyItself::atOwnStore).toList();
    }

    private static Effect atOwnStore(Effect effect) {
      return effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform ask
          && (ask.step() instanceof LendStep || ask.step() instanceof LoanStep.Take)
              ? new Effect.Store(ask.id(), ask.step())
              : effect;
    }
  }

  /** Lends a dot of the store's own actor. The store's next write then covers a write that it has not seen. */
  static final class LendsItsOwnActor extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return step instanceof LendStep lend && answer instanceof StoreAnswer.Lent lent
          ? new StoreAnswer.Lent(new Dot(store.actor(lend.key().slot()), lent.dot().hlc()), lent.past())
          : answer;
    }
  }

  /** Lends an actor again before the store has the writes of its last borrower. */
  static final class LendsAnActorTwice extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (step instanceof LoanStep.Take take) {
        super.perform(store, new LoanStep.Return(take.key(), take.loan()), now);
      }
      return answer;
    }
  }

  /** Lends a dot alone, although the write must delete counts or elements. */
  static final class LendsADotForAnyRecord extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      if (!(step instanceof LendStep lend) || !answer.equals(LendStep.NEEDS_PUT)) {
        return answer;
      }
      var held = store.records().get(lend.key());
      store.records().put(lend.key(), new StoredRecord(held.version(), List.of()));
      var lent = super.perform(store, step, now);
      store.records().put(lend.key(), held);
      return lent;
    }
  }
}
