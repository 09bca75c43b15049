package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

class SlowReplicaAtAllTest {
  /** Longer than a repair after a vote waits for one of three replicas. */
  private static final long SLOW_MILLIS = 330;

  @Test
  void anOrderedReadWaitsForItsRepair() {
    var schedule = new Schedule().begin(3, false, "k").withQuickDisks();
    schedule.hold(StoreStep.Merge.class, 0, 1, 2);
    assertThat(schedule.call(schedule.connect(0).at(Level.ONE), "SET k weak")).containsExactly("+OK");
    schedule.hold(HintStep.Keep.class, Schedule.ANY);
    schedule.cluster.node(2).disk().take(SLOW_MILLIS);

    assertThat(schedule.call(schedule.connect(1).at(Level.ALL), "STRLEN k")).containsExactly(":4");
  }
}
