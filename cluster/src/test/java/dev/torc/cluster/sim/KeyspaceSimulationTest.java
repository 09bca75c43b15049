package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.KeyspaceWorkload;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the {@link KeyspaceWorkload} under default levels. {@code -Dsim.trace=true} prints the traces. */
@Tag("system")
class KeyspaceSimulationTest {
  private static final long ACTIVE_MILLIS = 4_000;
  /** A flush asks thousands of groups of slots, one after the other. */
  private static final long CLIENTS_MILLIS = 180_000;
  private static final Sickness[] SICKNESSES = Sickness.values();

  private record Result(Map<Invariant, String> broken, int compared) {}

  @Test
  void listingsAndCountsHaveEachAcknowledgedWriteUnderAnyFaults() {
    assertHolds(TestSize.of(12, 100), KeyspaceSimulationTest::underFaults);
  }

  @Test
  void theyGetNoErrorBesideOneSickNode() {
    assertHolds(TestSize.of(1, 3) * SICKNESSES.length, KeyspaceSimulationTest::besideSickNode);
  }

  @Test
  void theUnionOfAMajorityHasDeletedKeys() {
    assertFound(changing(request -> request instanceof Request.Scan it
        ? new Request.Scan(it.database(), it.ranges(), it.from(), it.limit(), it.pattern(), Level.QUORUM)
        : request));
  }

  @Test
  void theCountOfOneReplicaMissesWrites() {
    assertFound(changing(
        request -> request instanceof Request.CountAll it
            ? new Request.CountAll(it.database(), it.ranges())
            : request));
  }

  @Test
  void aCountThatPassesLocksMissesWrites() {
    assertFound(new Mutant() {
      @Override
      public StoreAnswer beside(KeyLocks locks, StoreStep step, StoreAnswer answer, Moment now) {
        return EpochStep.within(step) instanceof CountWithHashes ? answer : super.beside(locks, step, answer, now);
      }
    });
  }

  private static Mutant changing(UnaryOperator<Request> change) {
    return new Mutant() {
      @Override
      public Request asked(SimNode node, long id, Request request) {
        return change.apply(request);
      }
    };
  }

  private static void assertHolds(int seeds, BiFunction<Long, Mutant, Result> run) {
    var broken = new TreeMap<Long, Map<Invariant, String>>();
    int compared = 0;
    for (long seed : Seeds.of(seeds).toArray()) {
      var result = run.apply(seed, Mutant.NONE);
      broken.put(seed, result.broken);
      compared += result.compared;
    }
    System.out.println(compared + " results were compared under " + broken.size() + " seeds");
    assertThat(compared).isGreaterThan(5 * broken.size());
    broken.values().removeIf(Map::isEmpty);
    assertThat(broken).isEmpty();
  }

  private static void assertFound(Mutant mutant) {
    assertThat(Seeds.ofSearch(40, any -> true)
        .anyMatch(seed -> mutant.breaks(Invariant.SCANS_FIND_ALL, it -> underFaults(seed, it)))).isTrue();
  }

  private static Result underFaults(long seed, Mutant mutant) {
    var cluster = cluster(seed, SimConfig.of(seed).keepingWrites(), mutant, seed % 4 == 0);
    cluster.delayOutcomes();
    start(cluster);
    var plan = FaultPlan.of(cluster);
    if (seed % 2 == 1 && !cluster.config().isCalm()) {
      plan.addOneWayCuts();
    }
    Nemesis.perform(plan.entries(), cluster);
    var workload = new KeyspaceWorkload(cluster);
    var nodes = cluster.nodes().stream().map(SimNode::index).toList();
    workload.go(nodes, ACTIVE_MILLIS, true);
    cluster.kernel().runUntil(ACTIVE_MILLIS);
    if (cluster.moves()) {
      cluster.compare();
    }
    new QuietEnd(cluster, List.of(), List.of(), List.of()).heal();
    await(workload, cluster);
    workload.go(nodes, cluster.kernel().now() + ACTIVE_MILLIS / 4, true);
    return end(workload, cluster);
  }

  private static Result besideSickNode(long seed, Mutant mutant) {
    var config = SimConfig.calm(3 + (int) (seed % 3), SimConfig.Sync.ALWAYS, 1_500).drawingThreads();
    var cluster = cluster(seed, config, mutant, false);
    cluster.gossip();
    start(cluster);
    cluster.nodes().forEach(node -> node.disk().take(2));
    cluster.kernel().runUntil(2_000);
    var random = cluster.kernel().stream("sickness", 0);
    var sick = random.oneOf(cluster.nodes());
    cluster.kernel().after(random.between(100, 500), () -> SICKNESSES[(int) (seed % SICKNESSES.length)].begin(sick));
    var workload = new KeyspaceWorkload(cluster);
    workload.go(cluster.nodes().stream().map(SimNode::index).filter(node -> node != sick.index()).toList(),
        cluster.kernel().now() + ACTIVE_MILLIS, false);
    return end(workload, cluster);
  }

  private static SimCluster cluster(long seed, SimConfig config, Mutant mutant, boolean moves) {
    var cluster = new SimCluster(new SimKernel(seed, Boolean.getBoolean("sim.trace")), config.lasting(ACTIVE_MILLIS),
        mutant, moves);
    cluster.useDefaultLevels(DefaultLevels.AUTO);
    cluster.oracle().leaveOut(KeyspaceWorkload.keys());
    cluster.oracle().rest();
    cluster.useSlots(cluster.oracle().slots());
    return cluster;
  }

  private static void start(SimCluster cluster) {
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
  }

  private static void await(KeyspaceWorkload workload, SimCluster cluster) {
    cluster.kernel().await(CLIENTS_MILLIS, 100, () -> !workload.isBusy());
    assertThat(workload.isBusy()).as("the clients of seed %d wait", cluster.kernel().seed()).isFalse();
  }

  private static Result end(KeyspaceWorkload workload, SimCluster cluster) {
    await(workload, cluster);
    cluster.kernel().trace().forEach(System.out::println);
    return new Result(cluster.violations().found(), workload.compared());
  }
}
