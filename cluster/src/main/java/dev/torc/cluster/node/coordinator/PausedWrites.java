package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.commit.ordered.ContendedWrites;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes that keep making batches fail, and cannot become ordered requests as the {@link ContendedWrites} do. They must
 * succeed without a majority, or must merge. So they pause, and then merge as usual.
 *
 * <p>
 * A batch needs a time in which no node writes its key. So the pauses follow the wall clock: each period has a part for
 * the writes, and the rest is for the batches. Clocks that differ only make that part shorter.
 */
final class PausedWrites {
  /** The writes get the first of so many parts of a period. */
  private static final int PARTS = 4;
  /** A failed batch, a repair and the next batch fit into the pause of a period with so many round trips. */
  private static final int ROUND_TRIPS = 8;
  /** With the syncs and the ticks of near replicas. */
  private static final long MIN_ROUND_TRIP_MILLIS = 10;

  private static final Outcome OVERDUE = new Outcome.Refused(Outcome.Reason.BUSY,
      "this node was paused while the write waited; nothing was applied");

  private final ContendedWrites contended;
  private final Map<Key, Pause> pauses = new LinkedHashMap<>();
  private int waiting;

  PausedWrites(ContendedWrites contended) {
    this.contended = contended;
  }

  /** What to add to the open operations, so that each write counts once. */
  int waiting() {
    return waiting - pauses.size();
  }

  /** Whether the write must be {@linkplain #add added}. Otherwise no earlier write of its key pauses any more. */
  boolean takes(Request.Write write, EventContext context) {
    var pause = pauses.isEmpty() ? null : pauses.get(write.key());
    boolean mayPause = write.terms().timeoutMillis() == 0 && write.level() != Level.STRONG;
    if (pause != null && !mayPause) {
      pause.onWake(context);
    }
    return mayPause && (pause != null || (contended.contains(write.key(), context.now())
        && !contended.takes(write, context) && pauseMillis(write, context) > 0));
  }

  /** @param start is called at the end of the pause, in the order of the writes */
  void add(Request.Write write, ReplyTarget target, Consumer<EventContext> start, EventContext context) {
    if (!pauses.containsKey(write.key())) {
      pauses.put(write.key(), new Pause(write));
      context.open(pauses.get(write.key()));
    }
    pauses.get(write.key()).starts.add(new Paused(target, start));
    waiting++;
  }

  /** Each period is half of the next longer one. So the pauses of nodes with different distances end together. */
  private static long pauseMillis(Request.Write write, EventContext context) {
    var replicas = context.ring().preferenceList(write.key().slot(), write.terms().replicas());
    if (!new Place(write.key().slot(), 0, replicas).hasMajority(context::isLive)) {
      return 0;
    }
    long neededMillis = ROUND_TRIPS * (MIN_ROUND_TRIP_MILLIS + context.estimates().farthestMillis(replicas.nodes()));
    long periodMillis = Long.highestOneBit(Math.min(2 * neededMillis, context.config().timeoutMillis() * 2 / 3 + 1));
    long passedMillis = Math.floorMod(context.now().wallMillis(), periodMillis);
    return passedMillis <= periodMillis / PARTS ? 0 : periodMillis - passedMillis;
  }

  private record Paused(ReplyTarget target, Consumer<EventContext> start) {}

  private final class Pause extends CompositeCoordination {
    private final Request.Write first;
    private final List<Paused> starts = new ArrayList<>();

    private Pause(Request.Write first) {
      super(new ReplyTarget.None());
      this.first = first;
    }

    @Override
    public void start(EventContext context) {
      context.wakeAfter(this, pauseMillis(first, context));
    }

    @Override
    public void onWake(EventContext context) {
      context.end(this);
      pauses.remove(first.key());
      waiting -= starts.size();
      if (context.now().steadyMillis() < endsAtMillis()) {
        starts.forEach(it -> it.start.accept(context));
      } else {
        // This node was frozen. The clients may have written newer values through other nodes.
        starts.forEach(it -> context.reply(it.target, OVERDUE));
      }
    }
  }
}
