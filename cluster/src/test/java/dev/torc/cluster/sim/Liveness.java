package dev.torc.cluster.sim;

import dev.torc.cluster.commit.ledger.LedgerFigures;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CommandWorkload;
import dev.torc.cluster.sim.workload.LevelWorkload;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * One run in liveness mode, as in TigerBeetle's simulator. After the usual faults, one node gets a {@link Sickness},
 * and all others heal. Their clients must get no error, neither when the fault begins nor much later. By then their
 * ledgers must have stopped growing.
 */
public final class Liveness {

  private static final long FAULTS_MILLIS = 1_500;

  /** The faults and their late messages end within this time. */
  private static final long HEALING_MILLIS = 11_000;
  private static final long BEGINNING_MILLIS = 3_000;
  private static final long LATER_MILLIS = 1_000;

  /** A ledger has forgotten a batch by then, or has named the voter that keeps it. */
  private static final long SETTLING_MILLIS = 22_000;
  private static final int CLIENTS = 3;
  private static final long GOOD_DISK_MILLIS = 2;

  private final SimKernel kernel;
  private final SimCluster cluster;
  private final CommandWorkload commands;
  private final LevelWorkload levels;
  private final Distances distances;

  private Liveness(long seed, Mutant mutant) {
    kernel = new SimKernel(seed, Boolean.getBoolean("sim.trace"));
    cluster = new SimCluster(kernel, SimConfig.of(seed).lasting(FAULTS_MILLIS), mutant);
    cluster.oracle().rest();
    cluster.gossip();
    distances = Distances.draw(cluster);
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    commands = new CommandWorkload(cluster);
    levels = new LevelWorkload(cluster);
  }

  /** Returns the invariants that did not hold. */
  public static Map<Invariant, String> run(long seed, Sickness sickness, Mutant mutant) {
    var run = new Liveness(seed, mutant);
    run.sufferAndHeal();
    run.endure(sickness);
    run.kernel.trace().forEach(System.out::println);
    return run.cluster.violations().found();
  }

  private void sufferAndHeal() {
    IntStream.range(0, CLIENTS).forEach(client -> commands.go());
    Nemesis.perform(FaultPlan.of(cluster).entries(), cluster);
    kernel.runUntil(FAULTS_MILLIS);
    cluster.network().heal();
    cluster.nodes().forEach(node -> node.disk().take(GOOD_DISK_MILLIS));
    kernel.runUntil(FAULTS_MILLIS + HEALING_MILLIS);
    distances.check();
  }

  private void endure(Sickness sickness) {
    var random = kernel.stream("sickness", 0);
    var sick = cluster.node(random.happens(0.7) ? executor() : random.nextInt(cluster.nodes().size()));
    var good = cluster.nodes().stream().filter(node -> !node.equals(sick)).toList();
    kernel.after(random.between(0, 500), () -> sickness.begin(sick));
    serve(good, BEGINNING_MILLIS);
    var before = good.stream().map(node -> node.disk().ledger().figures()).toList();
    serve(good, LATER_MILLIS);
    for (int i = 0; i < good.size(); i++) {
      checkGrowth(good.get(i), before.get(i));
    }
    levels.check(good.getFirst().index());
    kernel.runUntil(kernel.now() + 2 * cluster.mutant().config().timeoutMillis());
    cluster.clients().checkAllAnswered();
    commands.judge();
  }

  private void serve(List<SimNode> good, long millis) {
    long end = kernel.now() + millis;
    IntStream.range(0, CLIENTS).forEach(client -> commands.succeedUntil(end, good.get(client % good.size()).index()));
    List.of(good.getFirst(), good.getLast()).forEach(node -> levels.succeedUntil(end, node.index()));
    kernel.runUntil(end + SETTLING_MILLIS);
  }

  /** An executor may learn of an unsettled voter only by a vote. So its first batches may stay. */
  private void checkGrowth(SimNode node, LedgerFigures before) {
    var now = node.disk().ledger().figures();
    cluster.violations().check(before.entries() == 0 || now.entries() - before.entries() <= 2L * cluster.nodes().size(),
        Invariant.QUEUES_ARE_BOUNDED,
        () -> "the ledger of node " + node.index() + " has grown from " + before + " to " + now);
  }

  /** The node at which the requests on all keys meet. Its fault does the most harm. */
  private int executor() {
    int anchor = commands.keys().stream().mapToInt(Key::slot).min().orElseThrow();
    return cluster.indexOf(Routes.executors(cluster.ring().preferenceList(anchor)).getFirst());
  }
}
