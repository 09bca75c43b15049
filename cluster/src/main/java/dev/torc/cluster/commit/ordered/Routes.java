package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Fitness;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.ring.SplitMix64;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.time.Probation;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What a node has learned about where requests go. None of it matters for safety. */
public final class Routes {
  public static final Outcome DECLINED = new Outcome.Refused(Outcome.Reason.BUSY,
      "the executor is unfit, and another replica is not" + Executor.NOTHING_APPLIED);

  /** An executor whose ledger has answered nothing for so long is passed over. */
  static final long SILENT_MILLIS = 200;

  /** After this time without an answer, a question finds out whether the executor's node answers at all. */
  static final long PROBE_MILLIS = SILENT_MILLIS / 2;

  /** Requests are passed on for this time after a conflict, and after each one that another node has then executed. */
  private static final long RIVALRY_MILLIS = 1_000;

  /** Within this time, a node that answers again finds out that it has missed writes. */
  private static final long PROBATION_MILLIS = 1_000;
  private static final int MOST_NOTES = 16_384;
  private static final long NOTE_MILLIS = 60_000;

  /** A node that is not asked cannot answer. So it is tried again after this time. */
  private static final long SILENCE_KEPT_MILLIS = 10_000;

  /** After two requests have met, none counts as alone for this time. */
  private static final long COMPANY_MILLIS = 1_000;

  /** Java has compiled the code of ordered requests after about so many of them. */
  private static final long WARM_REQUESTS = 10_000;

  private record Note(int anchor, long untilMillis) {}

  private final SequencedMap<Key, Note> notes = new LinkedHashMap<>();

  /** Since when a node owes an answer and has sent none. */
  private final Map<NodeId, Long> silentSince = new TreeMap<>();

  /** Of the executors that were down, or have left a request without an answer. */
  private final Map<NodeId, Probation> failed = new TreeMap<>();

  /** The request that began last; null after its end. */
  private Coordination latest;
  private final long[] arrived = new long[Fitness.ALL_QUARTERS];
  private int open;
  private long ended;
  private long aloneFromMillis = Long.MIN_VALUE;
  private long rivalUntilMillis = Long.MIN_VALUE;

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
    return first(anchor,
        node -> !passedOver.contains(node) && (node.equals(context.self()) || isTrusted(node, context)), context);
  }

  private static NodeId first(int anchor, Predicate<NodeId> among, EventContext context) {
    var best = context.self();
    int least = Integer.MAX_VALUE;
    for (var node : executors(context.ring().preferenceList(anchor))) {
      int reluctance = context.fitness(node).reluctance(anchor);
      if (reluctance < least && among.test(node)) {
        best = node;
        least = reluctance;
      }
    }
    return best;
  }

  /**
   * The node that gets a request which has arrived here; this one if it runs here. A node that only stands in for
   * another executor, and whose batches meet conflicts, passes its requests on. If the first executor is silent towards
   * this node, they go through a third one, which may reach it.
   */
  NodeId handOver(Request.Execute request, EventContext context) {
    var self = context.self();
    Predicate<NodeId> answers = node -> context.isLive(node) && silentMillis(node, context.now()) < SILENT_MILLIS;
    return switch (request.passing()) {
      case NEVER -> self;
      case ALLOWED -> context.now().steadyMillis() < rivalUntilMillis
          && !first(request.anchor(), any -> true, context).equals(self)
              ? first(request.anchor(), answers.and(node -> !node.equals(self)), context)
              : self;
      case ONCE -> first(request.anchor(), answers.or(self::equals), context);
      case TWICE -> {
        // If this node has passed it on, then no other one executes.
        rivalUntilMillis = Long.MIN_VALUE;
        yield self;
      }
    };
  }

  /** Another batch or write has been in the way of a batch of this node. */
  void onConflict(Moment now) {
    rivalUntilMillis = now.steadyMillis() + RIVALRY_MILLIS;
  }

  void onHandedOver(boolean isAnswered, Moment now) {
    rivalUntilMillis = isAnswered && now.steadyMillis() < rivalUntilMillis
        ? now.steadyMillis() + RIVALRY_MILLIS
        : Long.MIN_VALUE;
  }

  /** A node that was down does not know yet what it has missed, so it is on probation like a silent one. */
  private boolean isTrusted(NodeId node, EventContext context) {
    if (!context.isLive(node) || silentMillis(node, context.now()) >= SILENT_MILLIS) {
      onFailed(node, context.now());
    }
    return !(failed.get(node) instanceof Probation it && it.lasts(context.now()));
  }

  /** Whether a live owner of the anchor is fitter to execute than this node. */
  public static boolean hasFitter(int anchor, EventContext context) {
    int own = context.fitness(context.self()).reluctance(anchor);
    return own > 0 && context.ring().preferenceList(anchor).owned().nodes().stream()
        .anyMatch(node -> context.isLive(node) && context.fitness(node).reluctance(anchor) < own);
  }

  void onFailed(NodeId executor, Moment now) {
    failed.computeIfAbsent(executor, first -> new Probation(PROBATION_MILLIS)).onFault(now);
  }

  /** A request runs here. */
  void onArrived(Request.Execute request) {
    arrived[Fitness.quarterOf(request.anchor())] += request.sending() == Request.Sending.NEARBY ? 0 : 1;
  }

  /** How many requests have come here for their anchors since the last call, by quarter. */
  public List<Long> takeArrived() {
    var taken = Arrays.stream(arrived).boxed().toList();
    Arrays.fill(arrived, 0);
    return taken;
  }

  /** How many requests of this event loop are in flight. */
  int open() {
    return open;
  }

  boolean isCold() { return ended < WARM_REQUESTS; }

  void onBegun(Coordination request, Moment now) {
    open++;
    if (latest != null) {
      aloneFromMillis = now.steadyMillis() + COMPANY_MILLIS;
    }
    latest = request;
  }

  void onEnded(Coordination request) {
    open--;
    ended++;
    latest = latest == request ? null : latest;
  }

  /** Whether requests have lately come one at a time, and have met none of another executor. */
  boolean isAlone(Moment now) {
    return now.steadyMillis() >= aloneFromMillis;
  }

  /** The least anchor that is noted for any of the keys. */
  OptionalInt anchor(List<Key> keys, Moment now) {
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < keys.size() && !notes.isEmpty(); i++) {
      var note = notes.get(keys.get(i));
      least = note != null && note.untilMillis > now.steadyMillis() ? Math.min(least, note.anchor) : least;
    }
    return least == Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of(least);
  }

  void note(Key key, int anchor, Moment now) {
    aloneFromMillis = now.steadyMillis() + COMPANY_MILLIS;
    notes.putLast(key,
        new Note(Math.min(anchor, anchor(List.of(key), now).orElse(anchor)), now.steadyMillis() + NOTE_MILLIS));
    while (notes.size() > MOST_NOTES || notes.firstEntry().getValue().untilMillis <= now.steadyMillis()) {
      notes.pollFirstEntry();
    }
  }

  void onLate(NodeId node, long askedMillis) {
    silentSince.merge(node, askedMillis, Math::min);
  }

  public void onAnswer(NodeId node) {
    if (!silentSince.isEmpty()) {
      silentSince.remove(node);
    }
  }

  /** For how long the node has been late; 0 if it is not. */
  long silentMillis(NodeId node, Moment now) {
    var since = silentSince.isEmpty() ? null : silentSince.get(node);
    if (since != null && now.steadyMillis() - since > SILENCE_KEPT_MILLIS) {
      silentSince.remove(node);
      return 0;
    }
    return since == null ? 0 : Math.max(1, now.steadyMillis() - since);
  }
}
