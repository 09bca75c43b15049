package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A replica that has missed a count resets a counter that merges. An ordered increment reads the reset and the count.
 */
class CounterResetTest {
  private static final int NODES = 3;
  private static final int RACES = 40;

  @ParameterizedTest
  @CsvSource({"SET %s 100, $3 100, $3 101", "DEL %s, $-1, $1 1"})
  void theEarlierCountDoesNotStay(String reset, String resetLast, String resetFirst) {
    Seeds.of(2).forEach(seed -> {
      var keys = IntStream.range(0, RACES).mapToObj(i -> "counted:{a}" + i).toArray(String[]::new);
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, keys).withQuickDisks();
      for (var key : keys) {
        race(schedule, key, reset.formatted(key));
        assertThat(schedule.call(schedule.connect(2), "GET " + key).getFirst()).as("seed %d, %s", seed, key)
            .isIn(resetLast, resetFirst);
      }
    });
  }

  private static void race(Schedule schedule, String key, String reset) {
    var random = schedule.cluster.kernel().nextStream("race");
    var missed = schedule.hold(StoreStep.Merge.class, 1, 0);
    schedule.call(schedule.connect(1), "INCRBY " + key + " 20");
    var late = schedule.hold((node, effect) -> effect instanceof Effect.Send
        && SimNode.stepOf(effect).orElse(null) instanceof StoreStep.Merge merge && !merge.incoming().hasCounts());
    var written = schedule.pipe(schedule.connect(0), reset);
    late.awaitOne();
    missed.release();
    var counted = schedule.pipe(schedule.connect(random.nextInt(NODES)).at(Level.QUORUM, Level.STRONG), "INCR " + key);
    schedule.pass(random.nextInt(60));
    late.release();
    schedule.passUntil(() -> !written.isEmpty() && !counted.isEmpty());
    assertThat(List.of(written.getFirst(), counted.getFirst())).noneMatch(reply -> reply.startsWith("-"));
  }
}
