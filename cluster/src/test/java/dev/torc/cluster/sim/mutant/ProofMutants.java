package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Nodes that lack a part of the rule that catching up needs proof. */
public final class ProofMutants {
  private ProofMutants() {}

  private static StoreAnswer asAfterAPowerCut(StoreAnswer answer) {
    return answer.hasLostSynced() ? new StoreAnswer.CatchingUp(answer.content()) : answer;
  }

  /** No report of a loss arrives. That may cost the clear refusals, but no data. */
  public static class GetsNoReports extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof SlotStep.ReportLoss ? failed(step) : super.perform(store, step, now);
    }
  }

  /** A slot is whole as soon as all other replicas have answered. */
  public static final class TakesAnyAnswerForProof extends GetsNoReports {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return step instanceof SlotStep || step instanceof TreeStep ? asAfterAPowerCut(answer) : answer;
    }

    @Override
    public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
        List<Ledger.Asked<Effect.Store>> steps) {
      return super.perform(node, ledger, steps).stream().map(it -> it.answer().content() instanceof BatchAnswer.Ended
          ? new Ledger.Answered<>(it.to(), it.answer().content(), it.needsSync())
          : it).toList();
    }
  }

  /** Only the quorums keep requests from a slot without proof. */
  public static final class CoordinatesWithoutProof extends Mutant {
    @Override
    public void gate(Coordinator coordinator, IntPredicate needsProof, Supplier<ProofState> state) {
      coordinator.onProof(needsProof, () -> new ProofState(SlotSet.NONE, 0, List.of(), state.get().proven()));
    }
  }

  /** An empty replica coordinates writes until it learns that the slot has no proof. */
  public static final class StampsOnAnEmptyDisk extends Mutant {
    @Override
    public void gate(Coordinator coordinator, IntPredicate needsProof, Supplier<ProofState> state) {
      coordinator.onProof(slot -> false, state);
    }
  }

  /** The acknowledgement of an empty replica counts as any other, and so does its answer to a write that asks. */
  public static final class CountsAnEmptyDiskInAMajority extends Mutant {
    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return List.of(message instanceof PeerMessage.Performed done
          ? new PeerMessage.Performed(done.id(), done.hlc(),
              done.answer().content() instanceof StoreAnswer.Lent lent ? lent : done.answer().withoutLoss())
          : message);
    }
  }

  /** Below a majority, the answer of an empty replica counts if no other replica is left. */
  public static final class ReadsAnEmptyDisk extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var answer = super.perform(store, step, now);
      return step instanceof StoreStep.Fetch ? asAfterAPowerCut(answer) : answer;
    }
  }

  /** The loss of unsynced writes needs proof, too. */
  public static final class TakesAPowerCutForALostDisk extends Mutant {
    @Override
    public void onRolledBack(MemoryReplicaStore store) {
      store.forget(true);
    }
  }
}
