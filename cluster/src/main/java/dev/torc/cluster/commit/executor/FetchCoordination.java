package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Need;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches what a run has lacked. Each part comes from one replica, because the votes check it later. Large values come
 * as outlines, until a run asks for them. Their sizes are known then, so the fetch waits for the memory.
 */
final class FetchCoordination extends CompositeCoordination {
  /** Each part may be a whole page, so only the size of the first ones allows more at once. */
  private static final int FIRST_AT_ONCE = 16;
  /** All keys of a pipeline's request. */
  private static final int MAX_AT_ONCE = 1_024;
  /** Each part is an open operation, and their number on an event loop is limited. */
  private static final int MAX_AT_ONCE_IF_CROWDED = 128;
  private static final long BYTES_AT_ONCE = 1 << 20;
  private static final int KEYS_OF_A_PAGE = 1_000;

  /** A smaller collection is fetched whole with its key. */
  private static final int SMALL = 64;

  /** Gets the end of a fetch. */
  interface Ended {
    /** @param failure why something is missing */
    void on(Optional<Outcome.Refused> failure, EventContext context);
  }

  private final Deque<Need> waiting;
  private final List<Need> asked = new ArrayList<>();
  /** The operations that ask replicas for it. They end with it. */
  private final List<Coordination> looks = new ArrayList<>();

  /** The pages of small collections, which no run has asked for, with their thresholds. */
  private final Map<Need, Integer> unneeded = new LinkedHashMap<>(0);

  private final Fetched into;
  private final long mostBytes;
  private final Executor executor;
  private final Ended ended;
  private final Execution owner;
  private final int aboveBytes;
  private final int keys;
  private final boolean hasOnlyRecords;
  private int open;
  private long openValueBytes;

  /** False once a small collection has turned out to have many bytes. */
  private boolean fetchesSmall = true;

  /** @param owner gets what is fetched */
  FetchCoordination(List<Need> needs, Execution owner, long mostBytes, Executor executor, long timeoutMillis,
      Ended ended) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.waiting = new ArrayDeque<>(Need.together(needs));
    this.owner = owner;
    this.into = owner.fetched();
    this.aboveBytes = Need.threshold(waiting, into.bytes());
    this.keys = waiting.size();
    this.hasOnlyRecords = waiting.stream().allMatch(FetchCoordination::isOfRecord);
    this.mostBytes = mostBytes;
    this.executor = executor;
    this.ended = ended;
  }

  @Override
  public void start(EventContext context) {
    if (!context.isOpen(this)) {
      return;
    }
    int atOnce = atOnce(context);
    if (into.bytes() > mostBytes) {
      finish(Optional.of(new Outcome.Refused(Outcome.Reason.TOO_LARGE, "the command reads more than "
          + mostBytes + " bytes from other nodes (client.reply-limit)")), context);
    } else if (open == 0 && waiting.isEmpty()) {
      finish(Optional.empty(), context);
    }
    while (open < atOnce && !waiting.isEmpty() && hasRoomFor(waiting.peek(), context)) {
      open++;
      asked.add(waiting.poll());
      var target = new ReplyTarget.Part(this, asked.size() - 1);
      switch (asked.getLast()) {
        case Need.Look look -> {
          openValueBytes += look.valueBytes();
          open(new ReplicaLook(new StoreStep.Look(look.key(), look.selected(), threshold(look)),
              look.valueBytes(), executor, later -> later.isOpen(this) ? Optional.of(holder(later)) : Optional.empty(),
              (seen, later) -> seen.ifPresentOrElse(it -> onSeen(look, it, later), () -> onUnseen(look, later))),
              context);
        }
        case Need.Load load -> open(new Load(load.key()), context);
        case Need.Keys keys -> context.open(
            new Request.Scan(keys.database(), SlotRange.ALL, ScanPoint.ofCursor(keys.cursor()), KEYS_OF_A_PAGE,
                keys.pattern(), listingLevel(context)),
            target);
        case Need.Size size -> context.open(new Request.CountAll(size.database(), SlotRange.ALL, true), target);
      }
    }
  }

  /** How many parts may be open. Before the first answer, only the size of a key's own record is known to be small. */
  private int atOnce(EventContext context) {
    int max = context.isCrowded() ? MAX_AT_ONCE_IF_CROWDED : MAX_AT_ONCE;
    if (asked.size() == open) {
      return hasOnlyRecords ? Math.clamp(BYTES_AT_ONCE / aboveBytes, FIRST_AT_ONCE, max) : FIRST_AT_ONCE;
    }
    return Math.clamp(BYTES_AT_ONCE / Math.max(1, into.bytes() / (asked.size() - open)), 2, max);
  }

  /** Whether it asks for the outline of a key's own record, without elements. */
  private static boolean isOfRecord(Need need) {
    return need instanceof Need.Look look && look.selected().equals(Selected.NONE) && !look.isOfValues();
  }

  private void open(Coordination look, EventContext context) {
    looks.add(look);
    context.open(look);
  }

  /** A local level is that of the client's data centre, which may not be this node's. */
  private Level listingLevel(EventContext context) {
    var levels = owner.request.levels();
    var level = levels.read().filter(it -> !Level.QUORUM.equals(it)).orElse(Level.STRONG);
    return level.isLocal() && !levels.dataCenter().equals(context.ring().dataCenter(context.self()))
        ? Level.EACH_QUORUM
        : level;
  }

  /** A request that runs aside has limits of its own for what it has fetched before. */
  private boolean hasRoomFor(Need need, EventContext context) {
    long next = need instanceof Need.Look look ? look.valueBytes() : 0;
    return openValueBytes < Outlines.PIECE_BYTES
        && context.values().reserve(this, (owner.isAside() ? 0 : into.bytes()) + openValueBytes + next, context);
  }

  @Override
  public void onRoom(EventContext context) {
    start(context);
  }

  @Override
  public Coordination holder(EventContext context) {
    return !owner.isAside() && context.isOpen(owner) ? owner : this;
  }

  @Override
  public void onPart(int number, Outcome outcome, EventContext context) {
    open--;
    if (outcome instanceof Outcome.Listed page && asked.get(number) instanceof Need.Keys keys) {
      into.onListed(keys, page);
      // A page of a sparse database is short, so the next one is cheap.
      int ahead = keys.pagesAhead() - (page.keys().size() < KEYS_OF_A_PAGE / 2 ? 0 : 1);
      if (ahead >= 0 && !page.next().isEnd()) {
        waiting.add(new Need.Keys(keys.database(), page.next().cursor(), keys.pattern(), ahead));
      }
      start(context);
    } else if (outcome instanceof Outcome.Counted counted && asked.get(number) instanceof Need.Size size) {
      into.onCounted(size.database(), counted.keys());
      start(context);
    } else {
      finish(Optional.of(outcome instanceof Outcome.Refused refused ? refused : unanswered()), context);
    }
  }

  private void onSeen(Need.Look look, StoreAnswer.Seen seen, EventContext context) {
    open--;
    openValueBytes -= look.valueBytes();
    if (unneeded.containsKey(look) && into.bytes() + AnswerSizes.of(seen) > Outlines.PIECE_BYTES) {
      skipUnneeded(context);
      return;
    }
    into.onSeen(look, seen);
    boolean isFirst = isOfRecord(look);
    if (isFirst) {
      executor.absence.onFetched(seen.record().isEmpty());
    }
    if (isFirst && fetchesSmall && seen.summary().count() > 0 && seen.summary().count() <= SMALL) {
      var whole = new Need.Look(look.key(), new Selected.Page(Summary.typeOf(seen.record()), 0, 2 * SMALL), 0);
      unneeded.put(whole, Outlines.thresholdFor(keys * seen.summary().count()));
      waiting.add(whole);
    } else if (look.pagesAhead() > 0) {
      Need.Look.after(look.selected(), seen)
          .ifPresent(next -> waiting.add(new Need.Look(look.key(), next, look.pagesAhead() - 1)));
    }
    start(context);
  }

  private void onUnseen(Need.Look look, EventContext context) {
    if (unneeded.containsKey(look)) {
      open--;
      skipUnneeded(context);
    } else {
      finish(Optional.of(unanswered()), context);
    }
  }

  private void skipUnneeded(EventContext context) {
    fetchesSmall = false;
    waiting.removeIf(unneeded::containsKey);
    start(context);
  }

  private int threshold(Need.Look look) {
    return look.isOfValues()
        ? Outlines.WHOLE
        : into.bytes() > Outlines.PIECE_BYTES ? Outlines.SMALL_BYTES : unneeded.getOrDefault(look, aboveBytes);
  }

  private static Outcome.Refused unanswered() {
    return new Outcome.Refused(Outcome.Reason.READ_LEVEL, "no replica of a key has answered");
  }

  private void finish(Optional<Outcome.Refused> failure, EventContext context) {
    if (context.isOpen(this)) {
      waiting.clear();
      looks.stream().filter(context::isOpen).forEach(context::end);
      context.end(this);
      ended.on(failure, context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    finish(Optional.of(unanswered()), context);
  }

  /** Has the own store read a key into its cache. The next run meets any error again. */
  private final class Load extends Coordination {
    private final Key key;

    private Load(Key key) {
      super(new ReplyTarget.None());
      this.key = key;
    }

    @Override
    public void start(EventContext context) {
      context.ask(this, context.self(), new StoreStep.Look(key, Selected.NONE, Outlines.LARGE_BYTES));
    }

    @Override
    public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
      onTimeout(context);
    }

    @Override
    public void onFailure(NodeId replica, Failure failure, EventContext context) {
      onTimeout(context);
    }

    @Override
    public void onTimeout(EventContext context) {
      context.end(this);
      open--;
      into.onLoaded(key);
      FetchCoordination.this.start(context);
    }
  }
}
