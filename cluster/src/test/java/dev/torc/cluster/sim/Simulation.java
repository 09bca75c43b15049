package dev.torc.cluster.sim;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CommandWorkload;
import dev.torc.cluster.sim.workload.ExpiryWorkload;
import dev.torc.cluster.sim.workload.JudgedWorkload;
import dev.torc.cluster.sim.workload.MergedWorkloads;
import dev.torc.cluster.sim.workload.StringClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One run of one seed: a time with faults, then the quiet end, then the verdict. */
public final class Simulation {
  private static final long TICK_MILLIS = 20;
  /** In one of so many seeds, replicas are also compared during the faults. */
  private static final long COMPARES_EVERY = 3;
  /** In one of so many seeds, an operator also changes the users. */
  private static final long USERS_EVERY = 4;
  private static final int CLIENTS_OF_A_WORKLOAD = 3;

  /** @param broken the invariants that did not hold, with the first case of each */
  public record Result(long seed, Map<Invariant, String> broken, List<String> trace, long requests, long succeeded,
      long strong, long strongSucceeded, long events, Map<Effect.Event, Integer> announced, long topologies) {

    /** One line for each broken invariant. */
    String verdict() {
      if (broken.isEmpty()) {
        return "Seed " + seed + " breaks no invariant.";
      }
      var lines = new StringBuilder("Seed " + seed + " breaks " + broken.size() + " of the invariants:");
      broken.forEach((invariant, first) -> lines.append("\n  ").append(invariant).append(" ").append(first));
      return lines.toString();
    }

    public String message() {
      return verdict() + "\nTo see the trace: deploy/torc sim " + seed;
    }
  }

  private Simulation() {}

  /** Nodes leave and join, and clients use collections and ordered commands, beside all other faults and clients. */
  static Result run(long seed, boolean tracing) {
    var cluster = new SimCluster(new SimKernel(seed, tracing), SimConfig.of(seed), Mutant.NONE, true);
    Distances.draw(cluster);
    List<JudgedWorkload> judged = List.of(MergedWorkloads.of(cluster), new CommandWorkload(cluster));
    var plan = plan(cluster);
    plan.addNearlyFullDisks();
    return run(cluster, judged, plan.entries());
  }

  /**
   * A run with clients of strings only, which is enough to find the mutants of the other parts.
   *
   * @param moves whether nodes leave and join, so that slots move
   */
  public static Result run(long seed, Mutant mutant, boolean tracing, boolean moves) {
    var cluster = new SimCluster(new SimKernel(seed, tracing), SimConfig.of(seed), mutant, moves);
    return run(cluster, List.of(), plan(cluster).entries());
  }

  /** As a run with clients of strings, beside clients that change their expiry. */
  public static Map<Invariant, String> runExpiries(long seed, Mutant mutant) {
    var cluster = new SimCluster(new SimKernel(seed, false), SimConfig.of(seed), mutant, false);
    return run(cluster, List.of(new ExpiryWorkload(cluster)), plan(cluster).entries()).broken();
  }

  private static FaultPlan plan(SimCluster cluster) {
    cluster.clients().expectNoErrorWithoutFaults();
    var plan = FaultPlan.of(cluster);
    if (cluster.moves() && cluster.kernel().seed() % USERS_EVERY == 0) {
      plan.addUsers();
    }
    return plan;
  }

  /** @param judged further clients, beside those of strings */
  public static Result run(SimCluster cluster, List<JudgedWorkload> judged, List<FaultPlan.Entry> plan) {
    var kernel = cluster.kernel();
    long seed = kernel.seed();
    kernel.trace(() -> cluster.config().toString());
    if (seed % COMPARES_EVERY == 0) {
      cluster.compare();
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    keepTime(cluster);
    var strings = StringClients.go(cluster, seed);
    for (int i = 0; i < CLIENTS_OF_A_WORKLOAD; i++) {
      judged.forEach(JudgedWorkload::go);
    }
    var others = new ArrayList<>(strings.otherKeys());
    judged.forEach(it -> others.addAll(it.keys()));
    cluster.useSlots(Stream.of(strings.keys(), others, QuietEnd.KEYS).flatMap(List::stream).map(Key::slot).toList());
    Nemesis.perform(plan, cluster);
    kernel.runUntil(cluster.config().activeMillis());
    new QuietEnd(cluster, strings.keys(), others, strings.scans().ranges()).run();
    judged.forEach(JudgedWorkload::check);
    return new Result(seed, cluster.violations().found(), kernel.trace(), cluster.clients().requests(),
        cluster.clients().succeeded(), cluster.clients().strong(), cluster.clients().strongSucceeded(),
        kernel.happened(), cluster.counts(), cluster.ring().epoch());
  }

  public static void keepTime(SimCluster cluster) {
    tick(cluster);
    var kernel = cluster.kernel();
    switch (cluster.config().sync()) {
      case ALWAYS -> kernel.every(700, () -> syncAll(cluster, cluster.mutant().answersBeforeSync()));
      case EVERYSEC -> kernel.every(1_000, () -> syncAll(cluster, true));
      case NO -> kernel.every(6_000, () -> syncAll(cluster, true));
    }
  }

  /** Starts the timers of all nodes, except for syncing disks. An event loop has a pulse of its own. */
  public static void tick(SimCluster cluster) {
    var kernel = cluster.kernel();
    kernel.every(TICK_MILLIS, () -> cluster.nodes().forEach(SimNode::tick));
    kernel.every(200, () -> cluster.links().look(0.6));
    kernel.every(1_000, () -> cluster.nodes().forEach(SimNode::keepHouse));
  }

  private static void syncAll(SimCluster cluster, boolean wanted) {
    if (wanted) {
      cluster.nodes().stream().filter(SimNode::isUp).forEach(node -> node.disk().sync());
    }
  }
}
