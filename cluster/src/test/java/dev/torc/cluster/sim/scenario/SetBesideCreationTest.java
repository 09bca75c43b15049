package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plain writes with an expiry race with a batch that creates a collection, through replicas and through other nodes.
 */
@Tag("system")
class SetBesideCreationTest {
  private static final int NODES = 4;
  private static final int EXPIRY_MILLIS = 5_000;
  private static final List<String> CREATIONS = List.of("SADD %s m", "HSET %s f v", "RPUSH %s i", "ZADD %s 1 m");

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aReplacedCollectionDoesNotReturnWhenTheValueExpires(int writers) {
    Seeds.of(2).forEach(seed -> race(seed, writers));
  }

  private static void race(long seed, int writers) {
    var keys = IntStream.range(0, TestSize.of(70, 300)).mapToObj(i -> "{a}" + i).toArray(String[]::new);
    var schedule = new Schedule();
    schedule.seed = seed;
    schedule.begin(SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400).drawingThreads(), false, keys);
    var random = new SplittableRandom(seed);
    var replaced = Stream.of(keys).filter(key -> isReplaced(schedule, key, writers, random)).toList();
    schedule.pass(4 * EXPIRY_MILLIS);
    assertThat(replaced).hasSizeGreaterThan(keys.length / 10)
        .filteredOn(key -> !schedule.call(schedule.connect(0), "EXISTS " + key).equals(List.of(":0"))).isEmpty();
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  /** Runs one race, and returns whether the collection came first. */
  private static boolean isReplaced(Schedule schedule, String key, int writers, SplittableRandom random) {
    schedule.cluster.nodes().forEach(node -> node.disk().take(1 + random.nextInt(8)));
    var created = schedule.pipe(schedule.connect(random.nextInt(NODES)),
        CREATIONS.get(random.nextInt(CREATIONS.size())).formatted(key));
    schedule.pass(random.nextInt(20));
    var written = new ArrayList<List<String>>();
    for (int i = 0; i < writers; i++) {
      schedule.pass(random.nextInt(5));
      written.add(schedule.pipe(schedule.connect(random.nextInt(NODES)), "SET " + key + " v PX " + EXPIRY_MILLIS));
    }
    schedule.passUntil(() -> !created.isEmpty() && written.stream().noneMatch(List::isEmpty));
    assertThat(written).containsOnly(List.of("+OK"));
    assertThat(schedule.call(schedule.connect(0), "GET " + key)).containsExactly("$1 v");
    return created.equals(List.of(":1"));
  }
}
