package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The machines of one run, and the network between them. It may hold several clusters with one name. */
final class Site {
  static final String CLUSTER = "torc";
  static final int REPLICAS = 3;
  static final long SKEW_MILLIS = SimConfig.SKEW_MILLIS;
  static final Address WILDCARD = address("0.0.0.0");
  static final int TAGS = 4;
  /** Only these slots have keys. */
  static final List<Integer> SLOTS = IntStream.range(0, TAGS).mapToObj(number -> key(number).slot()).toList();
  private static final PolicyTable POLICIES = PolicyTable.EMPTY.with(Bytes.of("prefix:"), Optional.of(Policy.NONE));
  private static final long NOON = 1_700_000_000_000L;
  private static final long TICK_MILLIS = 100;

  final SimKernel kernel;
  final StartMutant mutant;
  final List<Machine> machines = new ArrayList<>();
  /** The machines that reach no other one. */
  final List<Machine> isolated = new ArrayList<>();
  /** How often each kind of event has happened. */
  final TreeMap<String, Integer> counts = new TreeMap<>();
  /** The id of the cluster that has formed first. */
  long cluster;
  /** Whether the operator has given a node another disk or a copy, since the cluster was last well. */
  boolean hasOtherDisks;
  /** Whether the disks are 70 % full. */
  boolean hasFullDisks;
  private Topology latest;
  private final Map<List<Long>, Ring> rings = new LinkedHashMap<>();
  private final Map<List<?>, SlotTable> targets = new LinkedHashMap<>();
  private final Map<List<Address>, RandomStream> links = new HashMap<>();
  private Ring lastRing = Ring.empty();

  Site(long seed, StartMutant mutant) {
    this.kernel = new SimKernel(seed, true);
    this.mutant = mutant;
    kernel.every(TICK_MILLIS,
        () -> machines.forEach(machine -> kernel.after(machine.random.between(0, 20), machine::onTick)));
  }

  /** Only the first founders begin with them. No mutant concerns them. */
  PolicyTable policies() {
    return mutant == StartMutant.NONE ? POLICIES : PolicyTable.EMPTY;
  }

  static Key key(int number) {
    return Key.of(Bytes.of("{" + number % TAGS + "}" + number));
  }

  static boolean hasKeys(int slot) {
    return SLOTS.contains(slot);
  }

  static Address address(String host) {
    return new Address(host, 17_001);
  }

  Machine add(String host, Machine.Settings settings) {
    machines.add(new Machine(this, settings, address(host)));
    return machines.getLast();
  }

  Moment now() {
    return new Moment(kernel.now(), NOON + kernel.now());
  }

  NodeId newId() {
    return new NodeId(kernel.nextStream("id").nextLong());
  }

  Optional<Node> running(Address address) {
    return machines.stream().filter(it -> it.address.equals(address) && it.node != null).map(it -> it.node).findFirst();
  }

  /** Whether a connection gets neither an answer nor a refusal. */
  boolean isSilent(Machine from, Address to) {
    return isolated.contains(from) || isolated.stream().anyMatch(it -> it.address.equals(to));
  }

  Optional<Node> reached(Machine from, Address to) {
    return isSilent(from, to) ? Optional.empty() : running(from.resolve(to));
  }

  void send(Node from, Address to, Consumer<Node> arrival) {
    var link = links.computeIfAbsent(List.of(from.machine.address, to), ends -> kernel.stream("link " + ends, 0));
    kernel.after(link.between(1, 5), () -> reached(from.machine, to).ifPresent(arrival));
  }

  void onTopology(long ofCluster, Topology topology) {
    cluster = cluster == 0 ? ofCluster : cluster;
    if (ofCluster == cluster && (latest == null || topology.epoch() > latest.epoch())) {
      latest = topology;
      trace(topology.toString());
    }
  }

  /** Of the cluster that has formed first. */
  Topology latest() {
    return latest;
  }

  Ring ring(Topology topology) {
    lastRing = rings.computeIfAbsent(List.of(topology.cluster(), topology.epoch()), any -> Ring.of(topology, lastRing));
    return lastRing;
  }

  SlotTable target(Topology topology) {
    return targets.computeIfAbsent(topology.places(),
        any -> topology.target(lastRing.isEmpty() ? PositionTable.EMPTY : lastRing.table()).holders());
  }

  void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  void trace(String line) {
    kernel.trace(() -> line);
  }
}
