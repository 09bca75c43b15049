package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A node gives a slot away without any fault. It has no seat on the council, and it holds the key only because the
 * key's prefix has a greater N than the cluster.
 */
class FormerOwnerReadTest {
  private static final SimConfig CONFIG = SimConfig.calm(4, SimConfig.Sync.ALWAYS, 400).withReplicas(1);
  private static final int FOURTH = 3;
  private static final long MOVE_MILLIS = 20_000;

  @Test
  void itsReadAtOneSeesTheFirstWriteAtAllOfTheNextOwners() {
    var key = IntStream.range(0, 100).mapToObj(i -> "key" + i).filter(FormerOwnerReadTest::isAtTheFourth).findFirst()
        .orElseThrow();
    var schedule = new Schedule();
    schedule.policies = PolicyTable.EMPTY.with(Bytes.of("key"), Optional.of(
        new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(3), Optional.empty())));
    schedule.begin(CONFIG, true, key).withQuickDisks();
    var cluster = schedule.cluster;
    var fourth = cluster.node(FOURTH).id();
    cluster.compare();
    schedule.call(schedule.connect(0).at(Level.ALL), "SET " + key + " old");

    cluster.node(0).topology().change(new OperatorChange.Stand(fourth, Standing.OUT));
    while (cluster.ring().preferenceList(Schedule.key(key).slot(), 3).contains(fourth)) {
      assertThat(cluster.kernel().now()).isLessThan(MOVE_MILLIS);
      schedule.pass(1);
    }

    assertThat(schedule.call(schedule.connect(0).at(Level.ALL), "SET " + key + " new")).containsExactly("+OK");
    assertThat(schedule.call(schedule.connect(FOURTH).at(Level.ONE), "GET " + key)).containsExactly("$3 new");
  }

  private static boolean isAtTheFourth(String key) {
    var cluster = new SimCluster(new SimKernel(1, false), CONFIG, Mutant.NONE);
    return cluster.ring().preferenceList(Schedule.key(key).slot(), 3).indexOf(cluster.node(FOURTH).id()) > 0;
  }
}
