package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Has a batch delete each collection and each field that has expired in the node's own store. A replica must not do
 * that alone, because it may have missed a later expiry. The executor judges the expiry again. A batch takes only a
 * part of many fields, so that clients wait little. The first live replica then begins the next one.
 *
 * <p>
 * The first live replica begins the request. The store reports a key again every few seconds until it is gone, and then
 * the other replicas begin one too. So this task may drop any key that it cannot handle now.
 *
 * <p>
 * A node whose ledger hangs begins none. Its store would report the key forever, and the other ledgers would keep each
 * failed batch until this node sends a watermark.
 */
public final class CollectionExpiry implements BackgroundTask {
  /** So many requests are open at most, because clients wait behind them. The end of one begins the next. */
  static final int MOST_OPEN = 128;
  /** How long the other replicas leave a key to the first one. */
  static final long PATIENCE_MILLIS = 2_500;

  private final Supplier<Optional<Expired>> overdue;
  private final Function<Key, Bytes> programs;
  private final Predicate<Bytes> results;
  private final ToIntFunction<Key> replicasOf;
  private final long timeoutMillis;
  private final TreeSet<Key> open = new TreeSet<>();
  /** Until when this node leaves the further parts of a hash to the first replica. Their batches would conflict. */
  private final TreeMap<Key, Long> leftUntilMillis = new TreeMap<>();
  private boolean hasFailed;
  private boolean isAskingLedger;
  private boolean isLedgerSilent;

  /**
   * @param overdue the next key that the store has reported
   * @param programs a program that removes what has expired of a key
   * @param results receives what each such program has answered, and returns whether expired fields are left
   * @param replicasOf N of a key by the policy of its prefix; 0: the ring's
   * @param timeoutMillis of a request. One that is applied later sends no event
   */
  public CollectionExpiry(Supplier<Optional<Expired>> overdue, Function<Key, Bytes> programs,
      Predicate<Bytes> results, ToIntFunction<Key> replicasOf, long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
    this.results = results;
    this.overdue = overdue;
    this.programs = programs;
    this.replicasOf = replicasOf;
  }

  @Override
  public void onTick(TaskContext context) {
    if ((hasFailed || isLedgerSilent) && !isAskingLedger) {
      askLedger(context);
    }
    leftUntilMillis.values().removeIf(millis -> millis <= context.now().steadyMillis());
    while (open.size() < MOST_OPEN) {
      var next = overdue.get();
      if (next.isEmpty()) {
        return;
      }
      var key = next.get().key();
      if (isDueHere(next.get(), context) && !leftUntilMillis.containsKey(key) && open.add(key)) {
        begin(key, context);
      }
    }
  }

  private void begin(Key key, TaskContext context) {
    var request = new Request.Ordered(List.of(key), programs.apply(key), ChosenLevels.MAJORITY, timeoutMillis, false,
        false);
    context.begin(request, (outcome, later) -> onEnded(key, outcome, later));
  }

  private void askLedger(TaskContext context) {
    hasFailed = false;
    isAskingLedger = true;
    context.ask(context.self(), new BatchStep.AskWatermark(List.of()), timeoutMillis, (answer, later) -> {
      isAskingLedger = false;
      isLedgerSilent = answer instanceof StoreAnswer.Failed;
    });
  }

  /** After a failure the next request waits for a tick. */
  private void onEnded(Key key, Outcome outcome, TaskContext context) {
    if (!(outcome instanceof Outcome.Executed executed)) {
      open.remove(key);
      hasFailed = true;
      return;
    }
    boolean hasRest = results.test(executed.reply());
    if (hasRest && isDueHere(new Expired(key, context.now().wallMillis()), context)) {
      begin(key, context);
      return;
    }
    if (hasRest) {
      leftUntilMillis.put(key, context.now().steadyMillis() + PATIENCE_MILLIS);
    }
    open.remove(key);
    onTick(context);
  }

  private boolean isDueHere(Expired expired, TaskContext context) {
    if (context.ring().isEmpty() || isLedgerSilent) {
      return false;
    }
    var owners = context.ring().preferenceList(expired.key().slot(), replicasOf.applyAsInt(expired.key())).owned()
        .nodes();
    var live = owners.stream().filter(context::isLive).toList();
    int place = live.indexOf(context.self());
    return 2 * live.size() > owners.size()
        && (place == 0 || place > 0 && context.now().wallMillis() - expired.atMillis() >= PATIENCE_MILLIS);
  }
}
