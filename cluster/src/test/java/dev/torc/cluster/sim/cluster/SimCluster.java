package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.repair.hint.HintLimits;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.history.BatchOracle;
import dev.torc.cluster.sim.history.CausalOracle;
import dev.torc.cluster.sim.history.ExpiryHistory;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.kernel.Violations;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The parts of one run, connected. */
public final class SimCluster {
  private static final Map<Integer, Ring> RINGS = new TreeMap<>();
  /** In one of so many seeds, nodes have room for few hints only. */
  private static final int FEW_HINTS_EVERY = 4;

  private final SimKernel kernel;
  private final SimConfig config;
  private final Mutant mutant;
  private Ring ring;
  private final Violations violations;
  private final CausalOracle oracle;
  private final BatchOracle batches;
  private final SimNetwork network;
  private final SimLinks links;
  private final Clients clients;
  private final ExpiryHistory expiries = new ExpiryHistory();
  private final SimCosts costs = new SimCosts();
  private final List<SimNode> nodes = new ArrayList<>();
  private final TreeMap<NodeId, Integer> indexes = new TreeMap<>();
  private final Topology founded;
  private final boolean moves;
  private final BitSet slotsWithKeys = new BitSet();
  private final Map<List<?>, SlotTable> targets = new LinkedHashMap<>();
  private final TreeMap<Long, Ring> rings = new TreeMap<>();
  private DefaultLevels defaultLevels = DefaultLevels.of(Level.SLOPPY, Level.SLOPPY);
  private PolicyTable policies = SimConnection.POLICIES;
  private ReplicaCounts counts = ReplicaCounts.UNIFORM;
  private Consumer<StoreStep> watchers = step -> {};
  private boolean compares;

  private boolean gossips;
  private boolean isExact;
  private int requestsPerSecond = 50_000;
  private boolean isWell;
  private boolean delaysOutcomes;
  private boolean delaysShards;
  private Interpreter interpreter = SimPrograms::run;
  private final SimSpools spools = new SimSpools();
  private long asideMillis;
  private final Map<Effect.Event, Integer> events = new EnumMap<>(Effect.Event.class);

  public SimCluster(SimKernel kernel, SimConfig config, Mutant mutant) {
    this(kernel, config, mutant, false);
  }

  /** @param moves whether the owners of slots change during the run */
  public SimCluster(SimKernel kernel, SimConfig config, Mutant mutant, boolean moves) {
    this.kernel = kernel;
    this.config = config;
    this.mutant = mutant;
    this.ring = ringOf(config.nodes(), config.replicas(), config.centers());
    this.moves = moves;
    this.founded = moves && config.centers() > 1 && config.replicas() > 1
        ? byCenter(Topology.first(ring))
        : Topology.first(ring);
    this.violations = new Violations(kernel, mutant.sought());
    this.oracle = new CausalOracle(config.nodes(), kernel, violations);
    this.batches = new BatchOracle(kernel, violations, oracle);
    this.network = new SimNetwork(this, config);
    this.links = new SimLinks(this, config.nodes());
    this.clients = new Clients(this);
    this.isWell = config.isCalm();
    for (int i = 0; i < config.nodes(); i++) {
      nodes.add(new SimNode(this, i, ring.members().get(i).id()));
      indexes.put(nodes.get(i).id(), i);
    }
  }

  /** The second data centre is to have half of the replicas. So slots move from the beginning. */
  private static Topology byCenter(Topology first) {
    int second = first.terms().replicas() / 2;
    var copies = Copies.of(List.of(new Copies.OfCenter("center0", first.terms().replicas() - second, false),
        new Copies.OfCenter("center1", second, false)));
    return new Topology(first.epoch(), first.cluster(), first.members(), new Topology.Terms(copies, 0), first.owners(),
        first.moving(), first.since(), first.council(), first.users());
  }

  private static synchronized Ring ringOf(int nodes, int replicas, int centers) {
    return RINGS.computeIfAbsent(nodes * 100 + replicas * 10 + centers, unknown -> {
      var members = new ArrayList<RingMember>();
      for (int i = 0; i < nodes; i++) {
        members.add(new RingMember(new NodeId(0x1000 + i), i, 1, "", "center" + i % centers));
      }
      return Ring.of(members, replicas);
    });
  }

  public SimKernel kernel() {
    return kernel;
  }

  public SimConfig config() {
    return config;
  }

  public Mutant mutant() {
    return mutant;
  }

  public Ring ring() {
    return ring;
  }

  /** All nodes have the same policies. */
  public PolicyTable policies() {
    return policies;
  }

  Requirements requirements() {
    return new Requirements(defaultLevels, mutant().config().maxTimeoutMillis(), this::policies);
  }

  /** In place of SLOPPY. No node has started yet. */
  public void useDefaultLevels(DefaultLevels levels) {
    defaultLevels = levels;
  }

  /** No node has started yet. */
  public void usePolicies(PolicyTable table) {
    policies = table;
    counts = ReplicaCounts.of(table);
  }

  ReplicaCounts replicaCounts() {
    return counts;
  }

  /** N of the key by its policy; 0 is the ring's. */
  public int replicasOf(Key key) {
    return counts.of(key);
  }

  /** Whether the owners of slots change during the run. */
  public boolean moves() {
    return moves;
  }

  /** Whether the slot has got other owners since the start. */
  public boolean hasMoved(int slot) {
    return ring.since(slot) > founded.since().of(slot);
  }

  /** Only these slots have keys. */
  public void useSlots(Collection<Integer> slots) {
    slots.forEach(slotsWithKeys::set);
  }

  List<SlotRange> rangesWithKeys() {
    return slotsWithKeys.stream().mapToObj(slot -> new SlotRange(slot, slot)).toList();
  }

  boolean hasKeys(int slot) {
    return slotsWithKeys.get(slot);
  }

  /** The wanted owners, which are computed once for the same members and copies. */
  SlotTable target(Topology topology) {
    return targets.computeIfAbsent(List.of(topology.places(), topology.terms().copies()),
        unknown -> topology.target(ring.table()).holders());
  }

  /** The ring of a topology, which all nodes share. */
  Ring ringOf(Topology topology) {
    return rings.computeIfAbsent(topology.epoch(), unknown -> Ring.of(topology, ring));
  }

  Topology founded() {
    return founded;
  }

  /** Whether all nodes are members, and all slots have their wanted owners. */
  public boolean isSettled() {
    if (!moves) {
      return true;
    }
    if (kernel.now() < config.activeMillis() + SimTopology.CHANGE_MILLIS) {
      return false;
    }
    var latest = ring.topology().orElse(founded);
    return latest.members().size() == nodes.size() && latest.slotsMoving() == 0
        && latest.members().stream().allMatch(member -> member.isIn() && !member.isChanging())
        && nodes.stream().allMatch(node -> node.isUp() && node.ring().epoch() == latest.slotEpoch());
  }

  /** What a node finds that has lost its disk and asks the others. */
  Topology anyTopology(SimNode asking) {
    var others = nodes.stream().filter(node -> node.isUp() && node != asking).map(node -> node.topology().latest())
        .filter(it -> it.hasMember(asking.id())).toList();
    return others.isEmpty() ? ring.topology().orElse(founded) : others.getFirst();
  }

  /** A machine gets another id, which no node had before. */
  NodeId newId(int index) {
    var id = new NodeId(0x2000 + indexes.size());
    indexes.put(id, index);
    return id;
  }

  /** The nodes that may hold an acknowledged write of the slot. Some of them may follow an earlier topology. */
  List<NodeId> holders(int slot) {
    return moves() ? nodes.stream().map(SimNode::id).toList() : ring.preferenceList(slot).nodes();
  }

  /** A node follows a topology, which may be the latest one. */
  void onTopology(Topology topology) {
    if (ring.topology().isEmpty() || topology.epoch() > ring.topology().get().epoch()) {
      ring = ringOf(topology);
      kernel.trace(() -> "topology " + topology);
    }
  }

  /** How many replicas of the key the level requires if this node coordinates. */
  int required(int node, Key key, Level level) {
    var here = ring.dataCenter(nodes.get(node).id());
    return level.required((int) ring.preferenceList(key.slot()).owned().nodes().stream()
        .filter(replica -> !level.isLocal() || ring.dataCenter(replica).equals(here)).count());
  }

  /** As {@link #required}, among the next owners. A data centre may have fewer of them than it has owners. */
  int requiredOfNext(int node, Key key, Level level) {
    var here = ring.dataCenter(nodes.get(node).id());
    var replicas = ring.preferenceList(key.slot());
    return !replicas.isMoving() || !level.isLocal()
        ? required(node, key, level)
        : level.required((int) replicas.nodes().stream()
            .filter(replica -> replicas.isNext(replica) && ring.dataCenter(replica).equals(here)).count());
  }

  /** How many replicas of the key the level requires by the topology of some node. */
  int fewestRequired(Key key, Level level) {
    return nodes.stream().filter(SimNode::isUp).map(node -> node.ring().preferenceList(key.slot()))
        .flatMapToInt(list -> IntStream.of(list.owners(), list.isMoving() ? Long.bitCount(list.next()) : list.owners()))
        .map(level::required).min().orElse(0);
  }

  /** Whether a node counts itself as a replica of the key, and could not learn that its slot has moved away. */
  public boolean hasUnawareFormerOwner(Key key) {
    return moves && nodes.stream().anyMatch(node -> isUnawareFormerOwner(node, key));
  }

  /**
   * The epoch of the move was sent to this node, and was lost or has not been read yet. Only the replicas by the
   * cluster's N get that message. A further replica learns of the move from requests, unless a fault takes them.
   */
  boolean isUnawareFormerOwner(SimNode node, Key key) {
    int count = replicasOf(key);
    return node.ring().preferenceList(key.slot(), count).isOwner(node.id())
        && !ring.preferenceList(key.slot(), count).contains(node.id())
        && (node.topology().lastSent().since().of(key.slot()) > node.ring().since(key.slot())
            || (!node.ring().preferenceList(key.slot()).isOwner(node.id()) && !config.isCalm()));
  }

  /** The watcher gets each step that a node sends to a store. */
  public void watch(Consumer<StoreStep> watcher) {
    watchers = watchers.andThen(watcher);
  }

  void onSent(StoreStep step) {
    oracle.onSent(step);
    batches.onSent(step);
    watchers.accept(step);
  }

  public Violations violations() {
    return violations;
  }

  public CausalOracle oracle() {
    return oracle;
  }

  public BatchOracle batches() {
    return batches;
  }

  public ExpiryHistory expiries() {
    return expiries;
  }

  public SimNetwork network() {
    return network;
  }

  public SimLinks links() {
    return links;
  }

  public Clients clients() {
    return clients;
  }

  public List<SimNode> nodes() {
    return nodes;
  }

  public SimNode node(int index) {
    return nodes.get(index);
  }

  public int indexOf(NodeId node) {
    return indexes.get(node);
  }

  /**
   * Whether replicas compare their trees. Otherwise only reads, writes and hints repair records until the quiet end.
   */
  public boolean compares() {
    return compares;
  }

  public HintLimits hintLimits() {
    return hasFewHints() ? SimConfig.FEW_HINTS : SimConfig.MANY_HINTS;
  }

  /** Whether nodes soon hand hints over, and refuse further ones. */
  public boolean hasFewHints() {
    return hasFewHints(kernel);
  }

  public static boolean hasFewHints(SimKernel kernel) {
    return kernel.stream("hints", 0).nextInt(FEW_HINTS_EVERY) == 0;
  }

  /** Until the faults end, half of the outcomes of batches reach a ledger late. So more requests meet locks. */
  public void delayOutcomes() {
    delaysOutcomes = true;
  }

  /** From now on, the ledgers and executors do not always get the answers of their stores at once. */
  public void delayShards() {
    delaysShards = true;
  }

  /** From now on, strings of a few bytes get segments if they are changed in place. */
  public void useSegments() {
    interpreter = SimPrograms::runWithSegments;
  }

  public void useInterpreter(Interpreter other) {
    interpreter = other;
  }

  /** Each round aside reads at once, and ends after this time. If its lane has less, it ends then without a result. */
  public void delayRoundsAside(long millis) {
    asideMillis = millis;
  }

  long asideMillis() {
    return asideMillis;
  }

  Interpreter interpreter() {
    return spools.addTo(interpreter);
  }

  public SimSpools spools() {
    return spools;
  }

  boolean isShardBusy(RandomStream random) {
    return delaysShards && random.happens(0.7);
  }

  boolean isKeyCold(RandomStream random) {
    return delaysShards && random.happens(0.05);
  }

  boolean isOutcomeLate(RandomStream random) {
    return delaysOutcomes && kernel.now() < config.activeMillis() && random.happens(0.5);
  }

  /** Nodes that start from now on judge their fitness, and use a confirmed time. */
  public void gossip() {
    gossips = true;
  }

  public boolean gossips() {
    return gossips;
  }

  public CoordinatorConfig coordinatorConfig() {
    var chosen = mutant.config();
    if (!chosen.equals(SimConfig.COORDINATOR)) {
      return chosen;
    }
    return gossips ? SimConfig.PROLONGING : moves && config.isCalm() ? SimConfig.OUTLASTING : chosen;
  }

  /** From now on only the network and the syncs take time, and threads take none. */
  public void useExactTime(long syncMillis) {
    isExact = true;
    nodes.forEach(node -> node.disk().syncIn(syncMillis));
  }

  boolean isExact() { return isExact; }

  /** So many ordered requests in a second use up the cores of a node, as its {@link SimPlacement} sees it. */
  public void saturateAt(int requests) {
    requestsPerSecond = requests;
  }

  int requestsPerSecond() {
    return requestsPerSecond;
  }

  public SimCosts costs() {
    return costs;
  }

  /** Starts anti-entropy at all nodes. */
  public void compare() {
    compares = true;
    nodes.stream().filter(SimNode::isUp).forEach(node -> node.disk().store().trees().setComplete(true));
  }

  /** Whether there are no faults, and have been none for some time. */
  public boolean isWell() { return isWell; }

  /** Whether the whole run has no faults, and no node leaves or joins. */
  public boolean isHealthy() {
    return config.isCalm() && !moves;
  }

  public void becomeWell() {
    isWell = true;
  }

  void count(Effect.Event event) {
    events.merge(event, 1, Integer::sum);
  }

  public Map<Effect.Event, Integer> counts() {
    return events;
  }
}
