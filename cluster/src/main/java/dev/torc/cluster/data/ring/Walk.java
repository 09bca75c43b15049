package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.key.Token;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The sorted vnodes of some members, and the clockwise walks over them. Members are numbered in the order of their ids,
 * so a walk needs only arrays. That matters because a ring of 1,000 nodes has 160,000 vnodes, and each slot needs a
 * walk.
 */
final class Walk {
  private static final int SLOT_SHIFT = Long.numberOfTrailingZeros(Slot.token(1).high());

  private final List<RingMember> members;
  private final List<Vnode> vnodes;
  private final int[] owners;
  private final int[] zones;
  private final int zoneCount;
  private final int replicas;
  /** The members with {@link Placement#ZONES}. */
  private final TreeMap<NodeId, RingMember> inZones = new TreeMap<>();
  /** The data centre of each member; all are in one if the replicas are spread. */
  private final int[] centers;
  /** How many replicas each data centre is to have; null if the replicas are spread. */
  private final int[] copies;
  /** The nodes and the zones of each data centre. */
  private final int[] nodesOf;
  private final int[] zonesOf;
  /** The index of the first vnode at or after each slot; -1 if there are no vnodes. */
  private final int[] starts;

  /**
   * The members are distinct and sorted by id. If two members ask for one position, the lower id holds it.
   *
   * @param wanted how many replicas each data centre is to have
   */
  Walk(List<RingMember> members, PositionTable table, Copies wanted) {
    this.members = members;
    this.replicas = wanted.total();
    this.vnodes = vnodesOf(members, table);
    members.stream().filter(it -> it.placement() == Placement.ZONES).forEach(it -> inZones.put(it.id(), it));
    var numbers = new TreeMap<NodeId, Integer>();
    var zoneNumbers = new TreeMap<String, Integer>();
    var centerNumbers = new TreeMap<String, Integer>();
    zones = new int[members.size()];
    centers = new int[members.size()];
    for (int m = 0; m < zones.length; m++) {
      RingMember member = members.get(m);
      numbers.put(member.id(), m);
      zones[m] = zoneNumbers.computeIfAbsent(member.dataCenter() + '\0' + member.zone(), zone -> zoneNumbers.size());
      centers[m] = centerNumbers.computeIfAbsent(wanted.isSpread() ? "" : member.dataCenter(),
          center -> centerNumbers.size());
    }
    owners = vnodes.stream().mapToInt(vnode -> numbers.get(vnode.node())).toArray();
    nodesOf = new int[centerNumbers.size()];
    zonesOf = new int[centerNumbers.size()];
    var isCounted = new boolean[members.size()];
    var isZoneCounted = new boolean[members.size()];
    int distinct = 0;
    for (int owner : owners) {
      nodesOf[centers[owner]] += isCounted[owner] ? 0 : 1;
      zonesOf[centers[owner]] += isZoneCounted[zones[owner]] ? 0 : 1;
      distinct += isZoneCounted[zones[owner]] ? 0 : 1;
      isCounted[owner] = true;
      isZoneCounted[zones[owner]] = true;
    }
    zoneCount = distinct;
    copies = wanted.isSpread() ? null : new int[centerNumbers.size()];
    if (copies != null) {
      centerNumbers.forEach((center, number) -> copies[number] = wanted.in(center));
    }
    starts = startsOf(vnodes);
  }

  private static List<Vnode> vnodesOf(List<RingMember> members, PositionTable table) {
    var vnodes = new ArrayList<Vnode>();
    var zoneTokens = new ZoneTokens();
    var held = new LinkedHashSet<Map.Entry<List<String>, Integer>>();
    for (RingMember member : members) {
      var scope = member.scope();
      for (int p = member.position(); p < member.position() + member.weight(); p++) {
        if (held.add(Map.entry(scope, p))) {
          for (var token : scope.isEmpty() ? table.tokens(p) : zoneTokens.of(p - RingMember.FIRST_IN_ZONE)) {
            vnodes.add(new Vnode(token, member.id(), p, scope.hashCode()));
          }
        }
      }
    }
    vnodes.sort(Vnode.CLOCKWISE);
    return vnodes;
  }

  /** How many replicas a key gets. A data centre may have fewer nodes than it is to have replicas. */
  int replicas(Copies wanted) {
    int sum = 0;
    for (int center = 0; copies != null && center < copies.length; center++) {
      sum += Math.min(copies[center], nodesOf[center]);
    }
    return copies == null ? wanted.total() : Math.max(1, sum);
  }

  boolean isOf(List<RingMember> others, int total) {
    return replicas == total && members.equals(others);
  }

  /** The place where the walk of a slot starts; slots with the same one have the same nodes. */
  int start(int slot) {
    return starts[slot];
  }

  private static int[] startsOf(List<Vnode> vnodes) {
    var starts = new int[Slot.COUNT];
    int at = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      Token token = Slot.token(slot);
      while (at < vnodes.size() && vnodes.get(at).token().compareTo(token) < 0) {
        at++;
      }
      starts[slot] = vnodes.isEmpty() ? -1 : at % vnodes.size();
    }
    return starts;
  }

  /**
   * Up to {@code wanted} distinct nodes, clockwise. First comes one node of each zone, until every zone has one or
   * enough nodes are found. Then the nearest nodes follow.
   *
   * <p>
   * If data centres have their own numbers, the first nodes fill these numbers, in the same manner. Other nodes follow,
   * but none of a data centre that is to have no replica.
   */
  List<NodeId> from(int start, int wanted) {
    var nodes = new ArrayList<NodeId>(Math.min(wanted, members.size()));
    var taken = new boolean[members.size()];
    if (copies == null) {
      int most = Math.min(Math.max(wanted, inZones.isEmpty() ? 0 : replicas), members.size());
      take(start, new int[] {most}, new int[] {Math.min(most, zoneCount)}, taken, nodes);
      return nodes.size() > wanted ? nodes.subList(0, wanted) : nodes;
    }
    var room = new int[copies.length];
    var zoneRoom = new int[copies.length];
    for (int center = 0; center < copies.length; center++) {
      room[center] = Math.min(copies[center], nodesOf[center]);
      zoneRoom[center] = Math.min(room[center], zonesOf[center]);
    }
    take(start, room, zoneRoom, taken, nodes);
    for (int center = 0; center < copies.length; center++) {
      room[center] = copies[center] == 0 ? 0 : nodesOf[center] - Math.min(copies[center], nodesOf[center]);
    }
    take(start, room, new int[copies.length], taken, nodes);
    return nodes.size() > wanted ? nodes.subList(0, wanted) : nodes;
  }

  /**
   * Adds nodes until each data centre has no room left.
   *
   * @param room how many nodes of each data centre to add; no more than it has
   * @param zoneRoom how many of them are to be in zones without a node
   */
  private void take(int start, int[] room, int[] zoneRoom, boolean[] taken, List<NodeId> nodes) {
    var zoneTaken = new boolean[members.size()];
    int left = Arrays.stream(zoneRoom).sum();
    int inNewZones = left;
    for (int i = 0; i < owners.length && left > 0; i++) {
      int owner = owners[(start + i) % owners.length];
      if (!zoneTaken[zones[owner]] && zoneRoom[centers[owner]] > 0) {
        zoneTaken[zones[owner]] = true;
        zoneRoom[centers[owner]]--;
        left--;
        add(owner, room, taken, nodes);
      }
    }
    if (!inZones.isEmpty()) {
      rotate(nodes.subList(0, Math.min(inNewZones, replicas)), start);
    }
    left = Arrays.stream(room).sum();
    for (int i = 0; i < owners.length && left > 0; i++) {
      int owner = owners[(start + i) % owners.length];
      if (!taken[owner] && room[centers[owner]] > 0) {
        left--;
        add(owner, room, taken, nodes);
      }
    }
  }

  /** The zones take turns in being first. Otherwise the zone with the most tokens would be first most often. */
  private void rotate(List<NodeId> nodes, int start) {
    var turns = new ArrayList<>(nodes.stream().map(inZones::get).filter(Objects::nonNull).toList());
    turns.sort(Comparator.comparing(RingMember::dataCenter).thenComparing(RingMember::zone));
    Collections.rotate(turns, ZoneTokens.arcOf((int) (vnodes.get(start).token().high() >>> SLOT_SHIFT)));
    nodes.replaceAll(node -> inZones.containsKey(node) ? turns.removeFirst().id() : node);
  }

  private void add(int owner, int[] room, boolean[] taken, List<NodeId> nodes) {
    room[centers[owner]]--;
    taken[owner] = true;
    nodes.add(members.get(owner).id());
  }
}
