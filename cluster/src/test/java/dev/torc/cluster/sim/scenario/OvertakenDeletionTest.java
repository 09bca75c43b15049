package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

class OvertakenDeletionTest {
  @Test
  void itReportsTheValueAlthoughARepairBringsItToTheOtherReplicasFirst() {
    var schedule = new Schedule().begin(3, false, "k").withQuickDisks();
    schedule.call(schedule.connect(0).at(Level.ALL), "SET k v");
    var merges = schedule.hold(StoreStep.Merge.class, 0, 1, 2);
    var replies = schedule.pipe(schedule.connect(0).at(Level.ALL), "KV.DEL k");
    merges.awaitOne();
    assertThat(schedule.call(schedule.connect(1).at(Level.ALL), "GET k")).containsExactly("$-1");

    merges.release();
    schedule.passUntil(() -> !replies.isEmpty());

    assertThat(replies.getFirst()).contains("deleted :1");
  }
}
