package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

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
 * This node moves to its group if it is slow or catching up itself.
 *
 * @param live how many of the replicas are live; they come first
 */
public record ReplicaOrder(List<NodeId> nodes, int live) {
  private static final int TIMES = 2;

  public static ReplicaOrder of(PreferenceList replicas, EventContext context) {
    return ordered(replicas, replicas.contains(context.self()), context);
  }

  private static ReplicaOrder ordered(PreferenceList replicas, boolean selfFirst, EventContext context) {
    var nodes = new ArrayList<NodeId>(replicas.size());
    if (selfFirst && isReady(context.self(), context)) {
      nodes.add(context.self());
    }
    boolean haveSelf = !nodes.isEmpty();
    int slow = 0;
    int behind = 0;
    for (var replica : replicas.nodes()) {
      if (context.isLive(replica) && !(haveSelf && replica.equals(context.self()))) {
        if (isReady(replica, context)) {
          nodes.add(replica);
        } else if (context.isSlow(replica)) {
          slow++;
        } else {
          behind++;
        }
      }
    }
    if (behind > 0) {
      addRest(replicas, nodes, replica -> context.isLive(replica) && !context.isSlow(replica));
    }
    if (slow > 0) {
      if (!nodes.isEmpty()) {
        context.announce(Event.SLOW_PASSED_OVER);
      }
      addRest(replicas, nodes, context::isLive);
    }
    int live = nodes.size();
    if (live < replicas.size()) {
      addRest(replicas, nodes, replica -> true);
    }
    return new ReplicaOrder(nodes, live);
  }

  private static boolean isReady(NodeId node, EventContext context) {
    return !context.isSlow(node) && !context.isBehind(node);
  }

  private static void addRest(PreferenceList replicas, List<NodeId> nodes, Predicate<NodeId> which) {
    for (var replica : replicas.nodes()) {
      if (which.test(replica) && !nodes.contains(replica)) {
        nodes.add(replica);
      }
    }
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
    return of(level.isLocal() ? local(replicas, context) : replicas, context);
  }

  /** The same order, but with this node after all other live replicas. */
  public ReplicaOrder selfLast(EventContext context) {
    var others = new ArrayList<>(nodes);
    others.remove(context.self());
    others.add(live - 1, context.self());
    return new ReplicaOrder(others, live);
  }

  /** The replicas in this node's data centre. */
  public static PreferenceList local(PreferenceList replicas, EventContext context) {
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
    int counted = (level.isLocal() ? local(replicas, context) : replicas).owners();
    return level.required(counted) >= Level.QUORUM.required(replicas.owners());
  }
}
