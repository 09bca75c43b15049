package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.RecoveryMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One of three replicas loses writes exactly when they matter. Random faults rarely cause these sequences. Each one
 * runs with the correct code, which must pass, and without one safety mechanism, which must break an invariant.
 */
@Tag("system")
class ForgetfulReplicaTest {
  private static final int SEEDS = 10;
  private static final int KEEPS = 0;
  private static final int FORGETS = 1;
  private static final int MISSED = 2;
  private static final Key KEY = Key.of(Bytes.of("key"));

  private interface Scenario {
    void run(SimCluster cluster);
  }

  @Test
  void withAllSafetyMechanismsNoInvariantBreaks() {
    for (Scenario scenario : List.<Scenario>of(ForgetfulReplicaTest::askedTooSoon, ForgetfulReplicaTest::askedLater)) {
      assertThat(found(scenario, Mutant::new)).isEmpty();
    }
  }

  @Test
  void answersOfAReplicaThatIsCatchingUpMustNotCount() {
    assertThat(found(ForgetfulReplicaTest::askedTooSoon, RecoveryMutants.CountsParts::new))
        .contains(Invariant.READS_SEE_WRITES);
  }

  @Test
  void aReplicaMustNotCountAgainWithoutTheOthersRecords() {
    assertThat(found(ForgetfulReplicaTest::askedLater, RecoveryMutants.CopiesNothing::new))
        .contains(Invariant.READS_SEE_WRITES, Invariant.STRONG_SEES_WRITES);
  }

  /**
   * The second replica loses a write in a power cut, and the third one never received it. Only the first one has it,
   * and it cannot be reached when a client reads.
   */
  private static void askedTooSoon(SimCluster cluster) {
    forget(cluster);
    at(cluster, 1_100, () -> {
      isolate(cluster, KEEPS, FORGETS);
      join(cluster, FORGETS, MISSED);
    });
    ask(cluster, 3_000);
    cluster.kernel().runUntil(6_000);
  }

  /** The same, but the second replica had time to fetch the write again. */
  private static void askedLater(SimCluster cluster) {
    forget(cluster);
    at(cluster, 1_100, () -> join(cluster, FORGETS, MISSED));
    at(cluster, 9_000, () -> isolate(cluster, KEEPS, FORGETS));
    ask(cluster, 11_000);
    cluster.kernel().runUntil(14_000);
  }

  private static void forget(SimCluster cluster) {
    at(cluster, 100, () -> {
      isolate(cluster, MISSED, KEEPS);
      isolate(cluster, MISSED, FORGETS);
    });
    at(cluster, 700, () -> {
      long write = cluster.clients().nextWrite();
      var request = Asked.write(KEY, Content.of(WriteNumbers.value(write, 0)), Level.QUORUM);
      cluster.clients().ask(KEEPS, request, write, false, outcome -> {});
    });
    at(cluster, 1_000, () -> cluster.node(FORGETS).stop(true));
    at(cluster, 1_200, cluster.node(FORGETS)::start);
  }

  private static void ask(SimCluster cluster, long millis) {
    for (var level : List.of(Level.QUORUM, Level.STRONG)) {
      at(cluster, millis,
          () -> cluster.clients().ask(MISSED, Asked.read(KEY, level), -1, false, outcome -> {}));
    }
  }

  private static Set<Invariant> found(Scenario scenario, Supplier<Mutant> mutant) {
    var found = EnumSet.noneOf(Invariant.class);
    var settings = SimConfig.calm(3, SimConfig.Sync.NO, 400).losingDisks();
    for (long seed = 1; seed <= SEEDS; seed++) {
      var cluster = new SimCluster(new SimKernel(seed, false), settings, mutant.get());
      cluster.nodes().forEach(SimNode::start);
      cluster.links().look(1);
      Simulation.keepTime(cluster);
      scenario.run(cluster);
      found.addAll(cluster.violations().found().keySet());
    }
    return found;
  }

  private static void at(SimCluster cluster, long millis, Runnable what) {
    cluster.kernel().after(millis, what);
  }

  private static void isolate(SimCluster cluster, int one, int other) {
    cluster.network().cut(one, other);
    cluster.network().cut(other, one);
  }

  private static void join(SimCluster cluster, int one, int other) {
    cluster.network().mend(one, other);
    cluster.network().mend(other, one);
  }
}
