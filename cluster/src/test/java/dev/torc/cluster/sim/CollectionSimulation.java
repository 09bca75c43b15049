package dev.torc.cluster.sim;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CollectionWorkload;
import dev.torc.cluster.sim.workload.CommandWorkload;
import dev.torc.cluster.sim.workload.JudgedWorkload;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A run with the clients of one workload: of a collection, of counters, or of ordered commands. The faults and the
 * quiet end are those of {@link Simulation}.
 */
public final class CollectionSimulation {
  /** In one of so many seeds, nodes leave and join. */
  private static final long MOVES_EVERY = 4;

  private CollectionSimulation() {}

  /** Whether no fault of this seed may take an acknowledged write. */
  public static boolean isSafe(long seed) {
    var config = SimConfig.of(seed);
    return config.sync() == SimConfig.Sync.ALWAYS && !config.diskLoss() && !config.farJumps();
  }

  /** @return the invariants that did not hold, with the first case of each */
  public static Map<Invariant, String> run(long seed, Mutant mutant, List<String> trace) {
    return run(seed, mutant, trace, CollectionWorkload::new);
  }

  /** @param clients what the clients do */
  public static Map<Invariant, String> run(long seed, Mutant mutant, List<String> trace,
      Function<SimCluster, JudgedWorkload> clients) {
    return run(seed, SimConfig.of(seed), mutant, trace, clients);
  }

  /** Ordered commands alone. In every other seed, the keys have another N than in {@link Simulation}. */
  public static Map<Invariant, String> runCommands(long seed, Mutant mutant, List<String> trace) {
    var config = SimConfig.of(seed);
    int replicas = seed % 2 == 0 ? config.replicas() : 1 + (int) (seed / 2 % config.nodes());
    return run(seed, config.withReplicas(replicas), mutant, trace, CommandWorkload::new);
  }

  private static Map<Invariant, String> run(long seed, SimConfig config, Mutant mutant, List<String> trace,
      Function<SimCluster, JudgedWorkload> clients) {
    var cluster = new SimCluster(new SimKernel(seed, trace != null), config, mutant, seed % MOVES_EVERY == 0);
    var broken = run(cluster, clients, FaultPlan.of(cluster).entries());
    if (trace != null) {
      trace.addAll(cluster.kernel().trace());
    }
    return broken;
  }

  public static Map<Invariant, String> run(SimCluster cluster, Function<SimCluster, JudgedWorkload> clients,
      List<FaultPlan.Entry> faults) {
    var kernel = cluster.kernel();
    kernel.trace(() -> cluster.config().toString());
    cluster.oracle().rest();
    if (kernel.seed() % 3 == 0) {
      cluster.compare();
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    cluster.clients().expectNoErrorWithoutFaults();
    var workload = clients.apply(cluster);
    for (int i = 0; i < cluster.config().clients(); i++) {
      workload.go();
    }
    var keys = workload.keys();
    cluster.useSlots(Stream.concat(keys.stream(), QuietEnd.KEYS.stream()).map(Key::slot).toList());
    Nemesis.perform(faults, cluster);
    kernel.runUntil(cluster.config().activeMillis());
    int slot = keys.getFirst().slot();
    new QuietEnd(cluster, List.of(), keys, List.of(new SlotRange(slot, slot))).run();
    workload.check();
    return cluster.violations().found();
  }
}
