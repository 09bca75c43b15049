package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Merges all that one source holds in some parts of a slot range into this node's store. Each place is always in
 * exactly one state: pending, on its way, or stored. A page that a busy store refuses is dropped and becomes pending
 * again, so no page waits in memory.
 *
 * <p>
 * Only the answer to a page tells where the next one begins. So a long rest is cut into parts, which are fetched at the
 * same time. Positions are hashes, so the width of the last page predicts that of the next ones. That also holds within
 * one large collection.
 */
final class Download {
  private static final int MAX_PARTS = 32;
  private static final int PAGES_IN_PART = 4;
  private static final int MILLIS_OF_COMPARED_PAGE = 4;
  /** A store writes so many records or bytes in about a millisecond. */
  private static final int FILL_RECORDS = 128;
  private static final int FILL_BYTES = 256 << 10;

  enum State {
    OPEN,
    DONE,
    SOURCE_FAILED,
    STORE_FAILED
  }

  /** @param after the keys up to this one are stored */
  private record Pending(ScanRanges parts, Optional<Key> after) {
    Pending(ScanRanges parts) {
      this(parts, Optional.empty());
    }
  }

  private final RangeCatchUp catchUp;
  private final NodeId source;
  private final SlotSums stored;
  /** The store gets its keys in their order, as far as possible. */
  private final PriorityQueue<Pending> pending = new PriorityQueue<>(Comparator.comparing(it -> it.parts.first()));
  private final IntFunction<Optional<TreeStep.Scope>> comparable;
  private final Set<Integer> comparedLeaves = new TreeSet<>();
  private final long lostBefore;
  private int open;
  private State result = State.DONE;
  private final Backoff pauses = new Backoff(CopyWindow.QUEUE_MILLIS, CatchUp.LOOK_MILLIS);
  private long notBeforeMillis;
  private boolean hasReceived;
  /** Since when the source has refused or lost each page. */
  private OptionalLong busySinceMillis = OptionalLong.empty();

  /**
   * @param stored gets each record that the store has taken
   * @param comparable the scope of a leaf of which this node may hold most records already
   */
  Download(RangeCatchUp catchUp, NodeId source, ScanRanges parts, SlotSums stored,
      IntFunction<Optional<TreeStep.Scope>> comparable) {
    this.comparable = comparable;
    this.catchUp = catchUp;
    this.source = source;
    this.stored = stored;
    this.lostBefore = catchUp.lostPages(source);
    pending.add(new Pending(parts));
  }

  State state() {
    return open > 0 || hasPending() ? State.OPEN : result;
  }

  /** Whether pages are still to be asked for. */
  boolean hasPending() {
    return result == State.DONE && !pending.isEmpty();
  }

  /** Asks for as many pages as the window allows. */
  void onTick(TaskContext context) {
    // Otherwise all downloads from a source that hangs would wait for their timeouts in turn.
    if (hasPending() && (!context.isLive(source) || (!hasReceived && catchUp.lostPages(source) > lostBefore))) {
      fail(State.SOURCE_FAILED);
    }
    while (hasPending() && context.now().steadyMillis() >= notBeforeMillis) {
      var permit = catchUp.reserve(source, context);
      if (permit.isEmpty()) {
        return;
      }
      new Page(pending.remove(), permit.get()).ask(context);
    }
  }

  private void fail(State reason) {
    result = result == State.DONE ? reason : result;
  }

  /** @param pageWidth how many places the last page has covered */
  private void addInParts(ScanRanges all, long pageWidth) {
    var rest = all;
    // A page within one collection predicts nothing behind that collection.
    long end = Math.min(all.end().number(),
        pageWidth <= Key.LAST_PLACE ? all.first().number() | Key.LAST_PLACE : Long.MAX_VALUE);
    while (pending.size() + open < MAX_PARTS && (end - rest.first().number()) / (2 * PAGES_IN_PART) > pageWidth) {
      var cut = ScanPoint.ofNumber(rest.first().number() + PAGES_IN_PART * pageWidth);
      pending.add(new Pending(rest.before(cut)));
      rest = rest.from(cut);
    }
    add(rest);
  }

  private void add(ScanRanges parts) {
    if (!parts.isEmpty()) {
      pending.add(new Pending(parts));
    }
  }

  /** If one leaf has filled the page, a {@link LeafDifference} takes over its rest. Returns the other parts. */
  private ScanRanges withoutLargeLeaf(ScanRanges rest, SlotAnswer.Records page, TaskContext context) {
    if (rest.isEmpty() || page.records().isEmpty()) {
      return rest;
    }
    int leaf = TreeNodes.leaf(page.records().getFirst().key());
    var inLeaf = rest.before(TreeNodes.to(leaf));
    var scope = inLeaf.bounds().size() == 2 ? comparable.apply(leaf) : Optional.<TreeStep.Scope>empty();
    if (scope.isEmpty() || !comparedLeaves.add(leaf)) {
      return rest;
    }
    // Each comparison has one page on its way. So distance divides a collection among several.
    // Such a page has at least one name, and a page of few records may have very long ones.
    int parts = Math.clamp(context.farthestMillis(List.of(source)) / MILLIS_OF_COMPARED_PAGE, 1,
        Math.min(MAX_PARTS, page.records().size()));
    long first = inLeaf.first().number();
    long width = (Math.min(first | Key.LAST_PLACE, inLeaf.end().number()) - first) / parts;
    for (int i = width == 0 ? parts - 1 : 0; i < parts; i++) {
      var to = i == parts - 1 ? inLeaf.end() : ScanPoint.ofNumber(first + (i + 1) * width);
      var part = new TreeStep.Digests(scope.get(), leaf, ScanPoint.ofNumber(first + i * width), to);
      open++;
      new LeafDifference(catchUp, source, part, this::add, last -> {
        add(last);
        open--;
      }).compare(context);
    }
    return rest.from(inLeaf.end());
  }

  /** One page, from its request until it is stored. */
  private final class Page {
    private final CopyWindow.Permit permit;
    private final SlotStep.Records step;
    /** What was asked for; from the answer on, what that has covered. */
    private ScanRanges parts;
    private List<SlotStep.Fill> fills = List.of();
    /** If the page ends within a position, it keeps all its parts until it is stored. */
    private Optional<Key> cutAfter = Optional.empty();
    private int unanswered;
    private boolean isRefused;

    private Page(Pending wanted, CopyWindow.Permit permit) {
      this.parts = wanted.parts;
      this.step = SlotStep.Records.of(catchUp.range(), parts, permit.pageBytes()).behind(wanted.after);
      this.permit = permit;
    }

    private void ask(TaskContext context) {
      open++;
      catchUp.send(source, step, context, this::onAnswer);
    }

    private void onAnswer(StoreAnswer answer, TaskContext context) {
      long now = context.now().steadyMillis();
      if (!(answer.content() instanceof SlotAnswer.Records page)) {
        onFailure(answer, now);
      } else if (permit.admits(page) && !catchUp.isDropped()) {
        hasReceived = true;
        busySinceMillis = OptionalLong.empty();
        if (take(page, context)) {
          store(context);
          return;
        }
        fail(State.SOURCE_FAILED);
      }
      isRefused = true;
      end(now);
    }

    /** Another source would begin a large collection again. So one that has sent pages may lose some. */
    private void onFailure(StoreAnswer answer, long nowMillis) {
      boolean isLost = answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.LOST;
      if (isLost) {
        permit.onLost();
      }
      busySinceMillis = OptionalLong.of(busySinceMillis.orElse(nowMillis));
      boolean mayRecover = isLost ? hasReceived : isBusy(answer) && !answer.equals(SlotStep.UNREAD);
      if (!mayRecover || nowMillis - busySinceMillis.getAsLong() >= catchUp.timeoutMillis()) {
        fail(State.SOURCE_FAILED);
      }
    }

    /** False if the page is malformed. */
    private boolean take(SlotAnswer.Records page, TaskContext context) {
      cutAfter = page.cutAfter();
      var covered = cutAfter.isPresent() ? parts : parts.before(page.next());
      try {
        fills = fills(page, key -> covered.contains(ScanPoint.of(key)) && catchUp.keeps(key, source, context));
      } catch (MalformedException | IllegalArgumentException broken) {
        return false;
      }
      if (cutAfter.isPresent()) {
        return parts.contains(page.next()) && !step.hasPassed(cutAfter.get());
      }
      if (covered.isEmpty()) {
        return false;
      }
      addInParts(withoutLargeLeaf(parts.from(page.next()), page, context),
          page.next().number() - parts.first().number());
      parts = covered;
      return true;
    }

    private void store(TaskContext context) {
      unanswered = fills.size();
      fills.forEach(fill -> catchUp.send(context.self(), fill, context, this::onFilled));
      if (fills.isEmpty()) {
        end(context.now().steadyMillis());
      }
    }

    private void onFilled(StoreAnswer answer, TaskContext context) {
      if (!RangeCatchUp.isConfirmed(answer)) {
        isRefused = true;
        if (!isBusy(answer)) {
          fail(State.STORE_FAILED);
        }
      }
      if (--unanswered == 0) {
        end(context.now().steadyMillis());
      }
    }

    private void end(long nowMillis) {
      open--;
      if (isRefused) {
        permit.onFailed();
        pending.add(new Pending(parts, step.after()));
        notBeforeMillis = nowMillis < notBeforeMillis ? notBeforeMillis : nowMillis + pauses.nextMillis();
        return;
      }
      permit.onStored(nowMillis);
      pauses.reset();
      cutAfter.ifPresent(last -> pending.add(new Pending(parts.from(ScanPoint.of(last)), cutAfter)));
      for (var fill : fills) {
        catchUp.onCopied(fill.merges().size());
        fill.merges().forEach(merge -> stored.add(merge.key(), merge.incoming()));
      }
    }
  }

  private static boolean isBusy(StoreAnswer answer) {
    return answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.BUSY;
  }

  private static List<SlotStep.Fill> fills(SlotAnswer.Records page, Predicate<Key> isWanted) {
    var fills = new ArrayList<SlotStep.Fill>();
    var merges = new ArrayList<StoreStep.Merge>();
    long bytes = 0;
    for (var kept : page.records()) {
      if (!isWanted.test(kept.key())) {
        continue;
      }
      if (!merges.isEmpty() && (bytes >= FILL_BYTES || !belongsTo(merges, kept.key()))) {
        fills.add(new SlotStep.Fill(merges));
        merges.clear();
        bytes = 0;
      }
      merges.add(new StoreStep.Merge(kept.key(), RecordCodec.decode(kept.record().array())));
      bytes += kept.key().bytes().size() + kept.record().size();
    }
    if (!merges.isEmpty()) {
      fills.add(new SlotStep.Fill(merges));
    }
    return fills;
  }

  /** A small collection stays in one step, so the store writes its summary once. */
  private static boolean belongsTo(List<StoreStep.Merge> merges, Key next) {
    var last = merges.getLast().key();
    return next.slot() == last.slot()
        && merges.size() < (next.firstElement() == last.firstElement() ? 2 * FILL_RECORDS : FILL_RECORDS);
  }
}
