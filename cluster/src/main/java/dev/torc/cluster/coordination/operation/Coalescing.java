package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.table.LongTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Request coalescing: requests for a key that come at the same time share one operation. So a hot key costs the
 * replicas no more than a key with one client.
 *
 * <p>
 * <b>The rule.</b> A request only shares an operation that starts after the request has arrived. While one operation on
 * the key runs, later requests wait. When the client of the running one has its answer, one operation starts for all
 * requests that wait. If the running operation is late, the next one starts beside it.
 *
 * <p>
 * A request that comes alone costs one entry in a table, and no memory.
 *
 * @param <R> the kind of the requests
 */
public abstract class Coalescing<R extends Request> {
  /** The receivers of the running operations, by the place of their requests. */
  private final LongTable<ReplyTarget> running = new LongTable<>();
  private final LongTable<Group> next = new LongTable<>();
  private int waiting;

  /** The request whose outcome the receiver gets. */
  protected abstract R request(ReplyTarget target);

  /** Requests that may share an operation have the same place. Few others have it. */
  protected abstract long place(R request);

  protected abstract Terms terms(R request);

  /** Whether one operation can serve both, as far as that is known before its outcome. */
  protected abstract boolean canShare(R one, R other);

  /** The request of the operation that they share. They have the order in which they came. */
  protected abstract R shared(List<R> requests);

  /** The same request within this time. */
  protected abstract R atMost(long millis, R request);

  /** Whether the outcome of the shared operation is also that of the request. If not, it is performed alone. */
  protected abstract boolean isOutcomeOf(R request, Outcome outcome);

  /** The outcome of a request that was performed before another operation took its place, if that one was refused. */
  protected abstract Outcome performedButRefused();

  /** Starts an operation for the request alone. */
  protected abstract void perform(R request, ReplyTarget target, EventContext context);

  /** How many requests wait. */
  public final int waiting() {
    return waiting;
  }

  /** Whether the request waits for an operation that it shares. Otherwise the caller starts it now. */
  public final boolean isJoined(R request, ReplyTarget target, EventContext context) {
    long place = place(request);
    var present = running.find(place);
    if (present == null) {
      running.put(place, target);
      return false;
    }
    if (!canShare(request(present), request)) {
      return false;
    }
    var group = next.find(place);
    if (group == null) {
      group = new Group(place, terms(request));
      next.put(place, group);
      context.open(group);
    }
    group.targets.add(target);
    waiting++;
    return true;
  }

  /** Starts the operation now for which requests of this place wait. */
  public final void flush(long place, EventContext context) {
    if (next.size() > 0 && next.find(place) instanceof Group group) {
      group.begin(context);
    }
  }

  /** The receiver has the outcome of its request. */
  public final void onAnswered(ReplyTarget target, EventContext context) {
    release(place(request(target)), target, context);
  }

  /**
   * An operation needs one more round. If requests wait for the next operation, that one also serves the receivers of
   * this one. Each receiver waits for another operation once at most.
   *
   * @return whether the next operation has started, so that the caller ends without an outcome
   */
  public final boolean isHandedOn(Coordination operation, EventContext context) {
    var group = operation.target() instanceof ReplyTarget.Part part && part.whole() instanceof Coalescing<?>.Group it
        ? it
        : null;
    var receivers = group == null ? List.of(operation.target()) : group.targets;
    boolean hasWaited = group != null && group.performed > 0;
    long place = place(request(receivers.getFirst()));
    if (hasWaited || running.find(place) != receivers.getFirst() || !(next.find(place) instanceof Group following)) {
      return false;
    }
    following.targets.addAll(0, receivers);
    following.performed = receivers.size();
    waiting += group == null ? 1 : 0;
    if (group != null) {
      context.end(group);
    }
    following.begin(context);
    return true;
  }

  private void release(long place, ReplyTarget target, EventContext context) {
    if (running.find(place) == target) {
      running.remove(place);
      flush(place, context);
    }
  }

  /** Requests that wait, and later the operation that they share. */
  private final class Group extends CompositeCoordination {
    private final long place;
    private final List<ReplyTarget> targets = new ArrayList<>();
    private boolean hasBegun;
    /** How many of the first requests another operation has already performed. */
    private int performed;

    private Group(long place, Terms terms) {
      super(new ReplyTarget.None(), terms.timeoutMillis());
      this.place = place;
    }

    @Override
    public void start(EventContext context) {
      context.wakeAfter(this, context.config().speculateAfterMillis());
    }

    /** The running operation is late. */
    @Override
    public void onWake(EventContext context) {
      if (!hasBegun) {
        begin(context);
      }
    }

    private void begin(EventContext context) {
      hasBegun = true;
      next.remove(place);
      running.put(place, targets.getFirst());
      var request = shared(targets.stream().map(Coalescing.this::request).toList());
      perform(terms(request).timeoutMillis() == 0 ? request : atMost(leftMillis(context), request),
          new ReplyTarget.Part(this), context);
    }

    @Override
    public void onPart(Outcome outcome, EventContext context) {
      context.end(this);
      waiting -= targets.size();
      release(place, targets.getFirst(), context);
      for (int i = 0; i < targets.size(); i++) {
        var target = targets.get(i);
        var request = request(target);
        if (isOutcomeOf(request, outcome)) {
          context.reply(target, outcome);
        } else if (i < performed) {
          context.reply(target, performedButRefused());
        } else {
          perform(atMost(leftMillis(context), request), target, context);
        }
      }
    }

    /** The shared operation has a timeout of its own, and always has an outcome. */
    @Override
    public void onTimeout(EventContext context) {
      onWake(context);
    }
  }
}
