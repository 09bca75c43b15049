package dev.torc.cluster.commit.level;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplicaCoordination;
import dev.torc.cluster.quorum.operation.ReplicaOrder;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.repair.RepairCoordination;
import dev.torc.protocol.command.option.Level;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Brings what some replicas hold of a key to those that a request will use. It compares their fingerprints, and has a
 * {@link RepairCoordination} make them equal if they differ. So it covers the elements of a collection, which the
 * version of the key does not.
 *
 * <ul>
 * <li>For a level above a majority, the replicas of that level take part. Each majority then contains one that holds
 * what they held. Half of an even N is enough for that, so a local level may need no other data centre.
 * <li>For a session, replicas take part until its {@link ElementProof} is met. One of them, or a majority, then holds
 * all that the session has seen.
 * </ul>
 */
public final class GatherCoordination extends ReplicaCoordination {
  public static final Outcome REPAIRING = new Outcome.Refused(Outcome.Reason.READ_LEVEL,
      "the replicas differ, and are still being repaired");

  private static final int MAX_LOOKS = 48;

  private final Key key;

  /** Empty if one replica is enough. */
  private final Optional<CommitLevel> level;

  /** The level that counts this one replica. */
  private final Level counting;

  /** Whether it may take the longest time for a repair, because its client has set no timeout. */
  private final boolean isOfClient;
  private final ElementProof seen;
  private final Map<NodeId, Long> fingerprints = new LinkedHashMap<>();

  /** The replicas that have had each fingerprint since the start. Each of them held all that it had at the start. */
  private final Map<Long, Set<NodeId>> equal = new LinkedHashMap<>();
  private Place place;

  /** Whether a repair would read many elements. */
  private boolean isLarge;
  private int looks;

  /** The replicas that may become the holder, the best first. */
  private List<NodeId> candidates;

  /** Null unless the replicas differ. */
  private RepairCoordination repair;

  private GatherCoordination(Key key, Optional<CommitLevel> level, Terms terms, ElementProof seen,
      ReplyTarget target) {
    super(target, terms.timeoutMillis());
    this.key = key;
    this.level = level;
    this.counting = terms.level();
    this.isOfClient = terms.timeoutMillis() == 0;
    this.seen = seen;
  }

  public static Coordination of(Request.Gather gather, ReplyTarget target) {
    var level = Optional.of(CommitLevel.MAJORITY).filter(any -> Level.QUORUM.equals(gather.terms().level()));
    return new GatherCoordination(gather.key(), level, gather.terms(), gather.seen(), target);
  }

  public static Coordination of(Key key, CommitLevel level, long timeoutMillis, ReplyTarget target) {
    return new GatherCoordination(key, Optional.of(level), new Terms(Level.QUORUM, 0, timeoutMillis),
        ElementProof.NOTHING_SEEN, target);
  }

  /** A node that is no replica stays with the holder, because a change may need a repair. */
  @Override
  public void start(EventContext context) {
    place = context.place(key);
    track(place.nodes().nodes(), context);
    var order = ReplicaOrder.of(place.nodes().owned(), counting, context);
    if (order.indexOf(context.self()) != 0 && !seen.holders().isEmpty() && !context.isSlow(seen.holders().getFirst())) {
      order = order.from(seen.holders().getFirst());
    }
    candidates = order.nodes().subList(0, order.live());
    if (level.isPresent()) {
      askRestOrRefuse(context);
    } else if (candidates.isEmpty()) {
      finish(order.size() == 0
          ? Refusals.nothingLocal(Outcome.Reason.READ_LEVEL, context)
          : Refusals.readLevel(counting, 1, 0, order.size()), context);
    } else {
      ask(placeOf(candidates.getFirst()), context);
      context.lateAfter(this, context.expectedMillis(candidates.getFirst()));
    }
  }

  private void askRestOrRefuse(EventContext context) {
    askRest(context);
    if (openCalls() == 0) {
      onTimeout(context);
    }
  }

  @Override
  protected void ask(int index, EventContext context) {
    ask(index, StoreStep.Look.atOutline(key), context);
  }

  /** A majority holds a committed batch only after its locks. A single holder has the session's writes merged. */
  @Override
  public long lockPatienceMillis(EventContext context) {
    boolean isAtHolder = Long.bitCount(asked()) == 1 && !seen.withMajority() && seen.holders().equals(nodes(asked()));
    return level.isEmpty() && (!seen.isNeeded() || isAtHolder) ? 0 : Long.MAX_VALUE;
  }

  @Override
  public void onLate(EventContext context) {
    if (repair == null) {
      askRestOrRefuse(context);
    }
  }

  @Override
  protected void onAnswer(int index, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING) {
      ask(index, context);
      return;
    }
    if (!(answer.content() instanceof StoreAnswer.Seen it)) {
      askRestOrRefuse(context);
      return;
    }
    var replica = node(index);
    long fingerprint = it.summary().fingerprint(key, it.record());
    fingerprints.put(replica, fingerprint);
    equal.computeIfAbsent(fingerprint, any -> new TreeSet<>()).add(replica);
    isLarge |= it.summary().count() > Summary.FEW;
    if (isEnough(equal.get(fingerprint), context)) {
      conclude(equal.get(fingerprint), fingerprint, context);
    } else if (isEnough(fingerprints.keySet(), context)) {
      onDifference(replica, context);
    } else {
      askRestOrRefuse(context);
    }
  }

  /** Replicas of a busy key differ at most moments. So they are asked again for a while, before a long repair. */
  private void onDifference(NodeId replica, EventContext context) {
    if (isLarge && ageMillis(context) < hedgeMillis(fingerprints.keySet(), 0, context)
        && looks++ < MAX_LOOKS) {
      (looks == 1 ? fingerprints.keySet() : List.of(replica)).forEach(node -> ask(placeOf(node), context));
    } else {
      context.dropCalls(this);
      if (isOfClient) {
        allowUpTo(context.config().maxTimeoutMillis(), context.config());
      }
      repair = new RepairCoordination(key, List.copyOf(fingerprints.keySet()), leftMillis(context), this::onRepaired);
      if (level.filter(it -> !it.isMajority()).isPresent()) {
        repair.awaitAll();
      }
      context.open(repair);
    }
  }

  @Override
  protected void onFailure(int index, EventContext context) {
    askRestOrRefuse(context);
  }

  @Override
  protected Optional<Consumer<EventContext>> restart() {
    return Optional.of(context -> context
        .open(new GatherCoordination(key, level, new Terms(counting, 0, leftMillis(context)), seen, target())));
  }

  private void onRepaired(Set<NodeId> repaired, EventContext context) {
    fingerprints.keySet().retainAll(repaired);
    if (context.isOpen(this) && isEnough(repaired, context)) {
      conclude(repaired, 0, context);
    } else if (context.isOpen(this)) {
      onTimeout(context);
    }
  }

  /** Whether the goal is reached if these replicas are equal. */
  private boolean isEnough(Set<NodeId> replicas, EventContext context) {
    var whole = whole(replicas);
    boolean hasMajority = place.hasMajority(whole);
    boolean hasTarget = level.isPresent()
        ? (hasMajority || meetsEachMajority(whole)) && LevelCheck.isReached(level.get(), place, whole, context.ring())
        : holder(fingerprints.keySet()).filter(replicas::contains).isPresent();
    boolean hasHolders = !seen.holders().isEmpty() && seen.holders().stream().allMatch(whole)
        && (hasMajority || !seen.withMajority());
    return hasTarget && (!seen.isNeeded() || hasHolders || (seen.isOnQuorum() && hasMajority)
        || (seen.fingerprint() != 0
            && !Collections.disjoint(replicas, equal.getOrDefault(seen.fingerprint(), Collections.emptySet())))
        || place.nodes().nodes().stream().allMatch(whole));
  }

  private boolean meetsEachMajority(Predicate<NodeId> replicas) {
    return !place.nodes().isMoving() && !place.hasMajority(replicas.negate());
  }

  /** Those that have answered with all that they have acknowledged. */
  private Predicate<NodeId> whole(Set<NodeId> replicas) {
    return replica -> replicas.contains(replica)
        && !(place.nodes().isOwner(replica) && has(catchingUp(), placeOf(replica)));
  }

  private Optional<NodeId> holder(Set<NodeId> among) {
    return candidates.stream().filter(among::contains).findFirst();
  }

  private void conclude(Set<NodeId> replicas, long fingerprint, EventContext context) {
    finish(new Outcome.Gathered(new ElementProof(true, holder(replicas).stream().toList(), false, fingerprint,
        place.hasMajority(whole(replicas)))), context);
  }

  /** The repair of a large collection may take long, so its executor asks for more time. */
  @Override
  public void onTimeout(EventContext context) {
    if (repair != null && leftMillis(context) == 1 && level.filter(it -> !it.isMajority()).isPresent()) {
      finish(REPAIRING, context);
      return;
    }
    var wanted = level.map(CommitLevel::level).orElse(Level.ONE);
    finish(seen.isNeeded()
        ? Refusals.noHolder()
        : Refusals.readAnswers(wanted, wanted.required(place.nodes().owners()),
            (int) fingerprints.keySet().stream().filter(whole(fingerprints.keySet())).count(), ""),
        context);
  }
}
