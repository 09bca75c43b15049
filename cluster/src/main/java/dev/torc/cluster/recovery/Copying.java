package dev.torc.cluster.recovery;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.upkeep.TaskContext;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Copies the records of a stretch, or of some of its slots, from the other replicas. One replica sends all its records,
 * page by page. The others only compare the hashes of these records with their trees, and send the slots that differ.
 * So each record is read by one replica and sent once. Different stretches use different replicas for the full copy. A
 * replica whose trees cannot be compared sends all its records, too.
 */
final class Copying {
  /** After this many slots, another replica sends the full copy. */
  private static final int SLOTS_A_TURN = 16;

  private final Stretch stretch;
  private final List<SlotRange> ranges;
  /** The replicas that may send the full copy, the current one first. */
  private final ArrayDeque<NodeId> fullSources = new ArrayDeque<>();
  /**
   * What each replica still has to send. A replica that has sent everything stays in the map. A replica that failed is
   * removed.
   */
  private final TreeMap<NodeId, Remaining> remaining = new TreeMap<>();
  private final TreeSet<NodeId> catchingUp = new TreeSet<>();
  private SlotSums sums;
  private boolean isStored = true;

  /** The next page of one replica, and the ranges after its own. */
  private static final class Remaining {
    private final ArrayDeque<SlotRange> ranges;
    private ScanPoint from;

    private Remaining(List<SlotRange> ranges) {
      this.ranges = new ArrayDeque<>(ranges);
      begin();
    }

    private void begin() {
      from = ranges.isEmpty() ? ScanPoint.END : new ScanPoint(ranges.getFirst().from(), 0);
    }

    private void onPage(ScanPoint next) {
      from = next;
      if (next.isEnd()) {
        ranges.removeFirst();
        begin();
      }
    }
  }

  /** @param ranges the part of the stretch to copy; this node has the rest already */
  Copying(Stretch stretch, List<SlotRange> ranges) {
    this.stretch = stretch;
    this.ranges = ranges;
  }

  void begin(TaskContext context) {
    var live = new ArrayList<>(stretch.sources().stream().filter(context::isLive).toList());
    Collections.rotate(live, -stretch.range().from() / SLOTS_A_TURN);
    fullSources.addAll(live);
    startFullCopy(context);
  }

  /** If a replica fails during the full copy, its records stay. The hashes are computed again with the next replica. */
  private void startFullCopy(TaskContext context) {
    if (fullSources.isEmpty()) {
      end(context);
      return;
    }
    sums = new SlotSums(ranges);
    remaining.put(fullSources.peek(), new Remaining(ranges));
    requestPages(context);
  }

  private void requestPages(TaskContext context) {
    var incoming = new ArrayList<StoreStep.Merge>();
    for (var source : List.copyOf(remaining.keySet())) {
      var next = remaining.get(source);
      if (!next.from.isEnd()) {
        stretch.askForPage(source, next.ranges.getFirst(), next.from, context,
            answer -> onPage(source, answer, incoming));
      }
    }
    stretch.thenStore(later -> store(incoming, later));
  }

  private void onPage(NodeId source, StoreAnswer answer, List<StoreStep.Merge> incoming) {
    note(source, answer);
    if (!(answer.content() instanceof SlotAnswer.Records page) || !take(source, page, incoming)) {
      remaining.remove(source);
    }
  }

  private void note(NodeId source, StoreAnswer answer) {
    if (answer instanceof StoreAnswer.CatchingUp) {
      catchingUp.add(source);
    }
  }

  /** Returns false if a record cannot be decoded. */
  private boolean take(NodeId source, SlotAnswer.Records page, List<StoreStep.Merge> incoming) {
    try {
      for (var kept : page.records()) {
        var merge = new StoreStep.Merge(kept.key(), RecordCodec.decode(kept.record().array()));
        incoming.add(merge);
        if (source.equals(fullSources.peek())) {
          sums.add(merge.key(), merge.incoming());
        }
      }
    } catch (MalformedException broken) {
      return false;
    }
    remaining.get(source).onPage(page.next());
    return true;
  }

  private void store(List<StoreStep.Merge> incoming, TaskContext context) {
    if (incoming.isEmpty()) {
      goOn(context);
      return;
    }
    stretch.tookIn(incoming.size());
    for (var merge : incoming) {
      stretch.ask(context.self(), merge, context, answer -> isStored &= answer instanceof StoreAnswer.Merged);
    }
    stretch.then(this::goOn);
  }

  private void goOn(TaskContext context) {
    var fullSource = fullSources.peek();
    if (!isStored) {
      stretch.fail(context);
    } else if (remaining.values().stream().anyMatch(it -> !it.from.isEnd())) {
      requestPages(context);
    } else if (fullSource != null && !remaining.containsKey(fullSource)) {
      fullSources.remove();
      startFullCopy(context);
    } else if (fullSource != null) {
      compare(fullSource, context);
    } else {
      end(context);
    }
  }

  /**
   * Compares with all other replicas, also with those that failed to send a full copy. Their trees may still show what
   * they hold.
   */
  private void compare(NodeId fullSource, TaskContext context) {
    fullSources.clear();
    var others = stretch.sources().stream().filter(it -> !it.equals(fullSource) && context.isLive(it)).toList();
    var scope = stretch.scope(context);
    if (others.isEmpty()) {
      end(context);
      return;
    }
    if (scope.isEmpty()) {
      others.forEach(source -> remaining.put(source, new Remaining(ranges)));
      requestPages(context);
      return;
    }
    for (var source : others) {
      stretch.compare(source, scope.get(), sums, context, answer -> onCompared(source, answer));
    }
    stretch.then(this::goOn);
  }

  private void onCompared(NodeId source, StoreAnswer answer) {
    note(source, answer);
    remaining.put(source, new Remaining(answer.content() instanceof TreeAnswer.Compared compared
        ? sums.differing(compared.nodes())
        : ranges));
  }

  private void end(TaskContext context) {
    if (stretch.areEnough(remaining::containsKey, catchingUp::contains, context)) {
      stretch.complete(context);
    } else {
      stretch.fail(context);
    }
  }
}
