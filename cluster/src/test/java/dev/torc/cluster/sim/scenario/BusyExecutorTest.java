package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The batches of an executor with many requests. */
class BusyExecutorTest {
  private final Schedule schedule = new Schedule().begin(3, false, "a", "b").withQuickDisks();
  private final int executor = schedule.replicas("a")[0];
  private final int other = schedule.replicas("a")[1];

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void aConflictAtOneKeyLeavesTheOtherRequestsInOneBatch() {
    // Otherwise the simulation ends some rounds early, as if their time was over.
    schedule.cluster.useExactTime(1);
    var round = schedule.hold((node, effect) -> effect instanceof Effect.Execute);
    var first = schedule.send(executor, "HGET b f");
    round.awaitOne();
    var loser = schedule.send(executor, "INCR a");
    var others = IntStream.range(0, 20).mapToObj(i -> schedule.send(executor, "INCR k" + i)).toList();
    schedule.pass(20);
    var votes = schedule.hold(BatchStep.Prepare.class, executor);
    round.release();
    votes.awaitOne();
    schedule.set(other, "a", "5").outcome();
    schedule.pass(20);
    votes.release();

    assertThat(first.reply()).isEqualTo("$-1");
    assertThat(loser.reply()).isEqualTo(":6");
    assertThat(others).extracting(Schedule.Sent::reply).containsOnly(":1");
    assertThat(schedule.count(Effect.Event.BATCH_ABORTED_DIFFERING)).isOne();
    assertThat(schedule.count(Effect.Event.BATCH_FAST) + schedule.count(Effect.Event.BATCH_SLOW)).isEqualTo(2);
  }
}
