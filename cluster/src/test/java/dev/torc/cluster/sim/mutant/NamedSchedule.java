package dev.torc.cluster.sim.mutant;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.sim.CollectionSimulation;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.fault.Fault;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CommandWorkload;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Faults that few seeds draw, on three nodes. The seed chooses only the clients, the threads and the delays. */
enum NamedSchedule implements Trial {
  /** A replica gets no write, and takes all versions of the others for old. */
  ISOLATED_AND_AHEAD,
  POWER_CUT_OF_ALL,
  POWER_CUTS_BESIDE_BATCHES,
  /** Two executors each read the key that the other one writes. */
  WRITE_SKEW,
  /** Two replicas commit batches. Then one of them loses its disk, and reaches only the third. */
  LOST_DISK_IN_MAJORITY,
  /** A node with a slow clock misses a write, and coordinates the next one before it hears of the first. */
  SLOW_AFTER_MISSED_WRITE;

  private static final int NODES = 3;
  private static final long ACTIVE_MILLIS = 4_000;
  private static final long OFFSET_MILLIS = SimConfig.SKEW_MILLIS / 2 - 100;
  private static final SimConfig CONFIG = new SimConfig(NODES, NODES, SimConfig.Sync.ALWAYS, 0, 0, 0, false, true,
      false,
      true, false, true, 4, 20, 3, 1, false, false, 400, false, true, false, ACTIVE_MILLIS, true);

  @Override
  public Map<Invariant, String> broken(Mutant mutant, long seed) {
    var cluster = new SimCluster(new SimKernel(seed, false), CONFIG, mutant);
    return switch (this) {
      case ISOLATED_AND_AHEAD -> ofStrings(cluster, Stream.concat(Stream.of(isolation(0, 0, ACTIVE_MILLIS)),
          ofEachNode(0, node -> new Fault.SetClock(node, node == 0 ? OFFSET_MILLIS : -OFFSET_MILLIS))));
      case POWER_CUT_OF_ALL -> ofStrings(cluster, powerCut(2_000));
      case POWER_CUTS_BESIDE_BATCHES -> CollectionSimulation.run(cluster, CommandWorkload::new,
          Stream.of(300, 1_400, 2_600, 3_800).flatMap(NamedSchedule::powerCut).toList());
      case LOST_DISK_IN_MAJORITY -> CollectionSimulation.run(cluster, CommandWorkload::new,
          List.of(isolation(0, 0, 2_000), isolation(1, 2_000, 2_000),
              new FaultPlan.Entry(2_000, new Fault.Stop(2, true, Fault.NextDisk.EMPTY, 10))));
      case WRITE_SKEW -> skew(cluster);
      case SLOW_AFTER_MISSED_WRITE -> writeTwiceAndRead(cluster);
    };
  }

  private static Map<Invariant, String> ofStrings(SimCluster cluster, Stream<FaultPlan.Entry> plan) {
    return Simulation.run(cluster, List.of(), plan.toList()).broken();
  }

  private static Stream<FaultPlan.Entry> ofEachNode(long atMillis, IntFunction<Fault> fault) {
    return IntStream.range(0, NODES).mapToObj(node -> new FaultPlan.Entry(atMillis, fault.apply(node)));
  }

  private static Stream<FaultPlan.Entry> powerCut(long atMillis) {
    return ofEachNode(atMillis, node -> new Fault.Stop(node, true, Fault.NextDisk.SAME, 100));
  }

  private static FaultPlan.Entry isolation(int node, long atMillis, long millis) {
    var links = IntStream.range(0, NODES).filter(peer -> peer != node).boxed()
        .flatMap(peer -> Stream.of(new Fault.Link(node, peer), new Fault.Link(peer, node)));
    return new FaultPlan.Entry(atMillis, new Fault.Cut(links.toList(), millis));
  }

  private static Map<Invariant, String> writeTwiceAndRead(SimCluster cluster) {
    var key = Key.of(Bytes.of("key"));
    start(cluster);
    Nemesis.perform(List.of(new FaultPlan.Entry(0, new Fault.SetClock(0, -OFFSET_MILLIS)), isolation(0, 100, 100)),
        cluster);
    for (int node : List.of(1, 0)) {
      cluster.kernel().runUntil(cluster.kernel().now() + 100);
      long number = cluster.clients().nextWrite();
      var write = Asked.write(key, Content.of(WriteNumbers.value(number, 0)), Level.QUORUM);
      cluster.clients().ask(node, write, number, false, outcome -> {});
    }
    cluster.clients().awaitAnswers(ACTIVE_MILLIS);
    cluster.clients().ask(2, Asked.read(key, Level.QUORUM), -1, false, outcome -> {});
    cluster.clients().awaitAnswers(ACTIVE_MILLIS);
    return cluster.violations().found();
  }

  private static Map<Invariant, String> skew(SimCluster cluster) {
    cluster.oracle().rest();
    start(cluster);
    var workload = new CommandWorkload(cluster, "s");
    workload.send(0, "EVAL skew 1 s0 s1 a");
    workload.send(1, "EVAL skew 1 s1 s0 b");
    cluster.kernel().runUntil(ACTIVE_MILLIS);
    workload.judge();
    return cluster.violations().found();
  }

  private static void start(SimCluster cluster) {
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
  }
}
