package dev.torc.cluster.sim;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.requirement.Tenant;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A run of {@link Tenant}s, which draw from the whole command table. It has the faults of {@link Simulation} that take
 * no acknowledged write. In some seeds slots move and the cluster's N changes, and some wait until deletions are
 * reaped.
 */
public final class RequirementSimulation {
  private static final long ACTIVE_MILLIS = 4_000;
  /** A flush asks thousands of groups of slots, one after the other. */
  private static final long CLIENTS_MILLIS = 180_000;
  /** Within this time after the last write, hints have arrived and each batch is decided. */
  private static final long RECOVERY_MILLIS = 30_000;
  private static final long REAPED_MILLIS = 25_000;
  private static final long STEP_MILLIS = 100;

  /** @param compared how many of the replies had to be those of the model */
  public record Result(Map<Invariant, String> broken, List<String> trace, int sent, int compared) {}

  private final SimCluster cluster;
  private final SimKernel kernel;
  private final RandomGenerator random;
  private final List<Tenant> tenants = new ArrayList<>();

  private RequirementSimulation(long seed, Mutant mutant, boolean tracing) {
    this.kernel = new SimKernel(seed, tracing);
    this.random = kernel.stream("requirements", 0);
    this.cluster = new SimCluster(kernel, SimConfig.of(seed).keepingWrites().lasting(ACTIVE_MILLIS), mutant,
        random.nextInt(8) == 0);
  }

  public static Result run(long seed, Mutant mutant, boolean tracing) {
    var run = new RequirementSimulation(seed, mutant, tracing);
    var distances = Distances.draw(run.cluster);
    run.start();
    run.disturb();
    run.end();
    distances.check();
    return new Result(run.cluster.violations().found(), run.kernel.trace(),
        run.tenants.stream().mapToInt(Tenant::sent).sum(), run.tenants.stream().mapToInt(Tenant::compared).sum());
  }

  private void start() {
    cluster.usePolicies(Tenant.policies(random));
    cluster.useInterpreter(SimPrograms.scaledDown(random.nextBoolean(), random.nextInt(3) == 0));
    kernel.trace(() -> cluster.config() + " " + cluster.policies());
    cluster.oracle().leaveOut(Tenant.TAGS.stream().map(tag -> Key.of(Bytes.of(tag))).toList());
    cluster.oracle().rest();
    cluster.useSlots(cluster.oracle().slots());
    if (random.nextInt(4) == 0) {
      cluster.compare();
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    int count = random.nextInt(5) == 0 ? 1 : 3;
    IntStream.range(0, count).forEach(number -> tenants.add(new Tenant(cluster, number, count == 1)));
  }

  private void disturb() {
    var plan = FaultPlan.of(cluster);
    if (!cluster.config().isCalm()) {
      plan.addOneWayCuts();
    }
    if (cluster.moves() && cluster.config().centers() == 1) {
      plan.addChangeOfReplicas();
    }
    Nemesis.perform(plan.entries(), cluster);
    tenants.forEach(tenant -> tenant.goUntil(ACTIVE_MILLIS));
    kernel.runUntil(ACTIVE_MILLIS);
  }

  private void end() {
    boolean reaps = random.nextInt(8) == 0;
    if (reaps || cluster.moves()) {
      cluster.compare();
    }
    new QuietEnd(cluster, List.of(), List.of(), List.of()).heal();
    cluster.links().look(1);
    pass(cluster.config().isCalm() ? 0 : SimConfig.COORDINATOR.timeoutMillis());
    awaitClients();
    await("the nodes recover", RECOVERY_MILLIS,
        () -> cluster.nodes().stream().allMatch(QuietEnd::hasRecovered));
    cluster.becomeWell();
    sendPlanned(Tenant::planLastReads);
    if (reaps) {
      pass(REAPED_MILLIS);
      sendPlanned(Tenant::planAfterReaping);
    }
  }

  private void sendPlanned(Consumer<Tenant> plan) {
    tenants.forEach(plan.andThen(tenant -> tenant.goUntil(0)));
    awaitClients();
  }

  private void awaitClients() {
    await("the clients end", CLIENTS_MILLIS, () -> tenants.stream().noneMatch(Tenant::isBusy));
  }

  private void await(String what, long mostMillis, BooleanSupplier isDone) {
    kernel.await(mostMillis, STEP_MILLIS, isDone);
    cluster.violations().check(isDone.getAsBoolean(), Invariant.RECOVERS, () -> "in vain, the run waits until " + what);
  }

  private void pass(long millis) {
    kernel.runUntil(kernel.now() + millis);
  }
}
