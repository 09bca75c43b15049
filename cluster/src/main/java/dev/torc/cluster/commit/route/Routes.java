package dev.torc.cluster.commit.route;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.LinkWatch;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Where ordered requests run, by the view of one event loop. None of it matters for safety.
 *
 * <p>
 * A request runs at the nearest fit replica, which is mostly its own node. If its keys have met a conflict, they have a
 * note, and it goes to the executor of their anchor. All requests do so for a time if the batches of this node queue or
 * often meet conflicts, because one executor then makes larger batches.
 */
public final class Routes {
  public static final Outcome DECLINED = new Outcome.Refused(Outcome.Reason.BUSY,
      "the executor is unfit, and another replica is not" + Refusals.NOTHING_APPLIED);

  /** All writes go to their anchors for this time after the pressure was high. */
  private static final long PRESSURE_MILLIS = 1_000;

  /** After this time, a node tries its own choice again, if it prefers that to the holder which replicas have named. */
  private static final long HOLDER_MILLIS = 1_000;

  /** A node lags if its round trips exceed its remoteness by so much. It then declines the requests of its peers. */
  private static final long LAG_MILLIS = ExecutorWatch.SILENT_MILLIS / 2;

  private static final int MOST_NOTES = 16_384;
  private static final long NOTE_MILLIS = 60_000;

  /** What a request adds to the pressure if it must queue, and what an aborted batch adds. Others take 1 away. */
  private static final int QUEUED_PRESSURE = 2;
  private static final int CONFLICT_PRESSURE = 4;
  /** From this pressure on, all requests go to their anchors. It may reach twice as much. */
  private static final int HIGH_PRESSURE = 16;

  /** The way to so close an executor takes less time than a batch. So one request that queues is enough. */
  private static final long CLOSE_MICROS = 700;

  private record Note(int anchor, long untilMillis) {}

  private record Named(Course.Way way, long atMillis) {}

  private final SequencedMap<Key, Note> notes = new LinkedHashMap<>();
  /** By their anchors. None is this node's own choice. */
  private final SequencedMap<Integer, Named> holders = new LinkedHashMap<>();

  private final long[] arrived = new long[Fitness.ALL_QUARTERS];
  private int pressure;
  private int sent;
  private long anchorsUntilMillis = Long.MIN_VALUE;

  /**
   * The owners of a slot, in the order in which they execute its requests. The order depends only on the set of these
   * nodes (rendezvous hashing). So all slots with the same owners have one executor, and their requests share batches.
   */
  public static List<NodeId> executors(PreferenceList replicas) {
    var owners = new NodeId[replicas.owners()];
    long ofSet = 0;
    for (int i = 0; i < owners.length; i++) {
      ofSet += SplitMix64.mix(replicas.nodes().get(i).value());
    }
    for (int i = 0; i < owners.length; i++) {
      var owner = replicas.nodes().get(i);
      int place = i;
      for (; place > 0 && weight(ofSet, owners[place - 1]) > weight(ofSet, owner); place--) {
        owners[place] = owners[place - 1];
      }
      owners[place] = owner;
    }
    return Arrays.asList(owners);
  }

  private static long weight(long ofSet, NodeId owner) {
    return SplitMix64.mix(ofSet ^ owner.value());
  }

  /**
   * The first of the fittest owners of the anchor that answer. Any node can execute, so this one is the last choice.
   */
  NodeId choose(int anchor, List<NodeId> passedOver, EventContext context) {
    var isUsable = usable(anchor, context);
    return first(anchor, node -> !passedOver.contains(node) && isUsable.test(node), context);
  }

  /** The nodes to which this one sends requests. */
  static Predicate<NodeId> usable(int anchor, EventContext context) {
    return lags(anchor, context)
        ? node -> isHeard(node, context)
        : node -> isTrusted(node, context) && (context.estimates().isStarved() || !hasBecomeFar(node, anchor, context));
  }

  /**
   * Whether a majority of the owners is much farther from this node than its remoteness says, and no peer is near. Then
   * its own link has become long or congested, and no peer is at fault. Its locks would hold up all other nodes.
   */
  public static boolean lags(int anchor, EventContext context) {
    return lags(anchor, false, context);
  }

  /**
   * The claims of a node that lags would hold up all other nodes. Congestion may close one of its links. So an owner
   * behind a dead link still counts as late.
   */
  public static boolean mayClaim(int anchor, EventContext context) {
    return !lags(anchor, true, context);
  }

  private static boolean lags(int anchor, boolean countsDeadLinks, EventContext context) {
    long maxMillis = LAG_MILLIS + Remoteness.maxMillis(context.fitness(context.self()).remoteness());
    var replicas = context.ring().preferenceList(anchor);
    int late = 0;
    for (int i = 0; i < replicas.owners(); i++) {
      var node = replicas.nodes().get(i);
      long millis = node.equals(context.self()) ? 0 : context.estimates().latestMillis(node, context.now());
      late += millis >= maxMillis
          && (context.isLive(node) || (countsDeadLinks && millis >= LinkWatch.DEAD_AFTER_MICROS / 1_000)) ? 1 : 0;
    }
    return 2 * late > replicas.owners() && context.ring().members().stream().map(RingMember::id)
        .noneMatch(node -> !node.equals(context.self()) && context.isLive(node)
            && context.estimates().latestMillis(node, context.now()) < maxMillis);
  }

  /** A node that lags gives its peers a quarter of a timeout. */
  static boolean isHeard(NodeId node, EventContext context) {
    return !node.equals(context.self()) && context.isLive(node)
        && context.silentMillis(node) < context.config().timeoutMillis() / 4;
  }

  /** The nearest of the fittest owners. Among equally near ones it is this node, or else the first executor. */
  public static NodeId nearest(PreferenceList replicas, int anchor, EventContext context) {
    var self = context.self();
    if (replicas.isOwner(self) && context.fitness(self).executes(anchor)) {
      return self;
    }
    NodeId best = null;
    for (var node : executors(replicas)) {
      if (isTrusted(node, context) && (best == null || isBetter(node, best, anchor, context))) {
        best = node;
      }
    }
    return best == null ? self : best;
  }

  private static boolean isBetter(NodeId node, NodeId other, int anchor, EventContext context) {
    var fitness = context.fitness(node);
    var others = context.fitness(other);

    if (fitness.unfitness() != others.unfitness()) {
      return fitness.unfitness() < others.unfitness();
    }
    boolean isNearer = ReplicaOrder.isNearer(node, other, context);
    if (isNearer || ReplicaOrder.isNearer(other, node, context)) {
      return isNearer;
    }
    return fitness.executes(anchor) == others.executes(anchor) ? node.equals(context.self()) : fitness.executes(anchor);
  }

  /**
   * Remoteness is one figure for all slots of a node. So an owner whose data centre has a majority of this anchor comes
   * first, unless it is far from the other owners there.
   */
  private static int reluctance(NodeId node, int anchor, EventContext context) {
    var fitness = context.fitness(node);
    var ring = context.ring();
    if (!ring.hasDataCenters()) {
      return fitness.reluctance(anchor);
    }
    var owners = ring.preferenceList(anchor).owned();
    var local = owners.filtered(owner -> ring.dataCenter(owner).equals(ring.dataCenter(node))).nodes();
    boolean isNearMajority = 2 * local.size() > owners.size()
        && local.stream().allMatch(owner -> fitness.remoteness() <= context.fitness(owner).remoteness() + 1);
    return fitness.withRemoteness(fitness.remoteness() + (isNearMajority ? 0 : Remoteness.MAX_STEP + 1))
        .reluctance(anchor);
  }

  private static NodeId first(int anchor, Predicate<NodeId> among, EventContext context) {
    var best = context.self();
    int least = Integer.MAX_VALUE;
    for (var node : executors(context.ring().preferenceList(anchor))) {
      int reluctance = reluctance(node, anchor, context);
      if (reluctance < least && among.test(node)) {
        best = node;
        least = reluctance;
      }
    }
    return best;
  }

  /** A node that was down does not know yet what it has missed, so it is on probation like a silent one. */
  private static boolean isTrusted(NodeId node, EventContext context) {
    if (node.equals(context.self())) {
      return true;
    }
    if (!answers(node, context)) {
      context.estimates().onPassedOver(node, context.now());
    }
    // A starved node may have taken its own delay for the peer's.
    return !context.estimates().isOnProbation(node, context.now())
        || (context.estimates().isStarved() && isHeard(node, context));
  }

  private static boolean answers(NodeId node, EventContext context) {
    return context.isLive(node) && context.estimates().delayMillis(node, context.now()) < ExecutorWatch.SILENT_MILLIS;
  }

  /**
   * Any two majorities share a node. So the way to a peer is at most the way from here to a majority, plus that peer's
   * remoteness. If it is much longer, gossip has not reported the peer's new remoteness yet.
   */
  private static boolean hasBecomeFar(NodeId node, int anchor, EventContext context) {
    ToLongFunction<NodeId> millis = to -> to.equals(context.self())
        ? 0
        : context.estimates().latestMillis(to, context.now());
    if (millis.applyAsLong(node) < ExecutorWatch.SILENT_MILLIS) {
      return false;
    }
    var owners = context.ring().preferenceList(anchor).owned().nodes();
    long toMajority = owners.stream().mapToLong(millis).sorted().skip(owners.size() / 2).findFirst().orElse(0);
    return millis.applyAsLong(node) >= toMajority + Remoteness.maxMillis(context.fitness(node).remoteness())
        + ExecutorWatch.SILENT_MILLIS;
  }

  /** Whether a peer's request goes back at once. The third node of a detour judges the holder, and not itself. */
  public static boolean declines(Request.Execute request, EventContext context) {
    var executor = request.steering().holder().orElse(context.self());
    return executor.equals(context.self())
        ? isSick(request.anchor(), context)
        : !usable(request.anchor(), context).test(executor);
  }

  /** Whether this node lags, or a live owner of the anchor is fitter. */
  private static boolean isSick(int anchor, EventContext context) {
    int own = context.fitness(context.self()).unfitness();
    return lags(anchor, context) || (own > 0 && context.ring().preferenceList(anchor).owned().nodes().stream()
        .anyMatch(node -> context.isLive(node) && context.fitness(node).unfitness() < own));
  }

  /** Whether a request goes back although this node has taken it, because the node has become sick since. */
  public static boolean givesBack(Request.Execute request, EventContext context) {
    return request.mayBeGivenBack() && isSick(request.anchor(), context);
  }

  /** @param isQueued whether the request, which runs here, has found a queue */
  public void onArrived(Request.Execute request, boolean isQueued, EventContext context) {
    if (request.sending() != Request.Sending.NEARBY) {
      arrived[Fitness.quarterOf(request.anchor())]++;
    } else if (!request.onlyReads()) {
      press(isQueued ? queuedPressure(request.anchor(), context) : -1, context.now());
    }
  }

  private static int queuedPressure(int anchor, EventContext context) {
    long micros = context.estimates().distanceMicros(first(anchor, context::isLive, context));
    return micros < CLOSE_MICROS ? HIGH_PRESSURE : QUEUED_PRESSURE;
  }

  /**
   * A write of a client has gone to its anchor. If another one is on its way, it would have queued here. So the
   * requests stay at a close executor, without a trial each second. {@link #onReturned} must follow.
   */
  public void onSent(NodeId executor, EventContext context) {
    if (sent++ > 0 && usesAnchors(context.now()) && context.estimates().distanceMicros(executor) < CLOSE_MICROS) {
      useAnchors(context.now());
    }
  }

  public void onReturned() {
    sent--;
  }

  /** Whether a write goes back to another event loop of this node, which does not know the pressure yet. */
  public boolean sendsToAnchor(Request.Execute request, ReplyTarget from, Moment now) {
    return request.sending() == Request.Sending.NEARBY && usesAnchors(now) && from instanceof ReplyTarget.Peer peer
        && peer.origin() < 0;
  }

  /** A batch with requests without a note has met a conflict. */
  public void onNearbyConflict(Moment now) {
    press(CONFLICT_PRESSURE, now);
  }

  private void press(int more, Moment now) {
    pressure = Math.clamp((long) pressure + more, 0, 2 * HIGH_PRESSURE);
    if (more > 0 && pressure >= HIGH_PRESSURE) {
      useAnchors(now);
    }
  }

  /** For a time, requests that write go to their anchors, also without a note. */
  public void useAnchors(Moment now) {
    anchorsUntilMillis = now.steadyMillis() + PRESSURE_MILLIS;
  }

  public boolean usesAnchors(Moment now) {
    return now.steadyMillis() < anchorsUntilMillis;
  }

  /** How many requests have come here for their anchors since the last call, by quarter. */
  public List<Long> takeArrived() {
    var taken = Arrays.stream(arrived).boxed().toList();
    Arrays.fill(arrived, 0);
    return taken;
  }

  /** A holder that this node has only passed over stays noted for longer, because its choice would be refused again. */
  Optional<Course.Way> wayToHolder(int anchor, NodeId choice, EventContext context) {
    long now = context.now().steadyMillis();
    while (!holders.isEmpty() && holders.firstEntry().getValue().atMillis + NOTE_MILLIS <= now) {
      holders.pollFirstEntry();
    }
    var named = holders.isEmpty() ? null : holders.get(anchor);
    if (named == null) {
      return Optional.empty();
    }
    var holder = named.way.executor();
    return now < named.atMillis + HOLDER_MILLIS
        || first(anchor, List.of(holder, choice)::contains, context).equals(holder)
            ? Optional.of(named.way)
            : Optional.empty();
  }

  void noteHolder(int anchor, Course.Way way, Moment now) {
    holders.putLast(anchor, new Named(way, now.steadyMillis()));
  }

  void forgetHolder(int anchor) {
    holders.remove(anchor);
  }

  /** The least anchor that is noted for any of the keys. */
  public OptionalInt anchor(List<Key> keys, Moment now) {
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < keys.size() && !notes.isEmpty(); i++) {
      var note = notes.get(keys.get(i));
      least = note != null && note.untilMillis > now.steadyMillis() ? Math.min(least, note.anchor) : least;
    }
    return least == Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of(least);
  }

  public void note(Key key, int anchor, Moment now) {

    notes.putLast(key,
        new Note(Math.min(anchor, anchor(List.of(key), now).orElse(anchor)), now.steadyMillis() + NOTE_MILLIS));
    while (notes.size() > MOST_NOTES || notes.firstEntry().getValue().untilMillis <= now.steadyMillis()) {
      notes.pollFirstEntry();
    }
  }
}
