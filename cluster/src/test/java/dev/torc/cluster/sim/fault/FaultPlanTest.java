package dev.torc.cluster.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.command.option.Level;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
  private static final int SEEDS = 50;

  private static SimCluster cluster(long seed) {
    var cluster = new SimCluster(new SimKernel(seed, false), SimConfig.of(seed), Mutant.NONE, true);
    cluster.network().setDistance(0, 1, 10, 0);
    return cluster;
  }

  private static Stream<Fault> faults(long seed) {
    var plan = FaultPlan.of(cluster(seed));
    plan.addUsers();
    plan.addNearlyFullDisks();
    return plan.entries().stream().map(FaultPlan.Entry::fault);
  }

  @Test
  void whatTheNodesDoChangesNoFault() {
    LongStream.rangeClosed(1, 3).forEach(seed -> {
      var busy = cluster(seed);
      busy.nodes().forEach(SimNode::start);
      busy.links().look(1);
      busy.kernel().runUntil(200);
      assertThat(FaultPlan.of(busy).entries()).isEqualTo(FaultPlan.of(cluster(seed)).entries());
    });
  }

  @Test
  void seedsDrawEachKindOfFault() {
    assertThat(LongStream.rangeClosed(1, SEEDS).boxed().flatMap(FaultPlanTest::faults).<Class<?>>map(Fault::getClass))
        .contains(Fault.class.getPermittedSubclasses());
  }

  @Test
  void fewerNodesLoseTheirDisksThanAcknowledgeAWrite() {
    LongStream.rangeClosed(1, SEEDS).forEach(seed -> {
      var config = SimConfig.of(seed);
      var victims = faults(seed).flatMap(fault -> switch (fault) {
        case Fault.Stop stop when stop.disk() != Fault.NextDisk.SAME -> Stream.of(stop.node());
        case Fault.Rot rot -> Stream.of(rot.node());
        case Fault.ToggleMember toggle -> toggle.expendable().stream();
        default -> Stream.<Integer>empty();
      });
      assertThat(victims.distinct()).hasSizeLessThan(config.diskLoss() ? Level.QUORUM.required(config.replicas()) : 1);
    });
  }

  @Test
  void nodesDrawOneToFourEventLoops() {
    assertThat(LongStream.rangeClosed(1, SEEDS).boxed().flatMap(seed -> cluster(seed).nodes().stream())
        .map(node -> node.threads().loops())).containsOnly(1, 2, 3, 4);
  }
}
