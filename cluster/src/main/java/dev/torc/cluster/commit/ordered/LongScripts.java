package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.BatchStep;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests of an executor whose scripts were too long for its own thread. Each runs again <em>aside</em>, in a
 * round of its own. It keeps its declared keys and the first ones that it has used, until it is answered. Only the
 * requests for these keys wait.
 *
 * <p>
 * A run of seconds would find its keys changed each time. So it also claims them at their replicas, and renews the
 * claim while it lasts. Safety depends on neither, because the votes check all that it has read.
 */
final class LongScripts {
  private static final int LANES = 2;
  private static final int MOST_KEYS = 128;
  /** A script that takes longer needs a later deadline, and so does a request that has waited so long for one. */
  static final long TRIAL_MILLIS = 200;
  private static final long RENEW_MILLIS = 500;
  /** If the executor dies, an ordered request of another one outlasts its claims. */
  private static final long CLAIM_MILLIS = 3_000;

  private final Executor executor;
  /** In the order of their arrival. The first ones have the lanes. */
  private final Map<Execution, Aside> scripts = new LinkedHashMap<>();
  private final Map<Key, Integer> holders = new LinkedHashMap<>();

  private static final class Aside {
    private final Execution execution;
    private List<Key> keys = List.of();
    private boolean isWaiting;
    private boolean hasClaimed;
    private long renewMillis = Long.MIN_VALUE;
    private long startMillis = Long.MIN_VALUE;
    private long epoch;

    private Aside(Execution execution) {
      this.execution = execution;
    }
  }

  LongScripts(Executor executor) {
    this.executor = executor;
  }

  Set<Key> keys() {
    return holders.keySet();
  }

  /** The request runs aside, for the first time or again. */
  void add(Execution execution) {
    var aside = scripts.computeIfAbsent(execution, Aside::new);
    hold(aside,
        Stream.of(execution.contested, execution.request.keys(), execution.keys).flatMap(List::stream).distinct()
            .limit(MOST_KEYS).toList());
    aside.isWaiting = true;
    aside.startMillis = Long.MIN_VALUE;
  }

  private void hold(Aside aside, List<Key> keys) {
    aside.keys.forEach(key -> holders.compute(key, (same, count) -> count == 1 ? null : count - 1));
    keys.forEach(key -> holders.merge(key, 1, Integer::sum));
    aside.keys = keys;
  }

  void onAnswered(Execution execution, EventContext context) {
    var aside = scripts.remove(execution);
    if (aside != null) {
      if (aside.hasClaimed) {
        claim(aside, List.of(), context);
      }
      hold(aside, List.of());
    }
  }

  /**
   * Returns whether a script may be able to begin.
   *
   * @param settleMillis how long the batches may take that have passed before a claim
   */
  boolean onTick(long settleMillis, EventContext context) {
    if (scripts.isEmpty()) {
      return false;
    }
    long now = context.now().steadyMillis();
    boolean waits = false;
    for (var aside : inLanes()) {
      boolean isNew = aside.isWaiting && aside.startMillis == Long.MIN_VALUE;
      if (needsClaim(aside) && (isNew || now >= aside.renewMillis)) {
        claim(aside, aside.keys, context);
        aside.startMillis = isNew ? now + settleMillis : aside.startMillis;
      }
      waits |= aside.isWaiting;
    }
    scripts.values().stream().filter(aside -> aside.isWaiting).toList().forEach(it -> it.execution.onLongWait(context));
    return waits;
  }

  private List<Aside> inLanes() {
    return scripts.isEmpty() ? List.of() : scripts.values().stream().limit(LANES).toList();
  }

  private static boolean needsClaim(Aside aside) {
    var execution = aside.execution;
    return !execution.mayTakeLonger() || execution.failures + execution.differences > 0;
  }

  private void claim(Aside aside, List<Key> wanted, EventContext context) {
    var request = aside.execution.request;
    aside.hasClaimed = true;
    aside.renewMillis = context.now().steadyMillis() + RENEW_MILLIS;
    executor.tellReplicas(aside.keys, new BatchStep.LongClaim(
        new BatchStep.Claim(request.id(), request.deadlineMillis(), executor.name(), wanted, CLAIM_MILLIS)), context);
  }

  /** @param isFree whether no open batch of the executor has any of these keys */
  Optional<Execution> next(Predicate<List<Key>> isFree, EventContext context) {
    long now = context.now().steadyMillis();
    for (var aside : inLanes()) {
      if (aside.isWaiting && isFree.test(aside.keys)
          && (aside.startMillis == Long.MIN_VALUE ? !needsClaim(aside) : aside.startMillis <= now)) {
        aside.isWaiting = false;
        aside.startMillis = now;
        aside.epoch = context.ring().epoch();
        return Optional.of(aside.execution);
      }
    }
    return Optional.empty();
  }

  /** The round of the request has ended. Returns whether its pieces name the present replicas. */
  boolean onRan(Execution execution, EventContext context) {
    var aside = scripts.get(execution);
    if (aside != null) {
      execution.onRan(aside.startMillis, context.now().steadyMillis());
    }
    return aside != null && aside.epoch == context.ring().epoch();
  }
}
