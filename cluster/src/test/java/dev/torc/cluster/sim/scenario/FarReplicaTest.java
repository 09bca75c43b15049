package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;

/** A replica is far away, and the near ones are not enough. */
class FarReplicaTest {
  @Test
  void aCheckThatTheNearReplicaRefusesWaitsForTheFarOne() {
    var wan = new Wan().regions(20, 200, 200);
    wan.hold(BatchStep.End.class, 0, 1);
    assertThat(wan.call(wan.connect(0), "HSET h f v")).containsExactly(":1");
    wan.hold(BatchStep.class, 1, 0, 2);
    wan.pass(300);
    var cost = wan.cost(0, "HLEN h");
    assertThat(cost.reply()).isEqualTo(":1");
    assertThat(cost.millis()).isBetween(200L, 240L);
  }

  @Test
  void aRepairDoesNotLeaveOutAReplicaForItsDistance() {
    var wan = new Wan().regions(2, 400, 400);
    wan.hold(HintStep.class, Schedule.ANY);
    var lost = wan.hold(StoreStep.Merge.class, Schedule.ANY, 1, 2);
    assertThat(wan.call(wan.connect(0).at(Level.ONE), "SADD s m")).containsExactly(":1");
    lost.drop();
    wan.call(wan.connect(0), "SCARD s");
    wan.pass(4_000);
    assertThat(wan.call(wan.connect(2).at(Level.ONE), "SCARD s")).containsExactly(":1");
  }
}
