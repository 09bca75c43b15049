package dev.torc.cluster.coordination.write;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * The plain writes of one event loop, by key. A write waits here for two reasons:
 *
 * <ul>
 * <li><b>Order.</b> A connection may send several {@code SET}s of a key at once. Each waits for the answer to the one
 * before it.
 * <li><b>Sharing.</b> While a write runs, those with equal terms wait, and then share one {@link WriteCoordination}.
 * Those that do not fit into one start at the same time. They stop waiting if the running one is late.
 * </ul>
 */
public final class WriteQueue {
  /**
   * @param holder the replica that must acknowledge the write; null if any may
   * @param line writes of one line keep their order
   */
  record Waiting(Request.Write write, NodeId holder, ReplyTarget target, long line, long sinceMillis) {}

  private static final class OfKey {
    /** Only those for which a write may have to wait. */
    private final List<WriteCoordination> running = new ArrayList<>(1);
    private final Deque<Waiting> later = new ArrayDeque<>(0);
    private boolean isStarting;
    private boolean hasChanged;
  }

  private final BiPredicate<Request.Write, EventContext> isContended;
  private final BiPredicate<Request.Write, EventContext> isProven;
  private final Map<Key, OfKey> keys = new LinkedHashMap<>();
  private int waiting;

  /**
   * @param isContended whether a write should be an ordered request, because plain writes of its key make batches fail
   * @param isProven whether the own store may stamp a write, although it may have lost the slot
   */
  public WriteQueue(BiPredicate<Request.Write, EventContext> isContended,
      BiPredicate<Request.Write, EventContext> isProven) {
    this.isContended = isContended;
    this.isProven = isProven;
  }

  /** What to add to the open operations, so that each write counts once. */
  public int waiting() {
    return waiting;
  }

  void count(int more) {
    waiting += more;
  }

  /** @param holder the replica that must acknowledge the write; null if any may */
  public void add(Request.Write write, NodeId holder, ReplyTarget target, EventContext context) {
    var added = new Waiting(write, holder, target, lineOf(write, target), context.now().steadyMillis());
    if (added.line == Request.Write.NO_LINE && !shares(added, context)) {
      WriteCoordination.startAlone(added, this, context);
      return;
    }
    var queue = keys.computeIfAbsent(write.key(), unknown -> new OfKey());
    queue.later.add(added);
    waiting++;
    if (follows(added, queue.running) || isGathered(added, queue, context)) {
      watch(queue, context);
    } else {
      advance(write.key(), context);
    }
  }

  /** Only overwrites overlap in a pipeline. A peer does not send the line, so its connection stands for it. */
  private static long lineOf(Request.Write write, ReplyTarget target) {
    if (!write.isOverwrite()) {
      return Request.Write.NO_LINE;
    }
    return target instanceof ReplyTarget.Peer peer ? Long.MIN_VALUE | peer.origin() : write.line();
  }

  private boolean shares(Waiting it, EventContext context) {
    return it.write.isPlain() || WriteCoordination.meansOf(it, this, context) == WriteCoordination.Means.LENT_ACTOR;
  }

  private static boolean follows(Waiting it, List<WriteCoordination> operations) {
    return operations.stream().anyMatch(operation -> operation.hasLine(it.line));
  }

  private boolean isGathered(Waiting it, OfKey queue, EventContext context) {
    return queue.running.stream().anyMatch(running -> running.gathers(it.write.terms())) && shares(it, context);
  }

  /** Starts the writes that need not wait any more. One that ends at once continues the loop, and does not recurse. */
  void advance(Key key, EventContext context) {
    var queue = keys.get(key);
    if (queue == null) {
      return;
    }
    queue.hasChanged = true;
    if (queue.isStarting) {
      return;
    }
    queue.isStarting = true;
    while (queue.hasChanged && !queue.later.isEmpty()) {
      queue.hasChanged = false;
      takeReady(queue, context).forEach(context::open);
    }
    queue.isStarting = false;
    if (!queue.later.isEmpty()) {
      watch(queue, context);
    } else if (queue.running.isEmpty()) {
      keys.remove(key);
    }
  }

  private List<WriteCoordination> takeReady(OfKey queue, EventContext context) {
    var ready = new ArrayList<WriteCoordination>(1);
    var waitingLines = new TreeSet<Long>();
    for (int left = queue.later.size(); left > 0; left--) {
      var it = queue.later.poll();
      var shared = ready.reversed().stream().filter(operation -> operation.admits(it, context)).findFirst();
      var others = ready.stream().filter(operation -> !shared.equals(Optional.of(operation))).toList();
      if ((it.line != Request.Write.NO_LINE && waitingLines.contains(it.line)) || follows(it, queue.running)
          || follows(it, others) || (shared.isEmpty() && isGathered(it, queue, context))) {
        queue.later.add(it);
        waitingLines.add(it.line);
      } else {
        shared.ifPresentOrElse(operation -> operation.add(it), () -> ready.add(new WriteCoordination(it, this)));
        waiting--;
      }
    }
    queue.running.addAll(ready);
    return ready;
  }

  private static void watch(OfKey queue, EventContext context) {
    queue.running.forEach(running -> running.onAwaited(context));
  }

  /** The write is not performed, and goes before all that wait. */
  void putBack(Waiting it) {
    keys.get(it.write.key()).later.addFirst(it);
    waiting++;
  }

  void onEnded(Key key, WriteCoordination ended, EventContext context) {
    if (keys.get(key) instanceof OfKey queue && queue.running.remove(ended)) {
      advance(key, context);
    }
  }

  boolean isContended(Request.Write write, EventContext context) {
    return isContended.test(write, context);
  }

  boolean isProven(Request.Write write, EventContext context) {
    return isProven.test(write, context);
  }
}
