package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TinyOutlines;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The usual simulation, in which stores omit each value that a step allows them to. */
@Tag("system")
class OutlineSimulationTest {
  private static final class OmitsValues extends Mutant {
    private int omitted;

    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      var whole = super.perform(store, step, now);
      var outline = TinyOutlines.of(step, whole);
      omitted += outline.equals(whole) ? 0 : 1;
      return outline;
    }
  }

  @Test
  void outlinesBreakNothingThatWasPromised() {
    Seeds.of(TestSize.of(5, 10)).forEach(seed -> {
      var stores = new OmitsValues();

      var result = Simulation.run(seed, stores, false, seed % 2 == 0);

      assertThat(result.broken()).as(result.message()).isEmpty();
      assertThat(stores.omitted).as("answers with outlines, seed %d", seed).isPositive();
    });
  }
}
