package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

/** A list that a merged command stores gets its names before it is written. */
class LargeListTest {
  private final Schedule schedule = new Schedule();

  @Test
  void aPushFollowsAllStoredItemsThoughTheClockOfTheirKeyIsAhead() {
    schedule.begin(3, false, "a").withQuickDisks();
    schedule.cluster.node(0).setClock(SimConfig.SKEW_MILLIS * 9 / 10);
    schedule.call(schedule.connect(0), "RPUSH list" + " item".repeat(100));
    schedule.cluster.node(0).setClock(0);

    var merging = schedule.connect(0).at(Level.ONE);
    assertThat(schedule.call(merging, "SORT list BY nosort STORE list")).containsExactly(":100");
    schedule.pass(100);
    schedule.call(schedule.connect(0), "RPUSH list last");

    assertThat(schedule.call(schedule.connect(0), "LINDEX list -1").getFirst()).endsWith("last");
  }
}
