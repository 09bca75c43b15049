package dev.torc.cluster.sim;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.cluster.Threads;
import dev.torc.cluster.sim.fault.Fault;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.oneserver.Exchange;
import dev.torc.cluster.sim.oneserver.OneServerWorkload;
import dev.torc.cluster.sim.oneserver.Port;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A run of the {@link OneServerWorkload} on one, three or five nodes with several event loops. Each run has a kill and
 * a power cut of all nodes. A cluster also has a partition and slow links, and in some seeds its slots move. The seed
 * adds further faults of {@link Simulation}, except lost disks and clocks beyond their limit.
 */
public final class OneServerSimulation {
  private static final long END_MILLIS = 30_000;
  private static final long STEP_MILLIS = 100;
  private static final int MOVES_EVERY = 3;
  private static final int CLIENTS = 8;
  private static final int MAX_THINK_MILLIS = 100;
  private static final int RECONNECT_EVERY = 10;

  /** The settings that decide the contract. */
  record Defaults(DefaultLevels levels, SimConfig.Sync sync) {
    static final Defaults OF_THE_PRODUCT = new Defaults(DefaultLevels.AUTO, SimConfig.Sync.ALWAYS);
    static final Defaults OF_DYNAMO = new Defaults(DefaultLevels.of(Level.SLOPPY, Level.SLOPPY),
        SimConfig.Sync.EVERYSEC);
  }

  /**
   * @param tally of the time with faults
   * @param faults those that have happened
   * @param hasMoved whether a slot with keys has had other owners
   */
  record Result(int nodes, Map<Invariant, String> broken, List<String> trace, OneServerWorkload.Tally tally,
      int listings, List<Fault> faults, boolean hasMoved) {}

  private static final class SeveralLoops extends Mutant {
    @Override
    public Threads threads(Threads drawn) {
      return new Threads(Math.max(2, drawn.loops()), drawn.shards());
    }
  }

  private final SimKernel kernel;
  private final SimCluster cluster;
  private final RandomGenerator random;
  private final OneServerWorkload workload;
  private int busyClients;

  private OneServerSimulation(long seed, Defaults defaults, Mutant mutant, boolean tracing) {
    this.kernel = new SimKernel(seed, tracing);
    this.random = kernel.stream("one server", 0);
    int nodes = nodesOf(seed);
    var config = SimConfig.mild(seed, nodes, defaults.sync());
    this.cluster = new SimCluster(kernel, config, mutant, nodes > 1 && seed % MOVES_EVERY == 0);
    this.workload = new OneServerWorkload(kernel.stream("commands", 0), kernel::now, SimConfig.LARGE_BYTES);
    cluster.useDefaultLevels(defaults.levels());
  }

  static int nodesOf(long seed) {
    return List.of(1, 3, 5, 3, 5).get((int) (seed % 5));
  }

  static Result run(long seed, Defaults defaults, boolean tracing) {
    return new OneServerSimulation(seed, defaults, new SeveralLoops(), tracing).run();
  }

  /** The invariants that a mutant breaks under the product's defaults. */
  public static Map<Invariant, String> broken(long seed, Mutant mutant) {
    return new OneServerSimulation(seed, Defaults.OF_THE_PRODUCT, mutant, false).run().broken();
  }

  private Result run() {
    start();
    var plan = FaultPlan.of(cluster);
    plan.addEachKindOnce();
    var nemesis = Nemesis.perform(plan.entries(), cluster);
    IntStream.range(0, CLIENTS).forEach(number -> new Client(number).go());
    kernel.runUntil(cluster.config().activeMillis());
    var tally = workload.tally();
    int listings = workload.listings();
    end();
    workload.violation().ifPresent(it -> cluster.violations().report(Invariant.IS_ONE_SERVER, it));
    return new Result(cluster.nodes().size(), cluster.violations().found(), kernel.trace(), tally, listings,
        nemesis.performed(), OneServerWorkload.slots().stream().anyMatch(cluster::hasMoved));
  }

  private void start() {
    cluster.usePolicies(PolicyTable.EMPTY);
    cluster.useInterpreter(SimPrograms.scaledDown(random.nextInt(3) == 0, random.nextInt(3) == 0));
    Distances.draw(cluster);
    kernel.trace(() -> cluster.config().toString());
    cluster.oracle().rest();
    cluster.useSlots(OneServerWorkload.slots());
    if (random.nextInt(4) == 0) {
      cluster.compare();
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
  }

  private void end() {
    if (cluster.moves()) {
      cluster.compare();
    }
    new QuietEnd(cluster, List.of(), List.of(), List.of()).heal();
    await("the clients end", () -> busyClients == 0);
    IntStream.range(0, workload.groups()).forEach(group -> new Client(CLIENTS + group)
        .insist(client -> workload.finalRead(client, group)));
    await("all keys are read", () -> busyClients == 0);
    new Client(CLIENTS).insist(workload::finalCount);
    await("all keys are counted", () -> busyClients == 0);
  }

  private void await(String what, BooleanSupplier isDone) {
    kernel.await(END_MILLIS, STEP_MILLIS, isDone);
    cluster.violations().check(isDone.getAsBoolean(), Invariant.RECOVERS, () -> "in vain, the run waits until " + what);
  }

  /** It has one connection at a time, to any node and at either port. */
  private final class Client {
    private final int number;
    private final RandomGenerator own;
    private SimConnection connection;
    private Port port;

    Client(int number) {
      this.number = number;
      this.own = kernel.stream("client", number);
      busyClients++;
    }

    void go() {
      boolean keepsConnection = connection != null && !connection.isClosed() && own.nextInt(RECONNECT_EVERY) > 0;
      if (kernel.now() >= cluster.config().activeMillis()) {
        busyClients--;
      } else if (keepsConnection || connect(own.nextInt(3) == 0 ? Port.CLUSTER : Port.CLIENT)) {
        var pipeline = workload.next(number, port);
        send(pipeline, () -> {
          boolean hasFailed = !workload.hasResults(pipeline);
          connection = hasFailed && own.nextBoolean() ? null : connection;
          kernel.after(own.nextInt(MAX_THINK_MILLIS) + (hasFailed ? STEP_MILLIS : 0), this::go);
        });
      } else {
        kernel.after(own.nextInt(MAX_THINK_MILLIS), this::go);
      }
    }

    /** Repeats a pipeline until it has results. */
    void insist(IntFunction<List<Exchange>> pipelineOfClient) {
      Runnable again = () -> kernel.after(STEP_MILLIS, () -> insist(pipelineOfClient));
      if (!connect(Port.CLIENT)) {
        again.run();
        return;
      }
      var pipeline = pipelineOfClient.apply(number);
      send(pipeline, () -> {
        if (workload.hasResults(pipeline)) {
          busyClients--;
        } else {
          again.run();
        }
      });
    }

    private boolean connect(Port at) {
      var node = cluster.node(own.nextInt(cluster.nodes().size()));
      port = at;
      connection = node.isUp() ? cluster.clients().connect(node.index()) : null;
      if (connection != null && at == Port.CLUSTER) {
        connection.atClusterPort();
      }
      return connection != null;
    }

    /** Some commands reach the node while it works on the earlier ones. As on a socket, replies keep their order. */
    private void send(List<Exchange> pipeline, Runnable then) {
      var unanswered = new ArrayDeque<>(pipeline);
      var replies = new HashMap<Exchange, SimReply>();
      long afterMillis = 0;
      for (var exchange : pipeline) {
        kernel.after(afterMillis, () -> send(exchange, reply -> {
          replies.put(exchange, reply);
          while (replies.containsKey(unanswered.peek())) {
            workload.onReply(unanswered.peek(), replies.get(unanswered.poll()));
          }
          if (unanswered.isEmpty()) {
            then.run();
          }
        }));
        afterMillis += own.nextInt(3) == 0 ? own.nextInt(8) : 0;
      }
    }

    private void send(Exchange exchange, Consumer<SimReply> reply) {
      if (exchange.isTransaction()) {
        connection.send(exchange.work(), result -> {}, reply);
      } else {
        connection.send(exchange.lines().getFirst(), reply);
      }
    }
  }
}
