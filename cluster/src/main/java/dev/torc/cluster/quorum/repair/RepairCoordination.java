package dev.torc.cluster.quorum.repair;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Makes replicas of a key equal, after a vote or a {@code GatherCoordination} has found them different. They compare
 * their fingerprints, and merge the records of the key. If their elements differ too, each range of places gets a
 * {@link RangeRepair}. Many of these run at once, because requests wait for the end.
 */
public final class RepairCoordination extends Coordination {

  /** A replica that is silent for so long, beyond its round trip, is left out, if two others answer. */
  private static final long SILENT_MILLIS = 250;
  /** The replicas are judged so often in that time. */
  private static final int CHECKS = 16;
  private static final int MOST_RANGES = 512;
  private static final long MOST_BYTES = 16 << 20;

  final Key key;
  final long mostMillis;

  /** The replicas that take part, with the time of their last answer. */
  private final Map<NodeId, Long> heard = new LinkedHashMap<>();
  private final List<NodeId> chosen;
  private final BiConsumer<Set<NodeId>, EventContext> ended;
  private final Map<NodeId, StoreAnswer.Seen> seen = new LinkedHashMap<>();
  private final Set<NodeId> awaited = new LinkedHashSet<>();
  private final Deque<RangeRepair> waiting = new ArrayDeque<>();
  private final Set<RangeRepair> running = new LinkedHashSet<>();
  private long runningBytes;
  private boolean hasMerged;
  private boolean needsAll;

  /** Whether the records of the key are read with their values, because their outlines differ. */
  private boolean readsValues;

  /** Of the records that are being fetched or merged. */
  private long valueBytes;

  /** @param ended gets the replicas that now hold what each of them held; none if the repair has failed */
  public RepairCoordination(Key key, List<NodeId> replicas, long timeoutMillis,
      BiConsumer<Set<NodeId>, EventContext> ended) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.key = key;
    this.chosen = replicas;
    this.mostMillis = timeoutMillis;
    this.ended = ended;
  }

  /** A level needs each of the replicas, so none is left out for being slow. */
  public void awaitAll() {
    needsAll = true;
  }

  /**
   * The replicas for a repair after a vote. An unfit replica may be far behind. It takes part only if no majority is
   * left without it.
   *
   * @param withUnfit whether the fit replicas alone have proved to be too few
   */
  public static List<NodeId> participants(Place place, boolean withUnfit, EventContext context) {
    Predicate<NodeId> answers = node -> context.isLive(node)
        && context.silentMillis(node) < SILENT_MILLIS;
    var preferred = answers.and(node -> withUnfit || node.equals(context.self()) || context.fitness(node).keepsUp());
    return place.nodes().nodes().stream().filter(place.hasMajority(preferred) ? preferred : context::isLive).toList();
  }

  /** Records contain only what is committed, so a repair does not wait for locks. */
  @Override
  public long lockPatienceMillis(EventContext context) {
    return 0;
  }

  @Override
  public void start(EventContext context) {
    // A replica that can be left out has often been silent since the vote. Requests do not wait for it a second time.
    chosen.forEach(node -> heard.put(node,
        context.now().steadyMillis() - (chosen.size() > 2 ? context.silentMillis(node) : 0)));
    askAll(look(), context);
    if (!needsAll) {
      context.lateAfter(this, SILENT_MILLIS / CHECKS);
    }
    goOn(context);
  }

  private StoreStep look() {
    return new StoreStep.Look(key, Selected.NONE, readsValues && !hasMerged ? Outlines.WHOLE : Outlines.LARGE_BYTES);
  }

  /** The replicas are asked for values of this size now. The wait for the memory was no silence of theirs. */
  void onFetching(long bytes, EventContext context) {
    valueBytes = Math.max(valueBytes, bytes);
    heard.replaceAll((node, millis) -> bytes > Outlines.LARGE_BYTES ? context.now().steadyMillis() : millis);
  }

  @Override
  public void onRoom(EventContext context) {
    goOn(context);
  }

  private void askAll(StoreStep step, EventContext context) {
    awaited.addAll(heard.keySet());
    awaited.forEach(replica -> context.ask(this, replica, step));
  }

  Set<NodeId> replicas() {
    return heard.keySet();
  }

  void onHeard(NodeId replica, EventContext context) {
    heard.replace(replica, context.now().steadyMillis());
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    onHeard(replica, context);
    if (!awaited.contains(replica)) {
      return;
    }
    if (answer.content() instanceof StoreAnswer.Seen it) {
      seen.put(replica, it);
      awaited.remove(replica);
      goOn(context);
    } else if (answer instanceof StoreAnswer.Merged
        || (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING)) {
      context.ask(this, replica, look());
    } else {
      onFailure(replica, Failure.LOST, context);
    }
  }

  /** The replica is left out from now on. */
  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    heard.remove(replica);
    seen.remove(replica);
    if (heard.size() < 2) {
      onTimeout(context);
    } else if (awaited.remove(replica)) {
      goOn(context);
    } else {
      List.copyOf(running).forEach(range -> range.without(replica, context));
    }
  }

  /** One of the last two replicas gets the time of a request. Then the next vote begins another repair. */
  @Override
  public void onLate(EventContext context) {
    long patienceMillis = (heard.size() > 2 ? SILENT_MILLIS : context.config().timeoutMillis() / 2)
        + ByteTime.millis(valueBytes + runningBytes);
    context.lateAfter(this, SILENT_MILLIS / CHECKS);
    heard.entrySet().stream().filter(it -> context.now().steadyMillis() - it.getValue() >= patienceMillis
        + context.estimates().roundTripMillis(it.getKey()))
        .map(Map.Entry::getKey)
        .filter(node -> awaited.contains(node) || running.stream().anyMatch(range -> range.awaits(node))).findFirst()
        .ifPresent(silent -> {
          heard.replaceAll((node, millis) -> context.now().steadyMillis());
          onFailure(silent, Failure.LOST, context);
        });
  }

  private void goOn(EventContext context) {
    if (!awaited.isEmpty()) {
      return;
    }
    var merged = seen.values().stream().map(StoreAnswer.Seen::record).reduce(StoredRecord.EMPTY, StoredRecord::merge);
    boolean mustMerge = !hasMerged && differ(it -> it.summary().fingerprint(key, it.record()));
    if (mustMerge && !Outlines.isWhole(merged)) {
      if (context.values().reserve(this, merged.valueBytes() * heard.size(), context)) {
        readsValues = true;
        onFetching(merged.valueBytes(), context);
        askAll(look(), context);
      }
    } else if (mustMerge) {
      hasMerged = true;
      valueBytes = merged.valueBytes();
      context.announce(Effect.Event.STRONG_REJOIN);
      askAll(new StoreStep.Merge(key, merged), context);
    } else if (differ(it -> it.summary().checksum()) && Summary.typeOf(merged) != ValueType.STRING) {
      context.values().release(this);
      long most = seen.values().stream().mapToLong(it -> it.summary().count()).max().orElseThrow();
      begin(List.of(RangeRepair.ofAll(this, Summary.typeOf(merged), most)), context);
    } else {
      end(heard.keySet(), context);
    }
  }

  private boolean differ(ToLongFunction<StoreAnswer.Seen> figure) {
    return seen.values().stream().mapToLong(figure).distinct().count() > 1;
  }

  /** @param next its parts that still differ, or that it has not reached */
  void onEnded(RangeRepair range, List<RangeRepair> next, EventContext context) {
    running.remove(range);
    runningBytes -= range.bytes();
    begin(next, context);
  }

  /** The narrowest ranges go first, so that few wait. */
  private void begin(List<RangeRepair> next, EventContext context) {
    next.reversed().forEach(waiting::addFirst);
    while (!waiting.isEmpty() && running.size() < MOST_RANGES && runningBytes < MOST_BYTES
        && (running.isEmpty() || !context.isCrowded())) {
      var range = waiting.poll();
      running.add(range);
      runningBytes += range.bytes();
      context.open(range);
    }
    if (running.isEmpty()) {
      end(heard.keySet(), context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    end(Collections.emptySet(), context);
  }

  private void end(Set<NodeId> equal, EventContext context) {
    running.forEach(context::end);
    context.end(this);
    ended.accept(equal, context);
  }
}
