package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on the merged path, while no replica can count the elements of their collection. */
class UncountedCollectionTest {
  private final Schedule schedule = new Schedule() {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return isCount(step) ? failed(step) : super.perform(store, step, now);
    }
  }.begin(3, false, "k", "to").withQuickDisks();

  @ParameterizedTest
  @ValueSource(strings = {"SORT k BY weight*", "SORT k STORE to", "LTRIM k 0 0", "LREM k 0 2"})
  void aCommandThatNeedsTheNumberIsRefused(String line) {
    schedule.call(schedule.connect(0).at(Level.ALL), "RPUSH k 1 2 3");

    var reply = new SimReply(schedule.call(schedule.connect(0).at(Level.ONE), line).getFirst());

    assertThat(reply.isRefused()).as(reply.text()).isTrue();
  }

  @Test
  void aPushNeedsItOnlyForItsReply() {
    schedule.call(schedule.connect(0).at(Level.ALL), "RPUSH k 1 2 3");

    assertThat(schedule.call(schedule.connect(0).at(Level.ONE), "RPUSH k 4").getFirst()).startsWith(":");
    assertThat(schedule.call(schedule.connect(1).at(Level.ALL), "LINDEX k 3")).containsExactly("$1 4");
  }

  @Test
  void aPushIsRefusedIfTheNumberIsOnlyLate() {
    var late = new Schedule();
    late.timeoutMillis = 1_000;
    late.begin(3, false, "k").withQuickDisks();
    late.call(late.connect(0).at(Level.ALL), "RPUSH k 1 2 3");
    var counts = late
        .hold((node, effect) -> SimNode.stepOf(effect).filter(UncountedCollectionTest::isCount).isPresent());

    var reply = new SimReply(late.call(late.connect(0).at(Level.ONE), "RPUSH k 4").getFirst());
    counts.drop();

    assertThat(reply.isRefused()).as(reply.text()).isTrue();
    assertThat(late.call(late.connect(1).at(Level.ALL), "LLEN k")).containsExactly(":3");
  }

  private static boolean isCount(StoreStep step) {
    return step instanceof StoreStep.FetchRange it && it.range().equals(Selected.Range.count(it.range().type()));
  }
}
