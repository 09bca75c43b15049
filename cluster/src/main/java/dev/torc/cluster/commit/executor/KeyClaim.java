package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Has the replicas of some keys refuse the writes of other executors, and renews that until it is released. Of two
 * claims, the earlier one counts. The claim is <em>granted</em> when no earlier claim and no undecided write is in the
 * way at a majority, and at the own replica.
 *
 * <p>
 * Safety does not depend on a claim, because the votes check all that was read. So a silent replica counts as agreeing.
 */
public final class KeyClaim extends Coordination {
  private static final long RENEW_MILLIS = 500;
  /** If this node dies, an ordered request of another one outlasts its claims. */
  private static final long CLAIM_MILLIS = 3_000;
  /** How soon it asks again while a write is undecided, and while long work is in the way. */
  private static final long LOCK_PAUSE_MILLIS = 5;
  static final long LONG_PAUSE_MILLIS = 100;

  public enum State {
    PENDING,
    BEHIND_LONG_WORK,
    GRANTED
  }

  private final BatchStep.Claim claim;
  private final boolean isLong;
  private final BiConsumer<State, EventContext> onDecided;
  private State state = State.PENDING;

  // Of the last question.
  private List<Place> places = List.of();
  private final List<NodeId> awaited = new ArrayList<>();
  private final List<NodeId> objecting = new ArrayList<>(0);
  private boolean hasMetLongWork;
  private long nextMillis;

  /**
   * @param id a later claim with this id replaces this one
   * @param executor its batches pass
   * @param onDecided gets {@code BEHIND_LONG_WORK} after each such answer, and {@code GRANTED} once
   */
  public KeyClaim(long id, long sinceMillis, int executor, List<Key> keys, long timeoutMillis,
      BiConsumer<State, EventContext> onDecided) {
    this(new BatchStep.Claim(id, sinceMillis, executor, keys, CLAIM_MILLIS), true, timeoutMillis, onDecided);
  }

  private KeyClaim(BatchStep.Claim claim, boolean isLong, long timeoutMillis,
      BiConsumer<State, EventContext> onDecided) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.claim = claim;
    this.isLong = isLong;
    this.onDecided = onDecided;
  }

  /** A short request does not wait for its claim, and does not renew it. */
  static KeyClaim ofShort(Request.Execute request, int executor, List<Key> keys, long millis) {
    return new KeyClaim(new BatchStep.Claim(request.id(), request.deadlineMillis(), executor, keys, millis), false,
        millis, (state, context) -> {});
  }

  State state() {
    return state;
  }

  @Override
  public void start(EventContext context) {
    if (!isLong) {
      state = State.GRANTED;
      tell(claim, context);
      context.end(this);
      return;
    }
    context.dropCalls(this);
    places = claim.keys().stream().map(context::place).toList();
    objecting.clear();
    hasMetLongWork = false;
    awaited.clear();
    BatchHeader.replicas(places).stream().filter(context::isLive).forEach(awaited::add);
    awaited.forEach(replica -> context.ask(this, replica, new BatchStep.LongClaim(claim)));
    wakeAfter(Math.min(RENEW_MILLIS, hedgeMillis(awaited, 0, context)), context);
  }

  private void renew(EventContext context) {
    tell(claim, context);
    wakeAfter(RENEW_MILLIS, context);
  }

  private void tell(BatchStep.Claim told, EventContext context) {
    BatchHeader.replicas(claim.keys().stream().map(context::place).toList()).stream().filter(context::isLive)
        .forEach(replica -> context.tell(replica, isLong ? new BatchStep.LongClaim(told) : told));
  }

  private void wakeAfter(long millis, EventContext context) {
    nextMillis = context.now().steadyMillis() + millis;
    context.wakeAfter(this, millis);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    awaited.remove(replica);
    if (answer instanceof BatchAnswer.Conflicting it) {
      objecting.add(replica);
      hasMetLongWork |= it.conflicts().stream().anyMatch(conflict -> conflict.kind() == Conflict.Kind.LONG);
    }
    if (objecting.contains(context.self()) || !hasMajorities(node -> !objecting.contains(node))) {
      onObjected(context);
    } else if (!awaited.contains(context.self())
        && hasMajorities(node -> !objecting.contains(node) && !awaited.contains(node))) {
      onGranted(context);
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onAnswer(replica, new StoreAnswer.Confirmed(true), context);
  }

  private boolean hasMajorities(Predicate<NodeId> among) {
    return places.stream().allMatch(place -> place.hasMajority(among));
  }

  private void onObjected(EventContext context) {
    context.dropCalls(this);
    state = hasMetLongWork ? State.BEHIND_LONG_WORK : State.PENDING;
    wakeAfter(hasMetLongWork ? LONG_PAUSE_MILLIS : LOCK_PAUSE_MILLIS, context);
    if (hasMetLongWork) {
      onDecided.accept(state, context);
    }
  }

  private void onGranted(EventContext context) {
    context.dropCalls(this);
    state = State.GRANTED;
    wakeAfter(RENEW_MILLIS, context);
    onDecided.accept(state, context);
  }

  @Override
  public void onWake(EventContext context) {
    if (context.now().steadyMillis() < nextMillis) {
      return;
    }
    if (state == State.GRANTED) {
      renew(context);
    } else if (objecting.isEmpty()) {
      onGranted(context);
    } else {
      start(context);
    }
  }

  /** Also after its end: the replicas keep a claim for some seconds without a renewal. */
  public void release(EventContext context) {
    context.end(this);
    tell(new BatchStep.Claim(claim.request(), claim.deadlineMillis(), claim.executor(), List.of(), 0), context);
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
  }
}
