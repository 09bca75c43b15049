package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link Liveness}. Consecutive seeds take each sickness in turn. {@code -Dsim.trace=true} prints the traces. The
 * mutants each lack one rule.
 */
@Tag("system")
class LivenessTest {

  private static final Sickness[] ALL = Sickness.values();

  @Test
  void theClientsOfGoodNodesGetNoErrorBesideOneSickNode() {
    var broken = new TreeMap<String, Map<Invariant, String>>();
    long number = Long.getLong("sim.from", 1);
    for (long seed : Seeds.of(TestSize.of(1, 2) * ALL.length, LivenessTest::fits).toArray()) {
      var sickness = ALL[(int) (number % ALL.length)];
      broken.put("-Dsim.from=" + number++ + " " + sickness, Liveness.run(seed, sickness, Mutant.NONE));
    }
    broken.values().removeIf(Map::isEmpty);
    assertThat(broken).isEmpty();
  }

  @Test
  void aVoterWithoutWatermarksThatIsNotLeftOutLetsTheLedgersGrow() {
    assertFound(Invariant.QUEUES_ARE_BOUNDED, Sickness.HUNG_DISK, new Mutant() {
      @Override
      public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
          List<Ledger.Asked<Effect.Store>> steps) {
        return super.perform(node, ledger, steps).stream().map(it -> it.answer() instanceof BatchAnswer.Yes
            ? new Ledger.Answered<>(it.to(), new BatchAnswer.Yes(), it.needsSync())
            : it).toList();
      }

      @Override
      public List<NodeId> unsettled(Ledger<Effect.Store> ledger) {
        return List.of();
      }
    });
  }

  @Test
  void anExecutorThatKeepsRequestsWhichItCannotCommitLetsThemFail() {
    assertFound(Invariant.RECOVERS, Sickness.ONLY_ANSWERS,
        losing(message -> message instanceof PeerMessage.Forwarded it && it.outcome() instanceof Outcome.Uncertain));
  }

  @Test
  void aStaleCopyThatIsNotRepairedAtOnceLetsRequestsFail() {
    assertFound(Invariant.RECOVERS, Sickness.DEAD_BESIDE_STALE_COPY,
        losing(message -> message instanceof PeerMessage.Perform it && it.step() instanceof StoreStep.Look));
  }

  private static Mutant losing(Predicate<PeerMessage.Single> isLost) {
    return new Mutant() {
      @Override
      public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
        return isLost.test(message) ? List.of() : List.of(message);
      }
    };
  }

  /** The seed chooses the sick node, and not each choice needs the rule. */
  private static void assertFound(Invariant invariant, Sickness sickness, Mutant mutant) {
    assertThat(Seeds.ofSearch(20, LivenessTest::fits)
        .anyMatch(seed -> mutant.breaks(invariant, it -> Liveness.run(seed, sickness, it)))).isTrue();
  }

  private static boolean fits(long seed) {
    return !SimConfig.of(seed).mayLoseWrites();
  }
}
