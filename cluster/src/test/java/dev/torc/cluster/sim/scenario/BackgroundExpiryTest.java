package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.sim.kernel.SimConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys expire while no client uses them. */
class BackgroundExpiryTest {
  private final Schedule schedule = new Schedule()
      .begin(SimConfig.calm(3, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, "k").withQuickDisks();

  /** A second removal of the key begins only if the task has got the outcome of the first. */
  @Test
  void aCollectionLeavesAllStoresEachTimeItExpires() {
    for (int time = 0; time < 2; time++) {
      assertThat(schedule.call(schedule.connect(0), "HSET k f v", "PEXPIRE k 200")).containsExactly(":1", ":1");
      schedule.pass(1_500);
      assertThat(schedule.cluster.nodes())
          .allMatch(node -> ReapStep.isLeftover(node.disk().store().records().get(Schedule.key("k"))));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneNodeAnnouncesAStringAlsoIfTheFirstReplicaIsDead(boolean isDead) {
    var key = Schedule.key("k");
    assertThat(schedule.call(schedule.connect(0), "SET k v PX 500")).containsExactly("+OK");
    schedule.pass(100);
    if (isDead) {
      schedule.cluster.node(schedule.cluster.indexOf(schedule.cluster.ring().firstReplica(key.slot()))).stop(false);
    }
    schedule.pass(5_000);
    assertThat(schedule.cluster.expiries().announced()).containsExactly(key);
  }
}
