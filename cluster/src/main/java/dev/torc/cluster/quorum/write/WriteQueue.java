package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The plain writes of one event loop, by key. A write waits here for two reasons:
 *
 * <ul>
 * <li><b>Order.</b> A connection may send several {@code SET}s of a key at once. They form a {@link Line}.
 * <li><b>Sharing.</b> Plain writes, and those that ask their replicas, wait for the running ones with equal terms. They
 * then share a few {@link WriteCoordination}s, so a hot key needs few actors. They stop waiting if those are late.
 * </ul>
 */
public final class WriteQueue {
  /** Of the shared operations with equal terms that start together. */
  private static final int MAX_TOGETHER = 4;

  /**
   * @param holder the replica that must acknowledge the write; null if any may
   * @param number in the order of arrival
   */
  record Waiting(Request.Write write, NodeId holder, ReplyTarget target, Line line, long number, long sinceMillis) {}

  /** Writes that keep their order. At most one operation has any of them, and the rest waits for its end. */
  static final class Line {
    private final long id;
    private final Deque<Waiting> waiting = new ArrayDeque<>(1);

    private Line(long id) {
      this.id = id;
    }

    private long firstNumber() {
      return waiting.getFirst().number;
    }
  }

  private static final class OfKey {
    /** Those that wait or run. */
    private final Map<Long, Line> lines = new TreeMap<>();
    /** The lines that no operation has. */
    private final List<Line> later = new ArrayList<>(1);
    private final Map<WriteCoordination, List<Line>> running = new LinkedHashMap<>();
    /** Of the running ones. */
    private final List<WriteCoordination> shared = new ArrayList<>(1);
    private boolean isStarting;
    private boolean hasChanged;
  }

  private final BiPredicate<Request.Write, EventContext> isContended;
  private final BiPredicate<Request.Write, EventContext> isProven;
  private final Map<Key, OfKey> keys = new LinkedHashMap<>();
  private long arrived;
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
    long id = lineOf(write, target);
    var begun = keys.get(write.key()) instanceof OfKey it ? it.lines.get(id) : null;
    var line = begun == null ? new Line(id) : begun;
    var added = new Waiting(write, holder, target, line, arrived++, context.now().steadyMillis());
    if (id == Request.Write.NO_LINE && !shares(added, context)) {
      WriteCoordination.startAlone(added, this, context);
      return;
    }
    line.waiting.add(added);
    waiting++;
    if (begun != null) {
      return;
    }
    var queue = keys.computeIfAbsent(write.key(), unknown -> new OfKey());
    if (id != Request.Write.NO_LINE) {
      queue.lines.put(id, line);
    }
    queue.later.add(line);
    if (gathering(added, queue.shared) > 0 && shares(added, context)) {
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
    return it.write.isPlain() || WriteCoordination.meansOf(it, this, context) != WriteCoordination.Means.OWN_STORE;
  }

  /** For how many of these operations a write that shares would wait. */
  private static long gathering(Waiting it, List<WriteCoordination> operations) {
    return operations.stream().filter(operation -> operation.gathers(it.write.terms())).count();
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
    var shared = new ArrayList<WriteCoordination>(1);
    var lines = new ArrayList<>(queue.later);
    lines.sort(Comparator.comparingLong(Line::firstNumber));
    queue.later.clear();
    for (var line : lines) {
      var first = line.waiting.getFirst();
      if (!shares(first, context)) {
        ready.add(begin(line, queue));
      } else if (shared.stream().filter(it -> it.admits(first, context)).findFirst()
          .orElse(null) instanceof WriteCoordination joined) {
        queue.running.get(joined).add(line);
        fill(joined, line, context);
      } else if (gathering(first, queue.shared) == 0 && gathering(first, shared) < MAX_TOGETHER) {
        ready.add(begin(line, queue));
        shared.add(ready.getLast());
        fill(ready.getLast(), line, context);
      } else {
        queue.later.add(line);
      }
    }
    queue.shared.addAll(shared);
    return ready;
  }

  private WriteCoordination begin(Line line, OfKey queue) {
    var operation = new WriteCoordination(line.waiting.poll(), this);
    waiting--;
    queue.running.put(operation, new ArrayList<>(List.of(line)));
    return operation;
  }

  private void fill(WriteCoordination operation, Line line, EventContext context) {
    while (line.waiting.peek() instanceof Waiting next && operation.admits(next, context) && shares(next, context)) {
      operation.add(line.waiting.poll());
      waiting--;
    }
  }

  private static void watch(OfKey queue, EventContext context) {
    queue.shared.forEach(running -> running.onAwaited(context));
  }

  /** The write is not performed. It is the next one of its line. */
  void putBack(Waiting it) {
    it.line.waiting.addFirst(it);
    waiting++;
  }

  void onEnded(Key key, WriteCoordination ended, EventContext context) {
    if (keys.get(key) instanceof OfKey queue && queue.running.remove(ended) instanceof List<Line> lines) {
      queue.shared.remove(ended);
      for (var line : lines) {
        if (line.waiting.isEmpty()) {
          queue.lines.remove(line.id);
        } else {
          queue.later.add(line);
        }
      }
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
