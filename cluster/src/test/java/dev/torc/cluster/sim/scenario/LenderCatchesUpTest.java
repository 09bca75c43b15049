package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The three replicas of a key lose power, and one returns. The client uses the fourth node. */
class LenderCatchesUpTest {
  private final Schedule schedule = new Schedule().begin(SimConfig.calm(4, SimConfig.Sync.EVERYSEC, 400), false, "k");
  private final int[] replicas = schedule.replicas("k");
  private final int other = IntStream.range(0, 4).sum() - IntStream.of(replicas).sum();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void sloppyWritesSupersedeWhatItHoldsUnderOneActor(int place) {
    var sloppy = schedule.connect(other).at(Level.SLOPPY);
    var lender = schedule.cluster.node(replicas[place]);
    assertThat(schedule.call(schedule.connect(other), "HSET k f v")).containsExactly(":1");
    schedule.pass(3_000);
    IntStream.of(replicas).forEach(node -> schedule.cluster.node(node).stop(true));
    lender.start();
    schedule.pass(3_000);

    assertThat(schedule.call(sloppy, "KV.DEL k").getFirst()).contains("deleted :1");
    var deleted = lender.disk().store().records().get(Schedule.key("k"));
    assertThat(deleted.siblings()).singleElement().matches(it -> it.content().isTombstone());
    int actors = deleted.version().size();
    for (int i = 0; i < 5; i++) {
      assertThat(schedule.call(sloppy, "SET k v" + i)).containsExactly("+OK");
    }
    assertThat(lender.disk().store().records().get(Schedule.key("k")).version().size()).isEqualTo(actors);
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }
}
