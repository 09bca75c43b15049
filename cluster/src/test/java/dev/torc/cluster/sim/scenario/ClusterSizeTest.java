package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request on one key costs at a node that is no replica. That is the main path of a large cluster. */
@Tag("system")
class ClusterSizeTest {
  /** Within this time after a reply, all replicas have the outcome. */
  private static final long SETTLED_MILLIS = 50;

  /** Of all nodes, also after the reply. Answers do not count as messages. */
  private record Cost(String reply, long messages, long syncs) {}

  private final Schedule schedule = new Schedule() {
    @Override
    void beforeStart() {
      cluster.useExactTime(Wan.SYNC_MILLIS);
      // At the start, each node reports all disks to each peer. That would take most of the time of this test.
      hold(DiskStep.class, ANY);
    }
  };

  @ParameterizedTest
  @ValueSource(ints = {12, 96})
  void messagesAndSyncsDoNotGrowWithTheCluster(int nodes) {
    schedule.begin(SimConfig.calm(nodes, SimConfig.Sync.EVERYSEC, 4_000), false, "s", "h");

    assertThat(cost("SET s v")).as("two loans and three merges").isEqualTo(new Cost("+OK", 5, 0));
    assertThat(cost("GET s")).as("two reads").isEqualTo(new Cost("$1 v", 2, 0));
    assertThat(cost("HSET h f v")).as("the request, two votes and two outcomes").isEqualTo(new Cost(":1", 5, 3));
    assertThat(cost("HGET h f")).as("the request and one check").isEqualTo(new Cost("$1 v", 2, 0));
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  private Cost cost(String line) {
    int[] replicas = schedule.replicas(line.split(" ", -1)[1]);
    int other = IntStream.rangeClosed(0, replicas.length)
        .filter(node -> IntStream.of(replicas).noneMatch(it -> it == node)).findFirst().orElseThrow();
    var costs = schedule.cluster.costs();
    long messages = costs.messages();
    long syncs = costs.syncs();
    var reply = schedule.call(schedule.connect(other), line).getFirst();
    schedule.pass(SETTLED_MILLIS);
    return new Cost(reply, costs.messages() - messages, costs.syncs() - syncs);
  }
}
