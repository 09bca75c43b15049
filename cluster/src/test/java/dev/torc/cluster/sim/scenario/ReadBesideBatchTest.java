package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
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

  @Test
  void theRepairOfAReplacedCollectionWaitsForNoLaterBatch() {
    int informed = schedule.replicas("read")[0];
    int behind = schedule.replicas("read")[2];
    schedule.sendAlone(informed, "HSET read old 1").outcome();
    schedule.pass(100);
    var id = schedule.cluster.node(behind).id();
    schedule.hold((node, effect) -> effect instanceof Effect.Send send && send.to().equals(id)
        && SimNode.stepOf(effect).isPresent());
    schedule.sendAlone(informed, "DEL read", "HSET read new 2").outcome();
    schedule.pass(20);
    var pages = schedule.hold(StoreStep.FetchPage.class, behind);
    var read = schedule.get(behind, "read");
    pages.awaitOne();
    var outcomes = schedule.hold(BatchStep.End.class, Schedule.ANY);
    schedule.sendAlone(informed, "HSET read later 3");
    outcomes.awaitOne();
    var repairs = schedule.watch((node, effect) -> node.index() == behind
        && SimNode.stepOf(effect).orElse(null) instanceof StoreStep.Merge it && !it.incoming().elements().isEmpty());

    pages.release();
    schedule.pass(20);

    assertThat(repairs).isNotEmpty();
    outcomes.release();
    assertThat(read.outcome()).isInstanceOf(Outcome.Found.class);
  }
}
