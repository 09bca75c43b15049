package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SplitMix64;
import java.util.List;
import java.util.TreeMap;

/**
 * Which members monitor which. A member's monitors are those with the highest hash of the pair (rendezvous hashing).
 * All nodes that know the same members compute the same monitors, and a member that comes or goes changes few of them.
 * Their number is fixed, so the number of heartbeats does not grow with the cluster.
 *
 * <p>
 * Only votes of monitors count, because monitors hear from the peer directly. Of a thousand other members, two may miss
 * the same heartbeats by chance.
 */
public final class Monitors {
  private final NodeId self;
  private final int count;
  private List<NodeId> members = List.of();
  private final TreeMap<NodeId, List<NodeId>> known = new TreeMap<>();

  public Monitors(NodeId self, int count) {
    this.self = self;
    this.count = count;
  }

  /** @param all the members that have not left, this node among them, by id */
  public void onMembers(List<NodeId> all) {
    members = all;
    known.clear();
  }

  /** The monitors of a member. There are fewer than configured if the cluster has not so many other members. */
  public List<NodeId> of(NodeId member) {
    return known.computeIfAbsent(member, this::highest);
  }

  boolean isMonitor(NodeId observer, NodeId suspect) {
    return of(suspect).contains(observer);
  }

  /** The members that this node monitors. */
  List<NodeId> watched() {
    return members.stream().filter(member -> !member.equals(self) && isAmongHighest(member)).toList();
  }

  private boolean isAmongHighest(NodeId member) {
    long own = weight(self, member);
    int higher = 0;
    for (int i = 0; i < members.size() && higher < count; i++) {
      NodeId other = members.get(i);
      if (!other.equals(member) && Long.compareUnsigned(weight(other, member), own) > 0) {
        higher++;
      }
    }
    return higher < count;
  }

  private List<NodeId> highest(NodeId member) {
    var best = new TreeMap<Long, NodeId>(Long::compareUnsigned);
    for (NodeId other : members) {
      long weight = weight(other, member);
      // Few members get past this test, so the map changes seldom.
      boolean isAmongBest = best.size() < count || Long.compareUnsigned(weight, best.firstKey()) > 0;
      if (isAmongBest && !other.equals(member)) {
        best.put(weight, other);
        if (best.size() > count) {
          best.pollFirstEntry();
        }
      }
    }
    return List.copyOf(best.values());
  }

  private static long weight(NodeId observer, NodeId member) {
    return SplitMix64.mix(SplitMix64.mix(member.value()) ^ observer.value());
  }
}
