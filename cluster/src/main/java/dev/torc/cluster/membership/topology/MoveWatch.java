package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Watches the slots that are moving, if this node is on the council. It asks the next owners whether they are ready,
 * and the members that leave whether they still hold anything. Each look results in a {@link Progress}.
 */
public final class MoveWatch implements BackgroundTask {
  static final int FIRST_SLOTS = 16;
  private static final long LOOK_MILLIS = 100;
  /** For members of the council that propose only if an earlier one fails to do so. */
  private static final long SELDOM_MILLIS = 1_000;
  private static final long TIMEOUT_MILLIS = 1_000;
  /** A slot is called off if a new owner for which it waits has not got on with any slot for this time. */
  private static final long STUCK_MILLIS = 30_000;
  /** A batch of slots that takes less time is followed by a larger one. Each is meant to take twice this time. */
  private static final long QUICK_MILLIS = 4_000;
  private static final long SLOW_MILLIS = 10_000;
  private static final int MOST_GROWTH = 16;
  private static final int MAX_SMALL_SLOTS = 4_096;
  /** Each question costs both nodes as much as a request. So a node with requests mostly asks about so many. */
  static final int NEXT_SLOTS = 32;

  private final Supplier<List<Integer>> counts;
  private final long noticeMillis;
  private final Consumer<Progress> listener;
  private final TreeMap<Integer, Watched> moving = new TreeMap<>();
  private final TreeSet<NodeId> empty = new TreeSet<>();
  private final TreeSet<NodeId> returned = new TreeSet<>();
  /** Since when the live members have been up without a break. */
  private final TreeMap<NodeId, Long> upSince = new TreeMap<>();
  /** When each new owner has last got on. A node copies its slots in turn, so most of them only wait. */
  private final TreeMap<NodeId, Long> progressMillis = new TreeMap<>();
  private int slotsAtOnce = FIRST_SLOTS;
  private long begunMillis;
  private long nextLookMillis;
  private long nextWideLookMillis;
  /** Whether this node is the first to propose the next step. */
  private boolean isFirst;
  /** The questions without an answer, and whether each answer since the last look was a yes. */
  private int unanswered;
  private boolean wereAllReady;

  /** What is known of one slot that is moving. */
  private static final class Watched {
    private final long since;
    private List<NodeId> ready = List.of();
    /** The nodes that are not ready yet, for these values of N. */
    private List<NodeId> awaited = List.of();
    private List<Integer> factors = List.of();
    /** The nodes that have not answered yet. */
    private final TreeSet<NodeId> asked = new TreeSet<>();
    /** The last number of each node. Nodes copy at different rates, and a restart lowers the number. */
    private final TreeMap<NodeId, Long> copied = new TreeMap<>();
    private long lastMillis;

    private Watched(long since, long now) {
      this.since = since;
      this.lastMillis = now;
    }

    /** Returns whether the node has made progress since its last answer. */
    private boolean onCounted(NodeId node, long number) {
      long before = copied.getOrDefault(node, 0L);
      copied.put(node, number);
      return number > before;
    }
  }

  /**
   * @param counts every N that keys may have; 0 is the ring's
   * @param noticeMillis within this time, all members reach a node that this one reaches
   */
  public MoveWatch(Supplier<List<Integer>> counts, long noticeMillis, Consumer<Progress> listener) {
    this.counts = counts;
    this.noticeMillis = noticeMillis;
    this.listener = listener;
  }

  @Override
  public void onRing(TaskContext context) {
    if (context.ring().topology().isEmpty()) {
      return;
    }
    var topology = context.ring().topology().get();
    long now = context.now().steadyMillis();
    int before = moving.size();
    moving.entrySet().removeIf(it -> topology.moving().of(it.getKey()).isNone()
        || topology.since().of(it.getKey()) != it.getValue().since);
    if (before > 0) {
      slotsAtOnce = slotsAfter(slotsAtOnce, before - moving.size(), now - begunMillis);
    }
    begunMillis = now;
    for (int slot = topology.moving().next(0); slot < Slot.COUNT; slot = topology.moving().next(slot + 1)) {
      moving.putIfAbsent(slot, new Watched(topology.since().of(slot), now));
    }
    // The awaited nodes depend on the data centres of the members, which may change during a move.
    moving.values().forEach(watched -> watched.factors = List.of());
    empty.clear();
    returned.clear();
    nextLookMillis = 0;
    nextWideLookMillis = 0;
  }

  /** @param ended how many slots have ended their move in the last epoch, which took so long */
  static int slotsAfter(int slots, int ended, long tookMillis) {
    int usual = tookMillis < QUICK_MILLIS ? 2 * slots : tookMillis > SLOW_MILLIS ? slots / 2 : slots;
    long fitting = ended * Math.min(MOST_GROWTH, 2 * QUICK_MILLIS / Math.max(1, tookMillis));
    return Math.max(Math.clamp(usual, 1, Move.MOST_SLOTS), (int) Math.min(MAX_SMALL_SLOTS, fitting));
  }

  @Override
  public void onTick(TaskContext context) {
    long now = context.now().steadyMillis();
    if (now < nextLookMillis || context.ring().topology().isEmpty()
        || !context.ring().topology().get().hasSeat(context.self())) {
      return;
    }
    isFirst = Rebalancer.turn(context.ring().topology().get(), context.self(), context::isLive) == 0;
    nextLookMillis = now + (isFirst ? LOOK_MILLIS : SELDOM_MILLIS);
    var topology = context.ring().topology().get();
    var factors = counts.get();
    int maxUnready = wereAllReady ? 2 * NEXT_SLOTS : NEXT_SLOTS;
    if (now >= nextWideLookMillis || context.isIdle()) {
      nextWideLookMillis = now + SELDOM_MILLIS;
      maxUnready = Move.MOST_SLOTS;
    }
    int unready = 0;
    wereAllReady = true;
    for (var slot : moving.keySet()) {
      unready += unready < maxUnready && askAbout(slot, factors, topology, context) ? 1 : 0;
    }
    topology.members().stream().filter(member -> !member.isIn() && !member.isDead()).map(TopologyMember::id)
        .filter(node -> !empty.contains(node) && !topology.owners().names(node))
        .forEach(node -> askIfEmpty(node, topology, context));
    topology.members().stream().filter(TopologyMember::isDead).map(TopologyMember::id).filter(context::isLive)
        .forEach(node -> askIfReturned(node, context));
    listener.accept(progress(topology, factors, unready > 0, context));
  }

  /** The epoch that ends a batch also begins the next one. So the size of that must be known before. */
  private int slotsAfterReady(long now) {
    int ready = (int) moving.values().stream().filter(watched -> !watched.ready.isEmpty()).count();
    return ready == 0 || ready < moving.size() ? slotsAtOnce : slotsAfter(slotsAtOnce, ready, now - begunMillis);
  }

  @Override
  public void onPeerDown(NodeId peer, TaskContext context) {
    upSince.remove(peer);
    progressMillis.remove(peer);
  }

  /**
   * Returns whether a live node is not ready yet. Nodes copy their slots in order, so a look asks only about the first
   * such slots.
   */
  private boolean askAbout(int slot, List<Integer> factors, Topology topology, TaskContext context) {
    var watched = moving.get(slot);
    boolean isUnready = false;
    for (var node : awaited(slot, watched, factors, topology)) {
      if (context.isLive(node)) {
        isUnready = true;
        ask(node, slot, watched, context);
      }
    }
    return isUnready;
  }

  private List<NodeId> awaited(int slot, Watched watched, List<Integer> factors, Topology topology) {
    if (!factors.equals(watched.factors)) {
      watched.factors = factors;
      watched.awaited = Move.mustBeReady(topology, slot, factors);
    }
    watched.awaited.removeAll(watched.ready);
    return watched.awaited;
  }

  private void ask(NodeId node, int slot, Watched watched, TaskContext context) {
    if (!watched.asked.add(node)) {
      return;
    }
    unanswered++;
    context.ask(node, new SlotStep.IsReady(slot, watched.since), TIMEOUT_MILLIS, (answer, later) -> {
      watched.asked.remove(node);
      unanswered--;
      boolean isReady = answer instanceof StoreAnswer.Confirmed confirmed && confirmed.holds();
      boolean hasMore = answer instanceof StoreAnswer.Counted counted && watched.onCounted(node, counted.keys());
      wereAllReady &= isReady;
      if (isReady) {
        // A look that another thread uses may have the present list.
        watched.ready = new ArrayList<>(watched.ready);
        watched.ready.add(node);
      }
      if (isReady || hasMore) {
        watched.lastMillis = later.now().steadyMillis();
        progressMillis.put(node, watched.lastMillis);
        // When the last slot is ready, the next step need not wait.
        nextLookMillis = wereAllReady && isFirst && unanswered == 0 ? 0 : nextLookMillis;
      }
    });
  }

  private void askIfEmpty(NodeId node, Topology topology, TaskContext context) {
    if (context.isLive(node)) {
      context.ask(node, new HintStep.CountKept(), TIMEOUT_MILLIS, (answer, later) -> {
        boolean isSame = later.ring().epoch() == topology.slotEpoch();
        if (isSame && answer instanceof HintAnswer.Tally tally && tally.isEmpty()) {
          empty.add(node);
        }
      });
    }
  }

  private void askIfReturned(NodeId node, TaskContext context) {
    context.ask(node, new HintStep.CountKept(), TIMEOUT_MILLIS, (answer, later) -> {
      if (!(answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.LOST)) {
        returned.add(node);
      }
    });
  }

  private Progress progress(Topology topology, List<Integer> factors, boolean isCopying, TaskContext context) {
    long now = context.now().steadyMillis();
    var live = new TreeSet<NodeId>();
    topology.members().stream().map(TopologyMember::id).filter(context::isLive).forEach(live::add);
    live.forEach(node -> upSince.putIfAbsent(node, now));
    var known = new TreeSet<>(live);
    known.removeIf(node -> now - upSince.get(node) < noticeMillis);
    var ready = new TreeMap<Integer, Seen.Ready>();
    var stuck = new TreeMap<Integer, Long>();
    moving.forEach((slot, watched) -> {
      if (!watched.ready.isEmpty()) {
        ready.put(slot, new Seen.Ready(watched.since, watched.ready));
      }
      if (now - watched.lastMillis >= STUCK_MILLIS && awaited(slot, watched, factors, topology).stream()
          .anyMatch(node -> now - progressMillis.getOrDefault(node, watched.lastMillis) >= STUCK_MILLIS)) {
        stuck.put(slot, watched.since);
      }
    });
    return new Seen(live, known, new TreeSet<>(returned), ready, stuck, new TreeSet<>(empty), isCopying,
        isCopying ? slotsAtOnce : slotsAfterReady(now), List.copyOf(factors));
  }

  /** One look. It does not change any more, so another thread may use it. */
  private record Seen(TreeSet<NodeId> live, TreeSet<NodeId> known, TreeSet<NodeId> returned,
      TreeMap<Integer, Ready> ready,
      TreeMap<Integer, Long> stuck, TreeSet<NodeId> empty, boolean isCopying, int slotsAtOnce,
      List<Integer> counts) implements Progress {
    private record Ready(long since, List<NodeId> nodes) {}

    @Override
    public boolean isUp(NodeId node) {
      return live.contains(node);
    }

    @Override
    public boolean isUpForAll(NodeId node) {
      return known.contains(node);
    }

    @Override
    public boolean hasReturned(NodeId node) {
      return live.contains(node) && returned.contains(node);
    }

    @Override
    public boolean isReady(NodeId node, int slot, long sinceEpoch) {
      var seen = ready.get(slot);
      return seen != null && seen.since == sinceEpoch && seen.nodes.contains(node);
    }

    @Override
    public boolean isStuck(int slot, long sinceEpoch) {
      return stuck.containsKey(slot) && stuck.get(slot) == sinceEpoch;
    }

    @Override
    public boolean isEmpty(NodeId node) {
      return empty.contains(node);
    }
  }
}
