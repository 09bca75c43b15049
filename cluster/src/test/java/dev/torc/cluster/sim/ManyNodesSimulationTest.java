package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulation of strings on six to nine nodes, where not every node may hold a hint of every slot. Each run is long
 * enough that deletions are removed. {@code -Dsim.seeds=N} runs N seeds.
 */
@Tag("long")
class ManyNodesSimulationTest {
  private static final long ACTIVE_MILLIS = 40_000;

  @Test
  void nothingThatWasPromisedIsBroken() {
    var failures = new TreeMap<Long, Map<Invariant, String>>();
    int reaped = 0;
    for (long seed : Seeds.of(4).toArray()) {
      var result = run(seed, SimConfig.of(seed).withNodes(6 + (int) (seed % 4)).lasting(ACTIVE_MILLIS));
      failures.put(seed, result.broken());
      reaped += result.announced().getOrDefault(Effect.Event.REAPED, 0);
    }
    failures.values().removeIf(Map::isEmpty);
    assertThat(failures).isEmpty();
    assertThat(reaped).isPositive();
  }

  /** The clients overwrite most of their deletions. So one more key is deleted before the first fault. */
  private static Simulation.Result run(long seed, SimConfig config) {
    var cluster = new SimCluster(new SimKernel(seed, false), config, Mutant.NONE);
    long number = cluster.clients().nextWrite();
    var deletion = Asked.write(Key.of(Bytes.of("deleted")), WriteNumbers.tombstone(number), Level.QUORUM);
    cluster.kernel().after(1, () -> cluster.clients().ask(0, deletion, number, false, outcome -> {}));
    return Simulation.run(cluster, List.of(), FaultPlan.of(cluster).entries());
  }
}
