package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Which nodes hold which slot. The ring is immutable and a pure function of its members and N. So nodes with the same
 * members agree on every preference list without messages (Dynamo, sections 4.2, 4.3 and 6.2).
 *
 * <p>
 * A slot belongs to the first token at or after it, clockwise. Its preference list has the N distinct nodes that follow
 * from there. A node in a new zone goes first, until each zone has one. All lists are computed when the ring is built,
 * so a request costs one array access. When a member comes, goes or changes, build a new ring with the old one's
 * {@link #table()}.
 */
public final class Ring {
  /** So many fallbacks of a slot are among its {@link #keepers}. */
  private static final int NEAR_FALLBACKS = 2;
  private static final Ring EMPTY = of(List.of(), 1);

  private final List<RingMember> members;
  private final int replicas;
  private final int mostReplicas;
  private final long digest;
  private final PositionTable table;
  private final Walk walk;
  /** How many replicas a key has. A data centre may have fewer nodes than it is to have replicas. */
  private final int held;
  private final TreeMap<NodeId, String> dataCenters = new TreeMap<>();
  private final boolean hasDataCenters;
  private final Optional<Topology> topology;
  private final long epoch;
  private final PreferenceList[] lists = new PreferenceList[Slot.COUNT];
  private final List<PreferenceList> distinctLists;
  private final List<SlotRange> ranges;
  private final TreeMap<NodeId, Integer> slotsAsFirst = new TreeMap<>();
  private final TreeMap<NodeId, List<SlotRange>> rangesOfFirst = new TreeMap<>();

  /** @param topology empty if the ring itself decides who owns a slot */
  private Ring(List<RingMember> members, Copies copies, PositionTable table, Optional<Topology> topology, Walk walk) {
    this.members = members;
    this.replicas = copies.total();
    this.held = walk.replicas(copies);
    members.forEach(member -> dataCenters.put(member.id(), member.dataCenter()));
    this.hasDataCenters = dataCenters.values().stream().distinct().count() > 1;
    this.digest = topology.map(it -> it.slotEpoch() == Topology.FIRST_EPOCH
        ? it.cluster()
        : SplitMix64.mix(it.cluster() ^ it.slotEpoch())).orElseGet(() -> digest(members, replicas));
    this.table = table;
    this.walk = walk;
    this.topology = topology;
    this.epoch = topology.map(Topology::slotEpoch).orElse(Topology.FIRST_EPOCH);
    var shared = new LinkedHashMap<PreferenceList, PreferenceList>();
    var runs = new ArrayList<SlotRange>();
    for (int slot = 0, end; slot < Slot.COUNT; slot = end) {
      end = endOfRun(slot);
      var list = topology.isPresent() ? owners(slot, 0) : new PreferenceList(walk.from(walk.start(slot), held));
      Arrays.fill(lists, slot, end, shared.computeIfAbsent(list, same -> same));
      if (list.size() > 0) {
        slotsAsFirst.merge(list.firstReplica(), end - slot, Integer::sum);
        runs.add(new SlotRange(slot, end - 1));
      }
    }
    this.ranges = joined(runs, this::preferenceList);
    this.distinctLists = List.copyOf(shared.keySet());
    this.mostReplicas = distinctLists.stream().mapToInt(PreferenceList::owners).reduce(replicas, Math::max);
    for (var range : firstReplicaRanges()) {
      rangesOfFirst.computeIfAbsent(firstReplica(range.from()), firstReplica -> new ArrayList<>()).add(range);
    }
    rangesOfFirst.replaceAll((firstReplica, own) -> List.copyOf(own));
  }

  /** The first slot behind this one that may have other nodes, for any N. Use it if single slots would be too many. */
  public int endOfRun(int slot) {
    return topology.isPresent() ? topology.get().endOfRun(slot) : endOfWalk(slot);
  }

  private int endOfWalk(int slot) {
    int end = slot + 1;
    while (end < Slot.COUNT && walk.start(end) == walk.start(slot)) {
      end++;
    }
    return end;
  }

  /**
   * The owners and next owners of the slot.
   *
   * @param count N of the key; 0 is the slot's
   */
  private PreferenceList owners(int slot, int count) {
    var own = topology.orElseThrow().owners().of(slot).first(count);
    var next = topology.orElseThrow().moving().of(slot).first(count);
    return next.isEmpty() ? new PreferenceList(own) : PreferenceList.moving(own, next);
  }

  /** A ring without members. Every preference list is empty. */
  public static Ring empty() {
    return EMPTY;
  }

  /** @param replicas N, at least 1; if there are fewer nodes, each holds every slot */
  public static Ring of(List<RingMember> members, int replicas) {
    return of(members, replicas, PositionTable.EMPTY);
  }

  /** As {@link #of(List, int)}, with the table of an earlier ring, which saves time. */
  public static Ring of(List<RingMember> members, int replicas, PositionTable table) {
    return of(members, Copies.spread(replicas), table);
  }

  /** @param copies how many replicas each data centre is to have */
  public static Ring of(List<RingMember> members, Copies copies, PositionTable table) {
    var ids = new TreeSet<NodeId>();
    for (RingMember member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("two members have the id " + member.id());
      }
    }
    List<RingMember> sorted = members.stream().sorted(Comparator.comparing(RingMember::id)).toList();
    var tokens = table.covering(members);
    return new Ring(sorted, copies, tokens, Optional.empty(), new Walk(sorted, tokens, copies));
  }

  /**
   * The ring of all members, in which each slot belongs to the nodes that the topology names.
   *
   * @param last an earlier ring, whose tokens are used again if the members are the same
   */
  public static Ring of(Topology topology, Ring last) {
    var members = topology.members().stream().map(TopologyMember::place).toList();
    var table = last.table.covering(members);
    var copies = Copies.spread(topology.terms().copies().total());
    var walk = last.walk.isOf(members, copies.total()) ? last.walk : new Walk(members, table, copies);
    return new Ring(members, copies, table, Optional.of(topology), walk);
  }

  /** The members, ordered by id. */
  public List<RingMember> members() {
    return members;
  }

  /** Whether the node has left or was declared dead, so that it never answers again. */
  public boolean isGone(NodeId node) {
    return topology.isPresent() && topology.get().member(node).map(TopologyMember::isDead).orElse(true);
  }

  /** The data centre of a member; empty for an unknown node. */
  public String dataCenter(NodeId node) {
    return dataCenters.getOrDefault(node, "");
  }

  /** Whether the members are in several data centres. */
  public boolean hasDataCenters() {
    return hasDataCenters;
  }

  /** N as configured. A preference list is shorter if there are fewer nodes. */
  public int replicas() {
    return replicas;
  }

  /** N, or the earlier N while a slot still has that many owners. */
  public int mostReplicas() {
    return mostReplicas;
  }

  public PositionTable table() {
    return table;
  }

  /** The lists of all slots, each once. */
  public List<PreferenceList> preferenceLists() {
    return distinctLists;
  }

  public PreferenceList preferenceList(int slot) {
    return lists[slot];
  }

  /** @param replicas N of the key; 0 is the ring's */
  public PreferenceList preferenceList(int slot, int replicas) {
    if (replicas == 0 || isEmpty() || isUsual(slot, replicas)) {
      return lists[slot];
    }
    if (topology.isPresent()) {
      return owners(slot, replicas);
    }
    return replicas < lists[slot].size()
        ? new PreferenceList(lists[slot].nodes().subList(0, replicas))
        : new PreferenceList(walk.from(walk.start(slot), replicas));
  }

  private boolean isUsual(int slot, int count) {
    return topology.isEmpty() ? count == replicas : topology.get().hasReplicas(slot, count);
  }

  /** Whether the node owns the slot for any of these N. */
  public boolean isOwner(NodeId node, int slot, List<Integer> counts) {
    for (int count : counts) {
      if (preferenceList(slot, count).isOwner(node)) {
        return true;
      }
    }
    return false;
  }

  /** The nodes of each slot for a topology that begins with this ring, or aims at it. */
  public SlotTable holders() {
    var latest = new Holders[1];
    return SlotTable.of(slot -> {
      if (slot == 0 || walk.start(slot) != walk.start(slot - 1)) {
        latest[0] = new Holders(walk.from(walk.start(slot), Holders.MOST), held);
      }
      return latest[0];
    });
  }

  /** The first node of the preference list. The ring must not be empty. */
  public NodeId firstReplica(int slot) {
    return lists[slot].firstReplica();
  }

  /**
   * The nodes after the preference list, clockwise. They replace replicas that are down, the nearest first. Nodes that
   * leave the cluster are not among them. Each call computes the list again.
   */
  public List<NodeId> fallbacks(int slot) {
    return fallbacks(slot, 0);
  }

  /** @param replicas N of the key; 0 is the ring's */
  public List<NodeId> fallbacks(int slot, int replicas) {
    return fallbacks(slot, replicas, members.size());
  }

  private List<NodeId> fallbacks(int slot, int replicas, int most) {
    var excluded = new ArrayList<>(preferenceList(slot, replicas).nodes());
    topology.ifPresent(it -> excluded.addAll(it.leaving()));
    return walk.from(walk.start(slot), Math.min(members.size(), excluded.size() + most)).stream()
        .filter(node -> !excluded.contains(node)).limit(most).toList();
  }

  /**
   * The nodes that may hold any hint of such a key: its replicas and its nearest fallbacks. A key with fewer replicas
   * than the ring's has the ring's keepers.
   *
   * @param replicas N of the key; 0 is the ring's
   */
  public List<NodeId> keepers(int slot, int replicas) {
    if (isKeptByAll(replicas)) {
      return members.stream().map(RingMember::id).toList();
    }
    int count = replicas > lists[slot].owned().size() ? replicas : 0;
    var keepers = new ArrayList<>(preferenceList(slot, count).nodes());
    keepers.addAll(fallbacks(slot, count, NEAR_FALLBACKS));
    return keepers;
  }

  /** @param replicas N of the key; 0 is the ring's */
  public boolean isKeeper(NodeId node, int slot, int replicas) {
    return isKeptByAll(replicas) || keepers(slot, replicas).contains(node);
  }

  public boolean isLeaving(NodeId node) {
    return topology.isPresent() && topology.get().leaving().contains(node);
  }

  /** Whether there are so few members that each is a keeper of every key with this N. 0 is the ring's N. */
  public boolean isKeptByAll(int replicas) {
    return members.size() <= Math.max(replicas, this.replicas) + NEAR_FALLBACKS;
  }

  /** The first slot behind this one that may have other {@link #keepers}. */
  public int endOfKeepers(int slot) {
    return Math.min(endOfRun(slot), endOfWalk(slot));
  }

  /** Whether each slot is on the nodes that are to hold it. This takes milliseconds. */
  public boolean isAtRest() {
    return topology.isEmpty() || topology.get().leaving().isEmpty() && topology.get().slotsMoving() == 0
        && topology.get().owners().equals(topology.get().target(table).holders());
  }

  /**
   * Whether a policy with the ring's N gives no key other owners. If a data centre has too few nodes, such a policy
   * adds nodes of other ones. At rest, all slots have equally many owners. This takes milliseconds.
   */
  public boolean keepsOwnersWithOwnCount() {
    return isAtRest() && preferenceList(0, replicas).equals(preferenceList(0));
  }

  /**
   * The nodes that hold any slot together with the node. The node itself is among them if it holds any.
   *
   * @param replicas N of the keys; 0 is the ring's
   */
  public Set<NodeId> partners(NodeId node, int replicas) {
    var partners = new TreeSet<NodeId>();
    var all = replicas == 0
        ? distinctLists.stream()
        : IntStream.iterate(0, slot -> slot < Slot.COUNT, this::endOfRun)
            .mapToObj(slot -> preferenceList(slot, replicas));
    all.filter(list -> list.contains(node)).forEach(list -> partners.addAll(list.nodes()));
    return partners;
  }

  /** The part of all slots whose first replica is the node, 0 … 1. */
  public double share(NodeId node) {
    return slotsAsFirst.getOrDefault(node, 0) / (double) Slot.COUNT;
  }

  /** The slots whose first replica is the node, ascending. Neighbours are joined. */
  public List<SlotRange> firstReplicaRanges(NodeId node) {
    return rangesOfFirst.getOrDefault(node, List.of());
  }

  /** All slots in as few ranges as possible, each with one first replica, ascending. Empty on an empty ring. */
  public List<SlotRange> firstReplicaRanges() {
    return joined(ranges, this::firstReplica);
  }

  /** All slots in as few ranges as possible, each with one preference list, ascending. Empty on an empty ring. */
  public List<SlotRange> ranges() {
    return ranges;
  }

  /** The slots that the node holds, or will hold after their move, ascending. */
  public List<SlotRange> ranges(NodeId node) {
    return ranges.stream().filter(range -> lists[range.from()].contains(node)).toList();
  }

  /** Joins the neighbours whose slots have the same property. */
  private static List<SlotRange> joined(List<SlotRange> parts, IntFunction<?> property) {
    var joined = new ArrayList<SlotRange>();
    for (var part : parts) {
      boolean joins = !joined.isEmpty() && property.apply(part.from()).equals(property.apply(joined.getLast().to()));
      joined.add(joins ? new SlotRange(joined.removeLast().from(), part.to()) : part);
    }
    return List.copyOf(joined);
  }

  /**
   * The epoch of the topology for slots ({@link Topology#slotEpoch}), the first one until nodes have joined or left.
   */
  public long epoch() {
    return epoch;
  }

  /** The digest of the founders' ring. It stays the same while nodes join and leave. */
  public long cluster() {
    return topology.map(Topology::cluster).orElse(digest);
  }

  /** The epoch in which the owners or next owners of the slot last changed. */
  public long since(int slot) {
    return topology.isEmpty() ? Topology.FIRST_EPOCH : topology.get().since().of(slot);
  }

  /** Empty while the ring itself decides who owns a slot. */
  public Optional<Topology> topology() {
    return topology;
  }

  public boolean isEmpty() { return lists[0].size() == 0; }

  /** A 64-bit digest of N and all members. Nodes with different members almost surely have different digests. */
  public long digest() {
    return digest;
  }

  private static long digest(List<RingMember> members, int replicas) {
    long digest = SplitMix64.mix(replicas);
    for (RingMember member : members) {
      digest = SplitMix64.mix(digest ^ member.id().value());
      digest = SplitMix64.mix(digest ^ ((long) member.position() << 32 | member.weight()));
      digest = text(text(digest, member.zone()), member.dataCenter());
    }
    return digest;
  }

  private static long text(long digest, String text) {
    long result = SplitMix64.mix(digest ^ text.length());
    for (int i = 0; i < text.length(); i++) {
      result = SplitMix64.mix(result ^ text.charAt(i));
    }
    return result;
  }

  @Override
  public String toString() {
    return "ring of " + members.size() + " nodes, N=" + replicas + ", digest " + String.format("%016x", digest());
  }
}
