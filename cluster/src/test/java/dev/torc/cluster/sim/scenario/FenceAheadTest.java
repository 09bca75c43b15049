package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A clock that was ahead has left a fence at one replica. The other two refuse a stamp above that fence. */
class FenceAheadTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void orderedWritesGoOn(int fenced) {
    var test = new Schedule().begin(3, false, "a");
    var node = test.cluster.node(fenced);
    long stampMillis = node.moment().wallMillis() + 2 * SimConfig.SKEW_MILLIS;
    node.perform(new Effect.Store(Effect.Store.UNANSWERED,
        new BatchStep.Fence(new SlotRange(0, 0), stampMillis, OptionalLong.empty())));
    test.pass(400);
    var client = test.connect(0);

    for (int count = 1; count <= 4; count++) {
      assertThat(test.call(client, "INCR a")).containsExactly(":" + count);
    }
  }
}
