package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.time.ByteTime;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The writes that wait for an earlier one of their key. Of consecutive plain writes only the last one is performed, and
 * answers for all. This equals a history in which each of them was replaced at once, before any client read it.
 */
public abstract class WriteQueue extends CompositeCoordination {
  public record Waiting(Request.Write write, ReplyTarget target, long sinceMillis) {
    /**
     * A short wait leaves the write as it is, so that a replica may still combine it with others. A strong write gets
     * no timeout either, because an ordered request with one loses its further time.
     */
    public Request.Write within(Request.Write performed, EventContext context) {
      long waited = context.now().steadyMillis() - sinceMillis;
      long own = write.terms().timeoutMillis();
      long millis = own > 0
          ? own
          : context.config().timeoutMillis()
              + Math.max(ByteTime.millis(performed.valueBytes()), Slowness.extraMillis(write.key(), context));
      return waited < context.config().speculateAfterMillis() || (own == 0 && Level.STRONG.equals(write.level()))
          ? performed
          : performed.within(Math.max(1, millis - waited));
    }
  }

  protected final Deque<Waiting> later = new ArrayDeque<>(2);
  protected final List<Waiting> running = new ArrayList<>(1);
  private final Key key;
  private final Map<Key, WriteQueue> queues;

  /** @param queues has this one from its first write on, while it takes further ones */
  protected WriteQueue(Request.Write first, Map<Key, WriteQueue> queues) {
    super(new ReplyTarget.None(), first.terms().timeoutMillis());
    this.key = first.key();
    this.queues = queues;
  }

  public final void add(Request.Write write, ReplyTarget target, EventContext context) {
    later.add(new Waiting(write, target, context.now().steadyMillis()));
    if (queues.putIfAbsent(key, this) == null) {
      context.open(this);
    }
  }

  protected final void close(EventContext context) {
    queues.remove(key, this);
    context.end(this);
  }

  /**
   * Lets the next plain writes run, and returns the one that replaces them. No other one has more time than it, or it
   * would fail by that UNTIL. All overdue writes fail together.
   */
  protected final Request.Write runPlain(Predicate<Waiting> joins, EventContext context) {
    int replaced = 0;
    long latestMillis = Long.MIN_VALUE;
    do {
      running.add(later.poll());
      long untilMillis = Math.max(context.now().wallMillis() - 1, running.getLast().write.causality().untilMillis());
      if (untilMillis >= latestMillis) {
        latestMillis = untilMillis;
        replaced = running.size();
      }
    } while (!later.isEmpty() && later.peek().write.isPlain() && joins.test(later.peek()));
    putBack(replaced);
    return running.getLast().write;
  }

  /** The running writes from this index on wait again. */
  protected final void putBack(int index) {
    while (running.size() > index) {
      later.addFirst(running.removeLast());
    }
  }
}
