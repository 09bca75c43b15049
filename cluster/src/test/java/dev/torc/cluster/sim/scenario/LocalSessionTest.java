package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

class LocalSessionTest {
  private static final long REAPED_MILLIS = 30_000;

  @Test
  void itReadsItsKeyAfterAnotherClientsDeletionIsReaped() {
    var schedule = new Schedule().begin(SimConfig.calm(3, SimConfig.Sync.ALWAYS, 400).withCenters(2), false, "k")
        .withQuickDisks();
    var local = schedule.connect(0).at(Level.LOCAL_QUORUM).in(new Session());
    schedule.cluster.compare();
    schedule.call(local, "SET k v");
    schedule.call(schedule.connect(1).at(Level.ALL), "DEL k");
    schedule.pass(REAPED_MILLIS);
    assertThat(schedule.cluster.nodes()).allMatch(node -> node.disk().store().records().isEmpty());

    assertThat(schedule.call(local, "GET k")).containsExactly("$-1");
  }
}
