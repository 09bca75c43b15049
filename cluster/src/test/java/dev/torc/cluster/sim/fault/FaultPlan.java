package dev.torc.cluster.sim.fault;

import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserChange;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The faults of one run with their times. They follow from the seed and the settings, and from no state of a node. */
public final class FaultPlan {
  /** Longer than any request waits, and longer than any message is late. */
  private static final long LONG_PAUSE_MILLIS = 7_000;
  /** The part of the operator's actions that need force. */
  private static final double FORCED = 0.3;
  /** One node alone cannot lose its disk without losing acknowledged writes. */
  private static final int MIN_MEMBERS = 2;

  public record Entry(long atMillis, Fault fault) {}

  private final SimConfig config;
  private final RandomStream random;
  private final LinkFaults links;
  private final List<Entry> entries = new ArrayList<>();
  /** The nodes that may lose their disks. They are fewer than acknowledge a write at a quorum. */
  private final Set<Integer> victims = new TreeSet<>();

  private FaultPlan(SimConfig config, RandomStream random) {
    this.config = config;
    this.random = random;
    this.links = new LinkFaults(config, random, this::add);
  }

  /** The faults that the settings of the cluster allow. */
  public static FaultPlan of(SimCluster cluster) {
    var plan = new FaultPlan(cluster.config(), cluster.kernel().stream("faults", 0));
    cluster.nodes().forEach(node -> plan.add(0, new Fault.SetClock(node.index(), plan.random.between(-1_000, 1_000))));
    plan.repeat(80, 700, plan::strike);
    if (!plan.config.isCalm() && !cluster.gossips() && plan.random.nextInt(3) == 0) {
      plan.misreport();
    }
    if (!plan.config.isCalm() && cluster.network().hasDistances()) {
      plan.repeat(200, 6_000, plan.links::strikeAtDistance);
    }
    if (cluster.moves()) {
      plan.repeat(500, 3_000, plan::toggleMember);
    }
    return plan;
  }

  /** In the order of their times. */
  public List<Entry> entries() {
    return entries.stream().sorted(Comparator.comparingLong(Entry::atMillis)).toList();
  }

  /** The operator makes users. Such an epoch moves no slot, so no request and no repair may notice it. */
  public void addUsers() {
    repeat(200, 1_000, at -> add(at, new Fault.Change(anyNode(),
        new OperatorChange.ChangeUsers(new UserChange.Set(Bytes.of("user" + at), List.of(), false)))));
  }

  /** Once, all disks are nearly full. Only ordered commands notice it. */
  public void addNearlyFullDisks() {
    drawIf(!config.isCalm(),
        () -> add(random.nextLong(config.activeMillis() / 2), new Fault.NearlyFullDisks(random.between(500, 1_500))));
  }

  /** The operator changes the cluster's N. */
  public void addChangeOfReplicas() {
    add(random.nextLong(config.activeMillis() / 2),
        new Fault.Change(anyNode(), new OperatorChange.Replicate("", 1 + random.nextInt(config.nodes()), false)));
  }

  /** At each time, one node cannot send to another, or to any. So replicas miss its writes, and still answer others. */
  public void addOneWayCuts() {
    links.cutOneWayThroughout();
  }

  /** Whatever the settings allow: a kill, a power cut of all nodes at once, a partition, and a node with slow links. */
  public void addEachKindOnce() {
    long active = config.activeMillis();
    stop(random.nextLong(1, active), anyNode(), false);
    long cutAt = random.nextLong(active / 4, active);
    IntStream.range(0, config.nodes())
        .forEach(node -> add(cutAt, new Fault.Stop(node, true, Fault.NextDisk.SAME, random.between(10, 400))));
    if (config.nodes() > 1) {
      links.partition(random.nextLong(1, active));
      add(random.nextLong(1, active / 2), new Fault.Detour(anyNode(), random.between(20, 300), active / 4));
    }
  }

  /** No fault begins after the active time. */
  private void add(long at, Fault fault) {
    if (at < config.activeMillis()) {
      entries.add(new Entry(at, fault));
    }
  }

  private void repeat(long minMillis, long maxMillis, LongConsumer draw) {
    long at = random.between(minMillis, maxMillis);
    for (; at < config.activeMillis(); at += random.between(minMillis, maxMillis)) {
      draw.accept(at);
    }
  }

  private void strike(long at) {
    int node = anyNode();
    switch (random.nextInt(8)) {
      case 0 -> drawIf(config.crashes(), () -> stop(at, node, false));
      case 1 -> drawIf(config.powerCuts(), () -> stop(at, node, true));
      case 2 -> {
        drawIf(config.diskErrors(), () -> add(at, new Fault.DiskErrors(node, random.between(50, 1_500))));
        drawIf(mayLoseDisk(node) && random.nextBoolean(), () -> add(at, new Fault.Rot(node)));
      }
      case 3 -> drawIf(config.pauses(),
          () -> add(at, new Fault.Pause(node, random.happens(0.1) ? LONG_PAUSE_MILLIS : random.between(50, 3_000))));
      case 4 -> drawIf(config.cuts(), () -> links.cut(at));
      case 5 -> drawIf(config.partitions(), () -> links.partition(at));
      case 6 -> drawIf(config.clogs(), () -> links.swizzle(at));
      default -> drawIf(config.clockJumps(), () -> setClock(at, node));
    }
  }

  private static void drawIf(boolean isAllowed, Runnable draw) {
    if (isAllowed) {
      draw.run();
    }
  }

  private void stop(long at, int node, boolean powerFails) {
    if (at >= config.activeMillis() || isDown(node, at)) {
      return;
    }
    var disk = powerFails && mayLoseDisk(node) && random.happens(0.8)
        ? random.oneOf(List.of(Fault.NextDisk.EMPTY, Fault.NextDisk.OLDER_COPY))
        : Fault.NextDisk.SAME;
    long millis = random.happens(0.3) ? random.between(1_000, 6_000) : random.between(10, 400);
    add(at, new Fault.Stop(node, powerFails, disk, millis));
    // A process that dies soon after its start receives messages for its previous life.
    if (random.happens(0.5)) {
      stop(at + millis + random.between(30, 500), node, powerFails);
    }
  }

  private boolean isDown(int node, long at) {
    return entries.stream().anyMatch(entry -> entry.fault instanceof Fault.Stop stop && stop.node() == node
        && entry.atMillis <= at && at <= entry.atMillis + stop.millis());
  }

  /** A write is lost if each node that acknowledged it loses its disk. So only some nodes may lose theirs. */
  private boolean mayLoseDisk(int node) {
    if (config.diskLoss() && victims.size() < Level.QUORUM.required(config.replicas()) - 1) {
      victims.add(node);
    }
    return victims.contains(node);
  }

  private void setClock(long at, int node) {
    long max = random.happens(0.2) && config.farJumps() ? SimConfig.WORST_OFFSET_MILLIS : SimConfig.SKEW_MILLIS / 2;
    add(at, new Fault.SetClock(node, random.between(-max, max)));
  }

  /** Each node gets its own wrong reports, until the faults end. */
  private void misreport() {
    var troubles = List.of(Fitness.Trouble.values());
    for (long at = 0; at < config.activeMillis(); at += random.between(100, 1_500)) {
      report(at,
          () -> Fitness.FIT.with(random.oneOf(troubles), random.nextInt(3) == 0).withRemoteness(random.nextInt(2)));
    }
    report(config.activeMillis(), () -> Fitness.FIT);
  }

  private void report(long at, Supplier<Fitness> reports) {
    for (int node = 0; node < config.nodes(); node++) {
      entries.add(new Entry(at, new Fault.Reports(node, Stream.generate(reports).limit(config.nodes()).toList())));
    }
  }

  /** Sometimes fewer nodes stay than a key is to have replicas. An operator can force that. */
  private void toggleMember(long at) {
    var expendable = IntStream.range(0, random.happens(FORCED) ? config.nodes() : 0)
        .filter(node -> isDown(node, at) && mayLoseDisk(node)).boxed().toList();
    int minMembers = random.happens(FORCED) ? MIN_MEMBERS : config.replicas();
    add(at, new Fault.ToggleMember(anyNode(), anyNode(), minMembers, expendable));
  }

  private int anyNode() {
    return random.nextInt(config.nodes());
  }
}
