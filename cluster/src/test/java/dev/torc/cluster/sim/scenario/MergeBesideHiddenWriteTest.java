package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.storage.StoreStep;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A coordinator with a slow clock has missed the previous write, which therefore hides its own. Before it learns that,
 * a command that merges builds on the previous write, and supersedes both.
 */
class MergeBesideHiddenWriteTest {
  private static final int NODES = 3;
  private static final int SLOW = 0;
  private static final int RACES = 40;

  /** @param results what the key may hold, for both orders of the racing commands */
  @ParameterizedTest
  @CsvSource({
      "merged:,  DEL %s,   SET %s v, HSET %s f 1, $1 v",
      "merged:,  DEL %s,   SET %s v, RPUSH %s i,  $1 v",
      "counted:, DEL %s,   SET %s 7, INCR %s,     $1 7|$1 8",
      "counted:, SET %s 3, SET %s 7, INCR %s,     $1 7|$1 8",
      "counted:, SET %s 3, DEL %s,   INCR %s,     $-1|$1 1"})
  void theHiddenWriteIsNotLost(String prefix, String previous, String hidden, String merging, String results) {
    Seeds.of(2).forEach(seed -> {
      var keys = IntStream.range(0, RACES).mapToObj(i -> prefix + "{a}" + i).toArray(String[]::new);
      var schedule = new Schedule();
      schedule.seed = seed;
      schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, keys).withQuickDisks();
      schedule.cluster.node(SLOW).setClock(-SimConfig.SKEW_MILLIS / 2);
      for (var key : keys) {
        race(schedule, previous.formatted(key), hidden.formatted(key), merging.formatted(key));
        assertThat(schedule.call(schedule.connect(2), "GET " + key).getFirst()).as("seed %d, %s", seed, key)
            .isIn(List.of(results.split("\\|", -1)));
      }
    });
  }

  private static void race(Schedule schedule, String previous, String hidden, String merging) {
    var random = schedule.cluster.kernel().nextStream("race");
    schedule.pass(SimConfig.SKEW_MILLIS);
    var stamping = schedule.hold((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof StoreStep.Put put
        && (put.content().isCollection() || put.content().isIncrement()));
    var merged = schedule.pipe(schedule.connect(random.nextInt(NODES)), merging);
    stamping.awaitOne();
    var missed = schedule.hold(StoreStep.Merge.class, 1, SLOW);
    schedule.call(schedule.connect(1), previous);
    var late = schedule.hold(StoreStep.Merge.class, SLOW, 1, 2);
    var written = schedule.pipe(schedule.connect(SLOW), hidden);
    late.awaitOne();
    missed.release();
    schedule.pass(random.nextInt(20));
    stamping.release();
    schedule.pass(random.nextInt(10));
    late.release();
    schedule.passUntil(() -> !written.isEmpty() && !merged.isEmpty());
    assertThat(written.getFirst()).isIn("+OK", ":1");
  }
}
