package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * An operation that asks the replicas of one key. It tracks which of them were asked, which answers are open or late,
 * and which replicas are catching up. A node is known by its place, and a set of nodes has one bit for each place.
 */
public abstract class ReplicaCoordination extends Coordination {
  private List<NodeId> nodes;
  private long startedMillis;
  private long asked;
  private long awaited;
  private long locked;
  private long catchingUp;

  protected ReplicaCoordination(ReplyTarget target, long timeoutMillis) {
    super(target, timeoutMillis);
  }

  /** Sends the operation's usual request to this replica. */
  protected abstract void ask(int place, EventContext context);

  protected abstract void onAnswer(int place, StoreAnswer answer, EventContext context);

  protected abstract void onFailure(int place, EventContext context);

  /** Opens the same operation in the present epoch. If empty, a replica with a later epoch counts as lost. */
  protected Optional<Consumer<EventContext>> restart() {
    return Optional.empty();
  }

  /** Comes before the first request. The replicas are asked in this order. */
  protected final void track(List<NodeId> replicas, EventContext context) {
    nodes = replicas;
    startedMillis = context.now().steadyMillis();
  }

  /** The fallback gets the next place. */
  public final void trackFallback(NodeId node) {
    nodes = new ArrayList<>(nodes);
    nodes.add(node);
  }

  public final void ask(int place, StoreStep step, EventContext context) {
    asked |= 1L << place;
    awaited |= 1L << place;
    context.ask(this, node(place), step);
  }

  /** The replicas that {@link #askNext} chooses from. */
  protected long live(EventContext context) {
    return where(context::isLive);
  }

  /** Whether a live replica has not been asked yet. */
  protected final boolean hasMore(EventContext context) {
    return (live(context) & ~asked) != 0;
  }

  protected final void askNext(EventContext context) {
    askEach(Long.lowestOneBit(live(context) & ~asked), context);
  }

  protected final void askRest(EventContext context) {
    askEach(live(context) & ~asked, context);
  }

  protected final void askEach(long places, EventContext context) {
    for (long left = places; left != 0; left &= left - 1) {
      ask(Long.numberOfTrailingZeros(left), context);
    }
  }

  /** While only repairs are open, they may take as long as the slowest of the {@code first} replicas usually takes. */
  protected final void askRestIfLate(ReplicaOrder order, int first, EventContext context) {
    long open = awaited & Quorum.first(order.size());
    long left = open == 0
        ? order.expectedMillis(first, context) - ageMillis(context)
        : order.untilLateMillis(open, Long.numberOfTrailingZeros(~asked), ageMillis(context), context);
    if (left > 0) {
      context.lateAfter(this, left);
    } else {
      context.announce(Effect.Event.ASKED_MORE);
      askRest(context);
    }
  }

  @Override
  public final void onAnswer(NodeId node, StoreAnswer answer, EventContext context) {
    int place = placeOf(node);
    awaited &= ~(1L << place);
    locked &= ~(1L << place);
    catchingUp |= answer instanceof StoreAnswer.CatchingUp ? 1L << place : 0;
    onAnswer(place, answer, context);
  }

  @Override
  public final void onFailure(NodeId node, Failure failure, EventContext context) {
    int place = placeOf(node);
    awaited &= ~(1L << place);
    onFailure(place, context);
  }

  @Override
  public final void onLocked(NodeId replica) {
    locked |= 1L << placeOf(replica);
  }

  @Override
  public final void onMoved(NodeId replica, EventContext context) {
    restart().ifPresentOrElse(open -> {
      context.end(this);
      open.accept(context);
    }, () -> onFailure(replica, Failure.LOST, context));
  }

  protected final void endWhenQuiet(EventContext context) {
    if (openCalls() == 0) {
      context.end(this);
    }
  }

  /** A replica whose answer waits for the end of a lock is not given up. A fallback would not know the batch. */
  protected final long givenUp(int replicas, EventContext context) {
    return where(node -> givesUp(node, startedMillis, context)) & ~locked & Quorum.first(replicas);
  }

  /** How much of the open answers has arrived. */
  protected final long receivingBytes(EventContext context) {
    return nodes(awaited).stream().mapToLong(context.estimates()::receivingBytes).sum();
  }

  protected final long asked() {
    return asked;
  }

  /** The nodes with an open answer. */
  public final long awaited() {
    return awaited;
  }

  protected final long catchingUp() {
    return catchingUp;
  }

  protected final long startedMillis() {
    return startedMillis;
  }

  protected final long ageMillis(EventContext context) {
    return context.now().steadyMillis() - startedMillis;
  }

  protected final NodeId node(int place) {
    return nodes.get(place);
  }

  protected final int placeOf(NodeId node) {
    return nodes.indexOf(node);
  }

  protected final List<NodeId> nodes(long places) {
    return IntStream.range(0, nodes.size()).filter(place -> has(places, place)).mapToObj(nodes::get).toList();
  }

  protected final long where(Predicate<NodeId> test) {
    return Quorum.places(nodes, test);
  }

  protected static boolean has(long places, int place) {
    return (places & 1L << place) != 0;
  }
}
