package dev.torc.cluster.quorum.repair;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.ElementSums;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.CursorRange;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Makes the live elements of one range of places equal. Replicas compare the checksums of its parts, and each part that
 * differs becomes a range of its own. A range with few elements is listed instead. The records of the elements that
 * differ are then fetched piece by piece, tombstones included, and merged everywhere.
 */
final class RangeRepair extends Coordination {

  private static final int PARTS = 16;
  private static final int MOST_LISTED = 16;
  private static final int PAGE = 500;

  /** A range behind an answer that has ended early is divided into no more ranges at once. */
  private static final int MOST_PIECES = 1_024;

  private final RepairCoordination repair;
  private final ValueType type;
  private final CursorRange range;
  private final long bytes;
  private final Set<NodeId> awaited = new LinkedHashSet<>();
  private final Map<NodeId, StoreAnswer> answers = new LinkedHashMap<>();
  private final List<RangeRepair> next = new ArrayList<>(0);

  /** The elements that differ and are not fetched yet, with their sizes. */
  private final TreeMap<Bytes, Long> differing = new TreeMap<>();

  private StoreStep step;

  private RangeRepair(RepairCoordination repair, ValueType type, CursorRange range, StoreStep first, long bytes) {
    super(new ReplyTarget.None(), repair.mostMillis);
    this.repair = repair;
    this.type = type;
    this.range = range;
    this.step = first;
    this.bytes = bytes;
  }

  /** @param elements the most that a replica has */
  static RangeRepair ofAll(RepairCoordination repair, ValueType type, long elements) {
    return new RangeRepair(repair, type, CursorRange.ALL, elements <= MOST_LISTED
        ? page(repair.key, new Selected.Page(type, 0, PAGE))
        : new StoreStep.SumElements(repair.key, type, CursorRange.ALL,
            elements <= PAGE ? PARTS : StoreStep.SumElements.MOST_PARTS),
        0);
  }

  private static StoreStep page(Key key, Selected.Page page) {
    return new StoreStep.Look(key, page, Outlines.thresholdFor(PAGE));
  }

  private RangeRepair summing(CursorRange part, int parts) {
    return new RangeRepair(repair, type, part,
        new StoreStep.SumElements(repair.key, type, part, Math.min(parts, part.width())), 0);
  }

  private RangeRepair listing(CursorRange part, int elements, long expectedBytes) {
    return new RangeRepair(repair, type, part,
        page(repair.key, new Selected.Page(type, part.first(), elements)), expectedBytes);
  }

  /** What its elements are expected to take in memory. */
  long bytes() {
    return bytes;
  }

  boolean awaits(NodeId replica) {
    return awaited.contains(replica);
  }

  @Override
  public long lockPatienceMillis(EventContext context) {
    return 0;
  }

  @Override
  public void start(EventContext context) {
    // An outline has the whole name of its element, and that may be as large as a value.
    askWithRoom(step, Math.min(bytes, Selected.Page.MAX_BYTES), context);
  }

  /** False if it waits for {@link #onRoom}. */
  private boolean askWithRoom(StoreStep read, long answerBytes, EventContext context) {
    boolean hasRoom = context.values().reserve(this, answerBytes * repair.replicas().size(), context);
    if (hasRoom) {
      repair.onFetching(answerBytes, context);
      ask(read, repair.replicas(), context);
    }
    return hasRoom;
  }

  private void ask(StoreStep following, Collection<NodeId> replicas, EventContext context) {
    step = following;
    awaited.addAll(replicas);
    answers.clear();
    awaited.forEach(replica -> context.ask(this, replica, following));
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    repair.onHeard(replica, context);
    if (answer instanceof StoreAnswer.Failed) {
      onFailure(replica, Failure.LOST, context);
    } else if (awaited.remove(replica)) {
      answers.put(replica, answer.content());
      goOn(context);
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    repair.onFailure(replica, failure, context);
  }

  void without(NodeId replica, EventContext context) {
    answers.remove(replica);
    if (awaited.remove(replica)) {
      goOn(context);
    }
  }

  private void goOn(EventContext context) {
    if (awaited.isEmpty()) {
      switch (step) {
        case StoreStep.SumElements asked -> onSums(asked.parts());
        case StoreStep.Look asked -> onListed();
        case StoreStep.Fetch asked -> onFetched(context);
        default -> answers.clear();
      }
    }
    if (awaited.isEmpty() && differing.isEmpty()) {
      context.end(this);
      repair.onEnded(this, next, context);
    } else if (awaited.isEmpty()) {
      answers.clear();
      if (differing.keySet().stream().mapToLong(Bytes::size).sum() > Outlines.LARGE_BYTES) {
        context.values().releaseAnswers(this);
      } else {
        context.values().release(this);
      }
      fetchPiece(context);
    }
  }

  @Override
  public void onRoom(EventContext context) {
    if (differing.isEmpty()) {
      start(context);
    } else {
      fetchPiece(context);
    }
  }

  private void fetchPiece(EventContext context) {
    var ids = new ArrayList<Bytes>();
    long pieceBytes = 0;
    for (var each = differing.entrySet().iterator(); each.hasNext() && pieceBytes < Outlines.PIECE_BYTES / 4;) {
      var element = each.next();
      ids.add(element.getKey());
      pieceBytes += element.getValue();
    }
    if (askWithRoom(new StoreStep.Fetch(repair.key, StoreStep.Fetch.NO_LIMIT, false, ids), pieceBytes, context)) {
      ids.forEach(differing::remove);
    }
  }

  private void onSums(int parts) {
    var all = answered(ElementSums.class).stream().filter(it -> it.parts().size() == parts).toList();
    int lastPlace = all.stream().mapToInt(ElementSums::lastPlace).min().orElse(range.last());
    int compared = 0;
    for (; compared < parts && range.part(compared, parts).last() <= lastPlace; compared++) {
      int index = compared;
      compare(range.part(index, parts), all.stream().map(it -> it.parts().get(index)).toList());
    }
    if (compared < parts) {
      // Places are hashes, so the rest is as dense and as different. Narrow parts save a second reading of it.
      var rest = new CursorRange(range.part(compared, parts).first(), range.last());
      int pieces = Math.min(MOST_PIECES, Math.ceilDiv(rest.width(), Math.max(1, (lastPlace - range.first()) / 8 * 7)));
      int partsOfPiece = next.isEmpty() && compared > 0 ? PARTS : StoreStep.SumElements.MOST_PARTS;
      IntStream.range(0, pieces).forEach(piece -> next.add(summing(rest.part(piece, pieces), partsOfPiece)));
    }
  }

  private void compare(CursorRange part, List<ElementSums.Part> sums) {
    if (sums.stream().mapToLong(ElementSums.Part::checksum).distinct().count() > 1) {
      var counts = sums.stream().mapToInt(ElementSums.Part::count).summaryStatistics();
      long mostBytes = sums.stream().mapToLong(ElementSums.Part::bytes).max().orElseThrow();
      // One more element shows where the part ends. If a replica lacks half of a part, checksums save nothing.
      next.add(counts.getMax() <= MOST_LISTED || counts.getMin() < counts.getMax() / 2 || part.width() == 1
          ? listing(part, Math.min(PAGE, counts.getMax() + 1),
              mostBytes + (long) KeyPart.BYTES_OF_A_KEY * counts.getMax())
          : summing(part, PARTS));
    }
  }

  private void onListed() {
    var pages = answered(StoreAnswer.Seen.class);
    int lastPlace = pages.stream().mapToInt(StoreAnswer.Seen::lastPlace).reduce(range.last(), Math::min);
    if (lastPlace < range.last()) {
      next.add(listing(new CursorRange(lastPlace + 1, range.last()), PAGE, bytes));
    }
    pages.stream().flatMap(page -> Selected.upTo(lastPlace, page.record().elements()).stream())
        .filter(it -> pages.stream().anyMatch(page -> !page.record().element(it.id()).equals(it.record())))
        .forEach(it -> differing.merge(it.id(), it.id().size() + it.record().valueBytes(), Math::max));
  }

  private void onFetched(EventContext context) {
    var merged = answered(StoreAnswer.Held.class).stream().map(StoreAnswer.Held::record).reduce(StoredRecord.EMPTY,
        StoredRecord::merge);
    var behind = answers.keySet().stream().filter(node -> !answers.get(node).equals(new StoreAnswer.Held(merged)))
        .toList();
    ask(new StoreStep.Merge(repair.key, merged), behind, context);
  }

  private <A> List<A> answered(Class<A> kind) {
    return answers.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public void onTimeout(EventContext context) {
    repair.onTimeout(context);
  }
}
