package dev.torc.cluster.restore;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The times to which a cluster can be restored from its backups and its streams of changes.
 *
 * <p>
 * A node has a <em>hole</em> at each time that none of its streams covers. A majority of each key's replicas has voted
 * for a committed batch. So the batch is in a stream, unless the nodes with a hole include such a majority. That is a
 * <em>gap</em>. A backup reaches from its copies to the next gap.
 */
public final class Coverage {
  /**
   * The times that a stream covers: those after its beginning, up to its closed time.
   *
   * @param hasLeft whether the node never votes again, so that no hole follows
   */
  public record Log(NodeId node, long beginMillis, long closedMillis, boolean hasLeft) {}

  /**
   * A value that holds until the next one of its history.
   *
   * @param sinceMillis when a node first followed it
   * @param value is read once. A long history of topologies would not fit into memory
   */
  public record Dated<T>(long sinceMillis, Supplier<T> value) {
    public static <T> Dated<T> of(long sinceMillis, T value) {
      return new Dated<>(sinceMillis, () -> value);
    }
  }

  /**
   * A backup from which a replay can begin.
   *
   * @param beganMillis no copy was taken earlier
   * @param copiedMillis no copy was taken later
   */
  public record Base(String name, long beganMillis, long copiedMillis) {}

  /** Both ends are included. */
  public record Range(long fromMillis, long toMillis) {
    public boolean contains(long millis) {
      return fromMillis <= millis && millis <= toMillis;
    }
  }

  /** Times that can be restored from one backup. */
  public record Span(Range times, Base base) {}

  private final long skewMillis;
  private final Map<NodeId, List<Range>> holes = new TreeMap<>();
  private final List<Range> gaps;
  private final List<Span> spans = new ArrayList<>();

  /**
   * @param topologies by epoch
   * @param counts the history of {@link dev.torc.cluster.data.policy.ReplicaCounts#inUse}; empty if no policy has an N
   * @param skewMillis {@code clock.max-skew}
   */
  public Coverage(List<Log> logs, List<Dated<Topology>> topologies, List<Dated<List<Integer>>> counts, long skewMillis,
      List<Base> bases) {
    this.skewMillis = skewMillis;
    var believed = believed(logs);
    for (var log : believed) {
      long last = log.hasLeft ? Times.ALL.toMillis : log.closedMillis;
      var outside = Times.outside(new Range(log.beginMillis + 1, last));
      holes.merge(log.node, outside, (earlier, added) -> Times.inAtLeast(2, List.of(earlier, added)));
    }
    long lastClosed = believed.stream().mapToLong(Log::closedMillis).max().orElse(0);
    var found = List.of(topologies.isEmpty() ? Times.ALL : new Range(lastClosed + 1, Times.ALL.toMillis));
    var inUse = inUse(counts);
    for (int i = 0; i < topologies.size(); i++) {
      found = Times.union(List.of(found, gapsOf(topologies.get(i).value.get(), inForce(topologies, i), inUse)));
    }
    this.gaps = found;
    bases.stream().sorted(Comparator.comparingLong(Base::copiedMillis).thenComparing(Base::name))
        .forEach(base -> reachOf(base).ifPresent(times -> append(new Span(times, base))));
  }

  /** A clock that was far ahead has closed a future time. That stream has still ended before the node's next one. */
  private static List<Log> believed(List<Log> logs) {
    var beginnings = new TreeMap<NodeId, TreeSet<Long>>();
    logs.forEach(log -> beginnings.computeIfAbsent(log.node, _ -> new TreeSet<>()).add(log.beginMillis));
    return logs.stream().map(log -> beginnings.get(log.node).higher(log.beginMillis) instanceof Long next
        ? new Log(log.node, log.beginMillis, Math.min(log.closedMillis, next), log.hasLeft)
        : log).toList();
  }

  /**
   * When a batch may have followed one value of a history. The commit time may be ahead of the executor's clock, and
   * that clock may differ from the one that has dated the value.
   */
  private Range inForce(List<? extends Dated<?>> history, int index) {
    long since = history.get(index).sinceMillis();
    long until = index + 1 < history.size() ? history.get(index + 1).sinceMillis() : Times.ALL.toMillis;
    return new Range(index == 0 ? Times.ALL.fromMillis : Math.min(since, until) - 2 * skewMillis,
        Math.min(Math.max(since, until) + 2 * skewMillis, Times.ALL.toMillis));
  }

  /** When keys may have had each N. 0 is that of the cluster. */
  private Map<Integer, List<Range>> inUse(List<Dated<List<Integer>>> counts) {
    var times = new TreeMap<Integer, List<Range>>();
    times.put(0, List.of(Times.ALL));
    for (int i = 0; i < counts.size(); i++) {
      for (int count : counts.get(i).value.get()) {
        times.merge(count, List.of(inForce(counts, i)), (earlier, added) -> Times.union(List.of(earlier, added)));
      }
    }
    return times;
  }

  /**
   * A batch of a moving slot needs the owners and the next owners, so either would have it. But a node may still follow
   * the epoch before the move, or already the one after it. So each of the two sets must be without a gap.
   */
  private List<Range> gapsOf(Topology topology, Range inForce, Map<Integer, List<Range>> inUse) {
    var found = List.<Range>of();
    for (var count : inUse.entrySet()) {
      var window = Times.inAtLeast(2, List.of(count.getValue(), List.of(inForce)));
      var sets = new ReplicaSets(window);
      for (int slot = 0; !window.isEmpty() && slot < Slot.COUNT; slot = topology.endOfRun(slot)) {
        sets.add(topology.owners().of(slot).first(count.getKey()));
        sets.add(topology.moving().of(slot).first(count.getKey()));
      }
      found = Times.union(List.of(found, sets.found));
    }
    return found;
  }

  /** Finds the gaps of sets of replicas within a window. */
  private final class ReplicaSets {
    private final List<Range> window;
    private final Map<NodeId, List<Range>> holesInWindow = new TreeMap<>();
    private final List<List<Range>> ofSet = new ArrayList<>();
    private List<Range> found = List.of();

    private ReplicaSets(List<Range> window) {
      this.window = window;
    }

    private void add(List<NodeId> replicas) {
      ofSet.clear();
      for (var node : replicas) {
        var own = holesInWindow.computeIfAbsent(node,
            it -> Times.inAtLeast(2, List.of(window, holes.getOrDefault(it, window))));
        if (!own.isEmpty()) {
          ofSet.add(own);
        }
      }
      int majority = replicas.size() / 2 + 1;
      if (ofSet.size() >= majority) {
        found = Times.union(List.of(found, Times.inAtLeast(majority, ofSet)));
      }
    }
  }

  /** A later backup leaves fewer changes to replay, so it takes over from its first time on. */
  private void append(Span span) {
    var earlier = spans.isEmpty() ? null : spans.getLast();
    if (earlier != null && earlier.times.toMillis >= span.times.fromMillis) {
      spans.removeLast();
      if (earlier.times.fromMillis < span.times.fromMillis) {
        spans.add(new Span(new Range(earlier.times.fromMillis, span.times.fromMillis - 1), earlier.base));
      }
    }
    spans.add(span);
  }

  /** Ascending. The last one has no end: it begins where too few streams are closed. */
  public List<Range> gaps() {
    return gaps;
  }

  /** All times that can be restored from this backup, also those that a later backup reaches. */
  public Optional<Range> reachOf(Base base) {
    var gap = gaps.stream().filter(it -> it.toMillis >= base.beganMillis).findFirst().orElseThrow();
    return Optional.of(new Range(base.copiedMillis + skewMillis, gap.fromMillis - 1))
        .filter(it -> it.fromMillis <= it.toMillis);
  }

  /** Ascending, and without overlap. */
  public List<Span> spans() {
    return List.copyOf(spans);
  }

  /** The latest backup that reaches this time. */
  public Optional<Base> baseOf(long millis) {
    return spans.stream().filter(it -> it.times.contains(millis)).map(Span::base).findFirst();
  }

  /** The last time that can be restored. */
  public Optional<Long> latest() {
    return spans.reversed().stream().map(it -> it.times.toMillis).findFirst();
  }

  /** The last earlier time and the first later time that can be restored, as far as they exist. */
  public List<Long> nearest(long millis) {
    return Stream.concat(spans.reversed().stream().map(it -> it.times.toMillis).filter(it -> it < millis).limit(1),
        spans.stream().map(it -> it.times.fromMillis).filter(it -> it > millis).limit(1)).toList();
  }
}
