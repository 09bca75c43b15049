package dev.torc.cluster.sim.restore;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.restore.Coverage;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.fault.Fault;
import dev.torc.cluster.sim.fault.FaultPlan;
import dev.torc.cluster.sim.fault.Nemesis;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed: clients, faults and uploads, and then restores. Each run has kills, a power cut of all nodes, a partition
 * and skewed clocks. By its seed, it also has a lost disk, nodes that leave and join, or nodes that drop their rows.
 */
final class RestoreSimulation {
  private static final long ACTIVE_MILLIS = 22_000;
  /** Within this time after the faults, each node has closed their end. */
  private static final long END_MILLIS = 18_000;
  private static final long MAX_REAPING_MILLIS = 30_000;
  private static final int CUSTOMERS = 4;
  private static final int MOMENTS = 24;
  /** That of the engine. */
  private static final long LEASE_MILLIS = 1_000;
  /** Two clocks and a lease are then within {@code clock.max-skew}. */
  private static final List<Long> CLOCK_ERRORS = List.of(0L, 300L, 2_000L, 2_000L);

  /** What a run has shown. Runs without these would pass the oracle. */
  enum Event {
    LOST_DISK,
    MOVED_KEYS,
    NEW_NODE,
    REAPED_SET,
    RESTORE_FROM_A_COPY,
    RESTORE_BESIDE_A_HOLE,
    REFUSAL,
    RESTORE_AFTER_A_GAP
  }

  record Result(long seed, Map<Promise, String> broken, Map<Invariant, String> violations, Set<Event> events,
      long acknowledged, int restores, List<String> trace) {}

  /** A node with the rules that a {@link RestoreMutant} leaves it. */
  private final class Node extends Mutant {
    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return List.of(mutant.received(message));
    }

    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return mutant.toLedger(step);
    }

    @Override
    public Change logged(SimNode node, Change change) {
      return mutant.logged(node, change);
    }

    @Override
    public long closeTime(Ledger<?> ledger, long millis) {
      return mutant.closeTime(ledger, millis);
    }

    @Override
    public long leaseMillis() {
      return LEASE_MILLIS;
    }
  }

  private final RestoreMutant mutant;
  private final SimKernel kernel;
  private final RandomStream random;
  private final SimCluster cluster;
  private final Archive archive;
  private final History history = new History();
  private final Business business;
  private final long errorMillis;
  private final long startMillis;
  private final Map<Promise, String> broken = new EnumMap<>(Promise.class);
  private final Set<Event> events = EnumSet.noneOf(Event.class);
  /** When all nodes have dropped their rows. */
  private long droppedMillis = Long.MAX_VALUE;
  private int restores;

  private RestoreSimulation(long seed, RestoreMutant mutant, boolean tracing) {
    this.mutant = mutant;
    this.kernel = new SimKernel(seed, tracing);
    this.random = kernel.stream("restore", 0);
    var config = SimConfig.mild(seed, seed % 2 == 0 ? 3 : 5, SimConfig.Sync.ALWAYS).lasting(ACTIVE_MILLIS);
    this.cluster = new SimCluster(kernel, losesDisk() ? config.losingDisks() : config, new Node(), seed % 4 == 1);
    this.archive = new Archive(cluster, mutant);
    this.business = new Business(history, kernel.stream("business", 0), archive::nowMillis);
    this.errorMillis = random.oneOf(CLOCK_ERRORS);
    this.startMillis = archive.nowMillis();
  }

  static Result run(long seed, RestoreMutant mutant, boolean tracing) {
    return new RestoreSimulation(seed, mutant, tracing).run();
  }

  private boolean losesDisk() {
    return kernel.seed() % 3 == 0;
  }

  private Result run() {
    start();
    var nemesis = Nemesis.perform(plan(), cluster);
    IntStream.range(0, CUSTOMERS).forEach(_ -> new Customer(cluster, history, archive::nowMillis).go(business));
    Business.TAGS.forEach(this::createAndDelete);
    troubleUploads();
    kernel.after(random.between(ACTIVE_MILLIS / 4, ACTIVE_MILLIS / 2), this::backUp);
    kernel.runUntil(ACTIVE_MILLIS);
    createAfterReaping();
    kernel.runUntil(kernel.now() + END_MILLIS);
    note(Event.LOST_DISK, nemesis.performed().stream()
        .anyMatch(it -> it instanceof Fault.Stop stop && stop.disk() != Fault.NextDisk.SAME));
    note(Event.MOVED_KEYS, cluster.oracle().slots().stream().anyMatch(cluster::hasMoved));
    archive.backups().forEach(this::judge);
    return new Result(kernel.seed(), broken, cluster.violations().found(), events, history.acknowledged(), restores,
        kernel.trace());
  }

  private void start() {
    cluster.useDefaultLevels(DefaultLevels.AUTO);
    cluster.usePolicies(PolicyTable.EMPTY);
    cluster.useInterpreter(SimPrograms.scaledDown(true, false));
    cluster.delayRoundsAside(random.nextInt(2) * 150L);
    cluster.oracle().leaveOut(Business.TAGS.stream().map(RestoreSimulation::key).toList());
    cluster.oracle().rest();
    cluster.useSlots(cluster.oracle().slots());
    cluster.compare();
    if (random.nextBoolean()) {
      cluster.delayOutcomes();
      cluster.delayShards();
    }
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    var founders = cluster.nodes().stream().map(SimNode::id).toList();
    kernel.every(1_000, () -> note(Event.NEW_NODE,
        cluster.nodes().stream().anyMatch(it -> it.isUp() && !founders.contains(it.id()))));
  }

  /** The drawn faults, with the clocks of this run, and with one lost disk at most. */
  private List<FaultPlan.Entry> plan() {
    var drawn = FaultPlan.of(cluster);
    drawn.addEachKindOnce();
    var plan = new ArrayList<FaultPlan.Entry>();
    for (var entry : drawn.entries()) {
      var faults = switch (entry.fault()) {
        case Fault.SetClock it -> Stream.of(new Fault.SetClock(it.node(), random.between(-1, 1) * errorMillis));
        case Fault.Stop it -> Stream.of(new Fault.Stop(it.node(), it.powerFails(), Fault.NextDisk.SAME, it.millis()));
        case Fault.ToggleMember it -> Stream.of(new Fault.ToggleMember(it.by(), it.member(), 3, List.of()));
        case Fault.Rot _ -> Stream.<Fault>empty();
        default -> Stream.of(entry.fault());
      };
      faults.forEach(fault -> plan.add(new FaultPlan.Entry(entry.atMillis(), fault)));
    }
    if (losesDisk()) {
      plan.add(new FaultPlan.Entry(random.between(2_000, ACTIVE_MILLIS / 2),
          new Fault.Stop(anyNode(), true, Fault.NextDisk.EMPTY, random.between(10, 2_000))));
    }
    return plan;
  }

  /** Half of the sets are created again during the faults. */
  private void createAndDelete(String tag) {
    Stream.of(100, 300, 500).forEach(millis -> sendAt(millis, () -> business.addMember(tag)));
    sendAt(random.between(800, 2_000), () -> business.deleteSet(tag));
    if (random.nextBoolean()) {
      sendAt(random.between(2_000, ACTIVE_MILLIS), () -> business.addMember(tag));
    }
  }

  /** Only small clusters wait for the reaper, because that takes most of a run's time. */
  private void createAfterReaping() {
    BooleanSupplier isAnyReaped = () -> Business.TAGS.stream()
        .anyMatch(tag -> isHeld(tag + "lives") && !isHeld(tag + "life"));
    kernel.await(cluster.nodes().size() == 3 ? MAX_REAPING_MILLIS : 0, 1_000, isAnyReaped);
    note(Event.REAPED_SET, isAnyReaped.getAsBoolean());
    Business.TAGS.forEach(tag -> sendAt(0, () -> business.addMember(tag)));
  }

  private boolean isHeld(String name) {
    return cluster.nodes().stream().anyMatch(node -> node.disk().store().records().containsKey(key(name)));
  }

  private void sendAt(long millis, Supplier<Business.Action> action) {
    var customer = new Customer(cluster, history, archive::nowMillis);
    kernel.after(millis, () -> {
      if (customer.connect()) {
        customer.send(List.of(action.get()), () -> {});
      }
    });
  }

  /** Some nodes or all cannot reach the target for a while. They may then drop their rows. */
  private void troubleUploads() {
    boolean isOfAll = kernel.seed() % 5 == 2;
    var nodes = isOfAll ? IntStream.range(0, cluster.nodes().size()).boxed().toList() : List.of(anyNode());
    boolean drops = isOfAll || random.nextInt(3) == 0;
    long fromMillis = random.between(0, ACTIVE_MILLIS / 4);
    kernel.after(fromMillis, () -> nodes.forEach(node -> archive.setReachable(node, false)));
    kernel.after(fromMillis + random.between(2_000, ACTIVE_MILLIS / 4), () -> {
      for (int node : nodes) {
        archive.setReachable(node, true);
        if (drops) {
          cluster.node(node).disk().changes().drop();
        }
      }
      if (isOfAll) {
        droppedMillis = archive.nowMillis();
        kernel.after(SimConfig.SKEW_MILLIS + 2 * errorMillis + 2_500, this::backUp);
      }
    });
  }

  /** A backup needs nodes that have all their data. */
  private void backUp() {
    if (cluster.nodes().stream().allMatch(it -> it.isAwake() && !it.disk().store().isCatchingUp())) {
      archive.backUp();
    } else {
      kernel.after(200, this::backUp);
    }
  }

  private void judge(Archive.Backup backup) {
    var reach = archive.reachOf(backup);
    long firstMillis = backup.base().copiedMillis() + SimConfig.SKEW_MILLIS;
    long lastMillis = startMillis + ACTIVE_MILLIS + errorMillis + 2 * LEASE_MILLIS;
    boolean refuses = firstMillis <= lastMillis && reach.filter(it -> it.contains(lastMillis)).isEmpty();
    note(Event.REFUSAL, refuses);
    if (refuses && archive.nodesWithHoles() < 2) {
      broken.putIfAbsent(Promise.REFUSES_ONLY_GAPS, backup.base() + " reaches only " + reach);
    }
    if (backup.base().beganMillis() < droppedMillis && reach.filter(it -> it.toMillis() >= droppedMillis).isPresent()) {
      broken.putIfAbsent(Promise.REFUSES_ONLY_GAPS, backup.base() + " reaches " + reach + " across a gap");
    }
    reach.ifPresent(range -> moments(range).forEach(atMillis -> judge(backup, atMillis)));
  }

  /** A cut can only be wrong between two changes. So most moments are the times of changes. */
  private List<Long> moments(Coverage.Range reach) {
    var times = archive.times().stream().filter(reach::contains).toList();
    return Stream.concat(Stream.of(reach.fromMillis(), reach.toMillis()),
        Stream.generate(() -> random.oneOf(times)).limit(Math.min(times.size(), MOMENTS))).distinct().toList();
  }

  private void judge(Archive.Backup backup, long atMillis) {
    BiConsumer<Promise, String> report = (promise, what) -> broken.putIfAbsent(promise,
        "at " + (atMillis - startMillis) + " ms from the backup " + backup.base().name() + ": " + what);
    var keys = archive.restore(backup, atMillis);
    history.judge(keys, atMillis, errorMillis, report);
    Business.judge(keys, report);
    var restored = ordered(keys);
    var complete = ordered(archive.ofAllChanges(atMillis));
    Stream.concat(restored.keySet().stream(), complete.keySet().stream())
        .filter(key -> !keys.get(key).equals(complete.getOrDefault(key, List.of()))).findFirst()
        .ifPresent(key -> report.accept(Promise.LACKS_NO_BATCH, key + keys.get(key) + ", not " + complete.get(key)));
    restores++;
    note(Event.RESTORE_FROM_A_COPY, !backup.copies().isEmpty());
    note(Event.RESTORE_AFTER_A_GAP, atMillis > droppedMillis);
    note(Event.RESTORE_BESIDE_A_HOLE, backup.copies().isEmpty() && atMillis > startMillis + ACTIVE_MILLIS
        && archive.nodesWithHoles() > 0);
  }

  /** A plain write without a quorum may be lost. */
  private static Map<String, List<String>> ordered(RestoredKeys keys) {
    var ordered = new TreeMap<>(keys.byName());
    ordered.keySet().removeIf(key -> key.contains(Business.PLAIN));
    return ordered;
  }

  private void note(Event event, boolean hasHappened) {
    if (hasHappened) {
      events.add(event);
    }
  }

  private int anyNode() {
    return random.nextInt(cluster.nodes().size());
  }

  private static Key key(String name) {
    return Key.of(Bytes.of(name));
  }
}
