package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Fitness;
import java.util.List;
import java.util.Optional;

/** Tells slow nodes from faulty ones. Among nodes that are only slow, a request gets more time and no error. */
public final class Slowness {
  private static final int MAX_TIMEOUTS = 5;

  private Slowness() {}

  /** What a request may take beyond its timeout. It is 0 unless the nodes only lack CPU time. */
  static long extraMillis(List<NodeId> replicas, EventContext context) {
    var config = context.config();
    return context.estimates().wasStarved() && canServe(replicas, context)
        ? Math.clamp(config.maxTimeoutMillis() - config.timeoutMillis(), 0, (MAX_TIMEOUTS - 1) * config.timeoutMillis())
        : 0;
  }

  public static long extraMillis(Key key, EventContext context) {
    return context.estimates().wasStarved() ? extraMillis(context.place(key).nodes().nodes(), context) : 0;
  }

  /** Whether another executor would not be quicker. A moving slot needs the vote of each owner that stays. */
  public static boolean delaysEachExecutor(List<Key> keys, EventContext context) {
    return context.estimates().isStarved() || keys.stream().map(key -> context.place(key).nodes())
        .anyMatch(nodes -> nodes.isMoving() && nodes.nodes().stream().allMatch(node -> isHealthy(node, context)));
  }

  /** Whether a late ordered request may take up to the longest timeout. */
  public static boolean deservesTime(List<Key> keys, EventContext context) {
    return context.estimates().wasStarved() ? isOnlyLate(keys, context) : delaysEachExecutor(keys, context);
  }

  /** Whether no known fault explains why an ordered request is late. */
  private static boolean isOnlyLate(List<Key> keys, EventContext context) {
    return delaysEachExecutor(keys, context) || (canDecideEachBatch(context)
        && keys.stream().allMatch(key -> canServe(context.place(key).nodes().nodes(), context)));
  }

  /** Whether too few members are down or cannot write to take the majority of any key. */
  static boolean canDecideEachBatch(EventContext context) {
    var members = context.ring().members();
    long down = members.stream().filter(it -> !context.isLive(it.id()) || takesNoWrites(it.id(), context)).count();
    return down == 0 || context.requirements().replicaCounts(Optional.empty()).stream()
        .allMatch(count -> 2 * down < Math.min(members.size(), count == 0 ? context.ring().replicas() : count));
  }

  static boolean takesNoWrites(NodeId node, EventContext context) {
    return context.fitness(node).has(Fitness.Trouble.DISK_FAILING);
  }

  private static boolean canServe(List<NodeId> replicas, EventContext context) {
    var live = replicas.stream().filter(context::isLive).toList();
    long whole = live.stream().filter(node -> !context.fitness(node).has(Fitness.Trouble.CATCHING_UP)).count();
    return 2 * whole > replicas.size() && live.stream().allMatch(node -> isHealthy(node, context));
  }

  /** Whether the node is up, can store, and gives signs of life. */
  private static boolean isHealthy(NodeId node, EventContext context) {
    return context.isLive(node) && context.fitness(node).isFitTo(Fitness.Duty.STORE)
        && (node.equals(context.self()) || context.silentMillis(node) < context.config().timeoutMillis() / 2);
  }
}
