package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ordered.Routes;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CommandWorkload;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * After the usual faults, one node stays sick for good, and all others heal. Each ordered command through the others
 * must then succeed. {@code -Dsim.trace=true} prints the trace of a seed that fails.
 */
@Tag("system")
class LivenessTest {
  private static final long FAULTS_MILLIS = 2_000;
  /** The faults and their late messages end within this time. */
  private static final long HEALING_MILLIS = 10_000;
  private static final long SICK_MILLIS = 12_000;
  private static final int CLIENTS = 4;
  private static final long GOOD_DISK_MILLIS = 2;

  @ParameterizedTest
  @EnumSource
  void orderedCommandsSucceedBesideOneSickNode(Sickness sickness) {
    Seeds.of(2, seed -> !SimConfig.of(seed).mayLoseWrites())
        .forEach(seed -> assertThat(run(seed, sickness)).as("seed %d", seed).isEmpty());
  }

  private static Map<Invariant, String> run(long seed, Sickness sickness) {
    var kernel = new SimKernel(seed, Boolean.getBoolean("sim.trace"));
    var cluster = new SimCluster(kernel, SimConfig.of(seed).lasting(FAULTS_MILLIS), Mutant.NONE);
    cluster.oracle().rest();
    cluster.compare();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    var workload = new CommandWorkload(cluster);
    IntStream.range(0, CLIENTS).forEach(client -> workload.go());
    new Nemesis(cluster).go();
    kernel.runUntil(FAULTS_MILLIS);

    cluster.network().heal();
    cluster.nodes().forEach(node -> node.disk().take(GOOD_DISK_MILLIS));
    kernel.runUntil(FAULTS_MILLIS + HEALING_MILLIS);
    int sick = executor(cluster, workload.keys());
    var good = IntStream.range(0, cluster.nodes().size()).filter(node -> node != sick).boxed().toList();
    long end = kernel.now() + SICK_MILLIS;
    IntStream.range(0, CLIENTS).forEach(client -> workload.succeedUntil(end, good.get(client % good.size())));
    kernel.after(kernel.between(0, 500), () -> sickness.begin(cluster.node(sick)));
    kernel.runUntil(end + 2 * SimConfig.COORDINATOR.timeoutMillis());

    cluster.clients().checkAllAnswered();
    workload.judge();
    if (!cluster.violations().found().isEmpty()) {
      kernel.trace().forEach(System.out::println);
    }
    return cluster.violations().found();
  }

  /** The node at which the requests on all these keys meet. Its fault does the most harm. */
  private static int executor(SimCluster cluster, List<Key> keys) {
    int anchor = keys.stream().mapToInt(Key::slot).min().orElseThrow();
    return cluster.indexOf(Routes.executors(cluster.ring().preferenceList(anchor)).getFirst());
  }
}
