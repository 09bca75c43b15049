package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimDirectory.Snapshot;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.scenario.OutdatedDisksRun.Episode;
import dev.torc.cluster.sim.scenario.OutdatedDisksRun.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Snapshots return, and nodes start without their volumes. Each rule has a mutant that one of the first seeds shows.
 */
@Tag("system")
class OutdatedDisksTest {
  private static final int MUTANT_SEEDS = 10;

  @Test
  void noDeletedKeyReturnsAndNoWriteIsLostUnderAnySeed() {
    var verdicts = new ArrayList<DiskVerdict.Kind>();
    int reaped = 0;
    for (long seed : Seeds.of(2 * Episode.values().length).toArray()) {
      var first = Episode.values()[(int) (seed % Episode.values().length)];
      var run = new OutdatedDisksRun().run(seed, first);
      assertThat(run.faults).as("seed %d, %s: %s%n%s", seed, first, run.cluster.violations().found(),
          String.join("\n", run.cluster.kernel().trace())).isEmpty();
      verdicts.addAll(run.verdicts);
      reaped += run.count(Effect.Event.REAPED);
    }
    assertThat(verdicts).contains(DiskVerdict.Kind.OLDER_COPY, DiskVerdict.Kind.FORMER_DISK);
    assertThat(reaped).isPositive();
  }

  @Test
  void theNumberMustRiseWhileTheNodeRuns() {
    assertShown(Fault.DELETED_KEY_IS_BACK, Episode.SNAPSHOT, () -> new OutdatedDisksRun() {
      @Override
      public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
        return step instanceof DiskStep.Raise
            ? new StoreAnswer.Witnessed(store.disks().known())
            : super.perform(store, step, now);
      }
    });
  }

  /** The reaper gets an answer for each report that was lost. */
  @Test
  void reapingMustWaitUntilThePeersHaveStoredTheNumbers() {
    assertShown(Fault.DELETED_KEY_IS_BACK, Episode.SNAPSHOT_WHILE_NUMBERS_ARE_LOST, () -> new OutdatedDisksRun() {
      @Override
      public List<Effect> effects(SimNode node, List<Effect> effects) {
        var all = new ArrayList<>(super.effects(node, effects));
        for (var effect : effects) {
          if (!all.contains(effect) && SimNode.stepOf(effect).orElse(null) instanceof DiskStep.Witness) {
            long id = effect instanceof Effect.Send send
                ? ((PeerMessage.Perform) send.message()).id()
                : ((Effect.Store) effect).ticket();
            all.add(new Effect.Store(id, new DiskStep.Witness(KnownDisks.NONE)));
          }
        }
        return all;
      }
    });
  }

  @Test
  void aCopyMustStayWhereNothingReplacesIt() {
    assertShown(Fault.WRITE_IS_LOST, Episode.TWO_SNAPSHOTS, () -> new OutdatedDisksRun() {
      @Override
      public Snapshot salvage(Snapshot former, Snapshot salvaged) {
        return new Snapshot(salvaged.store(), salvaged.rows(), Map.of(), salvaged.seen());
      }
    });
  }

  @Test
  void aFormerDiskMustNotBeSalvagedWhereAnotherOneBecameWhole() {
    assertShown(Fault.DELETED_KEY_IS_BACK, Episode.NO_VOLUME, () -> new OutdatedDisksRun() {
      @Override
      public SlotSet salvaged(DiskVerdict verdict) {
        return verdict.kind() == DiskVerdict.Kind.FORMER_DISK ? SlotSet.ALL : verdict.salvaged();
      }
    });
  }

  @Test
  void aFormerDiskMustBeSalvagedElsewhere() {
    assertShown(Fault.NO_SERVICE, Episode.TWO_WITHOUT_VOLUMES, () -> new OutdatedDisksRun() {
      @Override
      public SlotSet salvaged(DiskVerdict verdict) {
        return SlotSet.NONE;
      }
    });
  }

  @Test
  void theActorsOfAFormerDiskMustNotBeUsedAgain() {
    assertShown(Fault.ACTOR_IS_USED_AGAIN, Episode.TWO_WITHOUT_VOLUMES, () -> new OutdatedDisksRun() {
      @Override
      public Snapshot salvage(Snapshot former, Snapshot salvaged) {
        salvaged.store().actors().putAll(former.store().actors());
        return salvaged;
      }
    });
  }

  private static void assertShown(Fault fault, Episode first, Supplier<OutdatedDisksRun> mutant) {
    assertThat(LongStream.rangeClosed(1, MUTANT_SEEDS)
        .anyMatch(seed -> mutant.get().run(seed, first).faults.contains(fault))).as("a seed shows %s", fault).isTrue();
  }
}
