package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The replicas of a key in the order in which they are asked:
 * <ol>
 * <li>this node
 * <li>other live replicas
 * <li>replicas that are catching up or have just come up
 * <li>slow replicas
 * <li>replicas that are down
 * </ol>
 *
 * <p>
 * This node moves to its group if it is slow or catching up itself. Within a group, the nearest replica comes first.
 * Replicas at about the same distance keep the order of the ring, which spreads the load.
 *
 * @param live how many of the replicas are live; they come first
 */
public record ReplicaOrder(List<NodeId> nodes, int live) {
  private static final int TIMES = 2;

  /** Distances count as equal within this time, and within {@link #EQUAL_PART} of the shorter one. */
  private static final long EQUAL_MICROS = 3_000;
  private static final int EQUAL_PART = 32;

  private enum Group {
    SELF,
    READY,
    BEHIND,
    SLOW,
    DOWN
  }

  public static ReplicaOrder of(PreferenceList replicas, EventContext context) {
    return of(replicas.nodes(), context);
  }

  /** An insertion sort, because there are few replicas, and "about the same distance" is no total order. */
  public static ReplicaOrder of(List<NodeId> replicas, EventContext context) {
    var nodes = new NodeId[replicas.size()];
    var groups = new Group[nodes.length];
    int live = 0;
    for (int i = 0; i < nodes.length; i++) {
      var node = replicas.get(i);
      var group = groupOf(node, context);
      int place = i;
      for (; place > 0 && (group == groups[place - 1]
          ? group != Group.DOWN && isNearer(node, nodes[place - 1], context)
          : group.compareTo(groups[place - 1]) < 0); place--) {
        nodes[place] = nodes[place - 1];
        groups[place] = groups[place - 1];
      }
      nodes[place] = node;
      groups[place] = group;
      live += group == Group.DOWN ? 0 : 1;
    }
    if (live > 0 && groups[live - 1] == Group.SLOW && groups[0] != Group.SLOW) {
      context.announce(Event.SLOW_PASSED_OVER);
    }
    return new ReplicaOrder(Arrays.asList(nodes), live);
  }

  private static Group groupOf(NodeId node, EventContext context) {
    if (!context.isLive(node)) {
      return Group.DOWN;
    }
    if (context.isSlow(node)) {
      return Group.SLOW;
    }
    return context.isBehind(node) ? Group.BEHIND : node.equals(context.self()) ? Group.SELF : Group.READY;
  }

  /** False if both are at about the same distance. */
  public static boolean isNearer(NodeId node, NodeId other, EventContext context) {
    long micros = context.estimates().distanceMicros(node);
    return micros + micros / EQUAL_PART + EQUAL_MICROS < context.estimates().distanceMicros(other);
  }

  /** How many of the replicas are live. */
  public static int live(PreferenceList replicas, EventContext context) {
    int live = 0;
    for (var replica : replicas.nodes()) {
      live += context.isLive(replica) ? 1 : 0;
    }
    return live;
  }

  /**
   * How long until the first open answer is late; 0 or less if one is late already.
   *
   * <p>
   * Each replica has its own limit, its usual latency. So a near replica that is late does not get the time of a far
   * one. A replica with a high latency is also late after {@link #TIMES} times the usual latency of the next replica.
   *
   * @param waitedFor the replicas with an open answer, one bit for each place
   * @param next the place of the next replica; at least {@link #live} if none is left
   * @param waitedMillis time since the replicas were asked
   */
  public long untilLateMillis(long waitedFor, int next, long waitedMillis, EventContext context) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < nodes.size(); i++) {
      if ((waitedFor >>> i & 1) != 0) {
        least = Math.min(least, context.expectedMillis(nodes.get(i)) - waitedMillis);
      }
    }
    return waitedFor == 0 || next >= live
        ? least
        : Math.min(least, TIMES * context.expectedMillis(nodes.get(next)) - waitedMillis);
  }

  /** The same at the moment when the first {@code first} replicas are asked. */
  public long untilLateMillis(int first, EventContext context) {
    return untilLateMillis((1L << first) - 1, first, 0, context);
  }

  /** How long the slowest of the first {@code first} replicas usually takes. */
  public long expectedMillis(int first, EventContext context) {
    long most = 1;
    for (int i = 0; i < Math.min(first, nodes.size()); i++) {
      most = Math.max(most, context.expectedMillis(nodes.get(i)));
    }
    return most;
  }

  /** The same for this level: a local level only counts replicas in this node's data centre. */
  public static ReplicaOrder of(PreferenceList replicas, Level level, EventContext context) {
    return of(counted(replicas, level, context), context);
  }

  /** The same order, but with this node after all other live replicas. */
  public ReplicaOrder selfLast(EventContext context) {
    var others = new ArrayList<>(nodes);
    others.remove(context.self());
    others.add(live - 1, context.self());
    return new ReplicaOrder(others, live);
  }

  /** The replicas that the level counts. For a local level these are the ones in this node's data centre. */
  public static PreferenceList counted(PreferenceList replicas, Level level, EventContext context) {
    if (!level.isLocal()) {
      return replicas;
    }
    var here = context.ring().dataCenter(context.self());
    return replicas.filtered(node -> context.ring().dataCenter(node).equals(here));
  }

  /** The same order, but with this replica first if it is live. */
  public ReplicaOrder from(NodeId first) {
    int place = indexOf(first);
    if (place <= 0 || place >= live) {
      return this;
    }
    var order = new ArrayList<>(nodes);
    order.addFirst(order.remove(place));
    return new ReplicaOrder(order, live);
  }

  public int size() {
    return nodes.size();
  }

  public NodeId at(int place) {
    return nodes.get(place);
  }

  public int indexOf(NodeId node) {
    return nodes.indexOf(node);
  }

  /** Whether the level is reached only with a majority of all owners. A local one is, if enough of them are local. */
  public static boolean needsMajority(Level level, PreferenceList replicas, EventContext context) {
    int counted = counted(replicas, level, context).owners();
    return level.required(counted) >= Level.QUORUM.required(replicas.owners());
  }
}
