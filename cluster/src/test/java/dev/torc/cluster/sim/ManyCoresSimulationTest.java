package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.Threads;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulations of strings and of commands, where each node has several event loops and executors.
 * {@code -Dsim.seeds=N} runs N seeds of each.
 */
@Tag("system")
class ManyCoresSimulationTest {

  private static final class ManyCores extends Mutant {
    private int relayed;

    @Override
    public Threads threads(Threads drawn) {
      return new Threads(Math.max(2, drawn.loops()), drawn.shards());
    }

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      relayed += effects.stream().anyMatch(it -> it instanceof Effect.Send send && send.to().equals(node.id())) ? 1 : 0;
      return effects;
    }
  }

  @Test
  @Tag("long")
  void nothingThatWasPromisedOfStringsIsBroken() {
    check((seed, cores) -> Simulation.run(seed, cores, false, seed % 4 == 0).broken());
  }

  @Test
  void commandsAreSerializable() {
    check((seed, cores) -> CollectionSimulation.runCommands(seed, cores, null));
  }

  private static void check(BiFunction<Long, ManyCores, Map<Invariant, String>> run) {
    var failures = new TreeMap<Long, Map<Invariant, String>>();
    int relayed = 0;
    for (long seed : Seeds.of(TestSize.of(4, 10)).toArray()) {
      var cores = new ManyCores();
      failures.put(seed, run.apply(seed, cores));
      relayed += cores.relayed;
    }
    failures.values().removeIf(Map::isEmpty);
    assertThat(failures).isEmpty();
    assertThat(relayed).as("requests that went to the executor of another loop").isPositive();
  }
}
