package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.storage.BatchStep;
import org.junit.jupiter.api.Test;

class ReadBesideBatchTest {
  private final Schedule schedule = new Schedule().begin(3, false, "written", "read").withQuickDisks();

  /** The next tick would end the wait, so the read has less time than that. */
  @Test
  void aReadOfAnotherKeyRunsWhileABatchAwaitsItsVotes() {
    var votes = schedule.hold(BatchStep.Prepare.class, 0);
    var write = schedule.sendAlone(0, "INCR written");
    votes.awaitOne();
    var rounds = schedule.watch((node, effect) -> effect instanceof Effect.Execute);
    var read = schedule.sendAlone(0, "HGET read field");
    schedule.pass(2);
    assertThat(rounds).hasSize(1);
    assertThat(read.reply()).isEqualTo("$-1");
    votes.release();
    assertThat(write.reply()).isEqualTo(":1");
  }
}
