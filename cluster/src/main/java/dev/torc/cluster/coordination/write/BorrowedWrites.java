package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.CompositeCoordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.time.ByteTime;
import dev.torc.cluster.version.Causality;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Keeps the order of the writes of a key beside a {@link BorrowCoordination}. Two of those may get their dots from
 * different replicas. So one runs at a time, and all later writes of the key wait. Of consecutive plain writes only the
 * last one is performed, and answers for all.
 */
public final class BorrowedWrites {

  private record Waiting(Request.Write write, ReplyTarget target, long sinceMillis) {

    /** A short wait leaves the write as it is, so that a replica may still combine it with others. */
    Request.Write within(Request.Write performed, EventContext context) {
      long waited = context.now().steadyMillis() - sinceMillis;
      long own = write.terms().timeoutMillis();
      long millis = own > 0 ? own : context.config().timeoutMillis() + ByteTime.millis(performed.valueBytes());
      return waited < context.config().speculateAfterMillis()
          ? performed
          : performed.within(Math.max(1, millis - waited));
    }
  }

  private final BiPredicate<Request.Write, EventContext> isContended;
  private final Map<Key, KeyQueue> queues = new LinkedHashMap<>();
  private int waiting;

  /**
   * @param isContended whether a write must be an ordered request, because plain writes of its key make batches fail
   */
  public BorrowedWrites(BiPredicate<Request.Write, EventContext> isContended) {
    this.isContended = isContended;
  }

  /** What to add to the open operations, so that each write counts once. A queue and its write are two of them. */
  public int waiting() {
    return waiting - 2 * queues.size();
  }

  /** Whether the write of a client is performed from here. Otherwise the caller performs it now. */
  public boolean takes(Request.Write write, ReplyTarget target, EventContext context) {
    var present = queues.isEmpty() ? null : queues.get(write.key());
    if (present == null && !mayBorrow(write, context)) {
      return false;
    }
    var queue = present == null ? new KeyQueue(write.key()) : present;
    queue.later.add(new Waiting(write, target, context.now().steadyMillis()));
    waiting++;
    if (present == null) {
      queues.put(write.key(), queue);
      context.open(queue);
    }
    return true;
  }

  private static boolean mayBorrow(Request.Write write, EventContext context) {
    var replicas = context.ring().preferenceList(write.key().slot(), write.terms().replicas());
    return write.isPlain() && wouldForward(write, replicas, context) && !replicas.isMoving()
        && context.format() > Format.THIRD
        && write.level().required(replicas.size()) <= Level.QUORUM.required(replicas.size())
        && !Level.STRONG.equals(write.level()) && !Level.EACH_QUORUM.equals(write.level())
        && context.affinity().coordinator(write) == null;
  }

  private static boolean wouldForward(Request.Write write, PreferenceList replicas, EventContext context) {
    return !replicas.contains(context.self())
        || ((context.isCatchingUp(write.key().slot()) || context.isSlow(context.self())) && replicas.nodes().stream()
            .anyMatch(node -> !node.equals(context.self()) && context.isLive(node) && !context.isSlow(node)));
  }

  private final class KeyQueue extends CompositeCoordination {

    private final Key key;
    private final Deque<Waiting> later = new ArrayDeque<>(2);
    private final List<Waiting> running = new ArrayList<>(1);

    private KeyQueue(Key key) {
      super(new ReplyTarget.None());
      this.key = key;
    }

    @Override
    public void start(EventContext context) {
      while (!later.isEmpty() && !mayBorrow(later.peek().write, context)) {
        forward(later.poll(), context);
      }
      if (later.isEmpty()) {
        queues.remove(key);
        context.end(this);
        return;
      }
      var terms = later.peek().write.terms();
      do {
        running.add(later.poll());
      } while (!later.isEmpty() && later.peek().write.terms().equals(terms) && mayBorrow(later.peek().write, context));
      if (isContended.test(running.getLast().write, context)) {
        order(context);
      } else {
        context.open(new BorrowCoordination(performed(context), new ReplyTarget.Part(this), context));
      }
    }

    private Request.Write performed(EventContext context) {
      return running.getFirst().within(running.getLast().write, context);
    }

    private void order(EventContext context) {
      var last = performed(context);
      context.open(new Request.Write(key, last.content(), false, Causality.BLIND, last.terms().at(Level.STRONG)),
          new ReplyTarget.Part(this));
    }

    /** After a refusal nothing is applied, and the writes that wait would meet the same. */
    @Override
    public void onPart(Outcome outcome, EventContext context) {
      var level = running.getLast().write.level();
      if (outcome.equals(BorrowCoordination.NEEDS_PAST) && (Level.QUORUM.equals(level) || Level.SLOPPY.equals(level))) {
        order(context);
        return;
      }
      if (outcome instanceof Outcome.Refused) {
        Stream.concat(running.stream(), later.stream()).forEach(it -> forward(it, context));
        later.clear();
      } else {
        waiting -= running.size();
        running.forEach(it -> context.reply(it.target, outcome));
      }
      running.clear();
      start(context);
    }

    private void forward(Waiting it, EventContext context) {
      waiting--;
      context.open(it.within(it.write, context), it.target);
    }
  }
}
