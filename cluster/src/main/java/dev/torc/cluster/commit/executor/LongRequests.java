package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The requests of an executor that have worked too much for its own thread. Each runs again <em>aside</em>, in a round
 * of its own.
 *
 * <p>
 * <b>Lanes.</b> A request needs a lane of its {@link Kind}, and the oldest one gets the next. It keeps the lane until
 * it is answered or must run again. No request keeps a lane or a key while it waits for another long one.
 *
 * <p>
 * <b>Keys.</b> A run of seconds would find its keys changed each time. So a request in a lane <em>holds</em> its first
 * keys: this executor runs no other write of them. Beyond its trial it also has a {@link KeyClaim} against other
 * executors. A request that only reads does neither until a write has spoilt a run. A read waits for a run only if it
 * must remove what has expired.
 */
final class LongRequests {
  /** Most first attempts succeed, so their claims are short. */
  private static final int FIRST_CLAIMED_KEYS = 128;
  /** Each renewal of a claim sends the names of its keys. */
  private static final long MAX_CLAIMED_BYTES = 512 << 10;
  /** A request holds so many of the keys that it declares. */
  private static final int MAX_HELD_KEYS = 10_000;
  private static final int SCRIPT_LANES = 2;
  private static final int PUBLICATION_LANES = 8;

  /** No kind waits for the lanes of another one. */
  private enum Kind {
    /** Commands within their first time. Such a run ends early, so a medium command never waits for a long one. */
    TRIAL,
    COMMAND,
    SCRIPT,
    /** The last step of a copy. Other requests may already wait for its claim. */
    PUBLICATION
  }

  private final Executor executor;
  private final Map<Execution, Aside> all = new LinkedHashMap<>();
  /** Those that want a run, the oldest first. */
  private final List<Aside> queue = new ArrayList<>();
  private final List<Aside> inLanes = new ArrayList<>();
  private int commandLanes = 2;
  private boolean hasNews;

  private static final class Aside {
    private final Execution execution;
    private Kind kind;
    /** Those that it holds while it has a lane. */
    private Set<Key> keys = Collections.emptySet();
    private int setbacksAtClaim;
    private long notBeforeMillis = Long.MIN_VALUE;
    private long startMillis;

    private Aside(Execution execution) {
      this.execution = execution;
    }

    private int setbacks() {
      return execution.setbacks.failures() + execution.setbacks.differences();
    }

    /** How many of its attempts have failed while it held its keys; negative if it holds none yet. */
    private int setbacksWithKeys() {
      return setbacks() - (execution.mayWrite() ? 0 : 1);
    }

    private List<Key> claimedKeys() {
      var claimed = new ArrayList<Key>();
      long bytes = 0;
      for (var key : keys) {
        bytes += key.bytes().size();
        if (claimed.size() >= FIRST_CLAIMED_KEYS && (setbacks() == 0 || bytes > MAX_CLAIMED_BYTES)) {
          break;
        }
        claimed.add(key);
      }
      return claimed;
    }

    private boolean conflictsWith(Aside other) {
      return (execution.mayWrite() || other.execution.mayWrite()) && !Collections.disjoint(keys, other.keys);
    }
  }

  LongRequests(Executor executor) {
    this.executor = executor;
  }

  /** @param lanes for trials, and as many for longer commands */
  void limitCommands(int lanes) {
    commandLanes = lanes;
  }

  boolean holdsKeys() {
    return !inLanes.isEmpty();
  }

  /** Whether the request must wait for a long one before it runs on these keys. */
  boolean keepsFrom(Execution execution, List<Key> keys) {
    return holdsKeys() && execution.mayWrite()
        && inLanes.stream().anyMatch(aside -> keys.stream().anyMatch(aside.keys::contains));
  }

  /** Whether a request that is beyond its trial holds one of the keys. */
  boolean holdsForLong(List<Key> keys) {
    return inLanes.stream().anyMatch(it -> !it.execution.isOnTrial() && keys.stream().anyMatch(it.keys::contains));
  }

  /** The request runs aside, for the first time or again. {@link #next} must come before the next short round. */
  void add(Execution execution) {
    var aside = all.computeIfAbsent(execution, Aside::new);
    inLanes.remove(aside);
    aside.kind = kindOf(execution);
    int maxKeys = Math.clamp((long) execution.setbacks.contested().size() + execution.request.keys().size(),
        FIRST_CLAIMED_KEYS,
        MAX_HELD_KEYS);
    aside.keys = aside.setbacksWithKeys() < 0
        ? Collections.emptySet()
        : new LinkedHashSet<>(execution.keysToClaim(maxKeys));
    if (!queue.contains(aside)) {
      queue.add(aside);
      queue.sort(Comparator.comparingLong(it -> it.execution.request.sinceMillis()));
    }
    hasNews = true;
  }

  private static Kind kindOf(Execution execution) {
    if (execution.request.work() instanceof Work.Publish) {
      return Kind.PUBLICATION;
    }
    return execution.callsScripts() ? Kind.SCRIPT : execution.isOnTrial() ? Kind.TRIAL : Kind.COMMAND;
  }

  void onAnswered(Execution execution, EventContext context) {
    var aside = all.remove(execution);
    if (aside != null) {
      queue.remove(aside);
      leaveLane(aside, context);
    }
  }

  private void leaveLane(Aside aside, EventContext context) {
    inLanes.remove(aside);
    aside.execution.releaseClaim(context);
    onKeysFreed();
    executor.onKeysFreed();
  }

  /** A request may be able to begin. */
  void onKeysFreed() {
    hasNews |= !queue.isEmpty();
  }

  /** Whether {@link #next} may find a request. */
  boolean hasNews() {
    return hasNews;
  }

  void onTick(EventContext context) {
    if (!queue.isEmpty()) {
      hasNews = true;
      // A request in a lane waits only for batches, so it ends with its time if they hang.
      queue.stream().filter(aside -> aside.execution.isOnTrial() || !inLanes.contains(aside)).toList()
          .forEach(aside -> aside.execution.onLongWait(false, context));
    }
  }

  /**
   * Gives out the free lanes, and returns a request that can run now.
   *
   * @param isFree whether no open batch of the executor has the key
   */
  Optional<Execution> next(Predicate<Key> isFree, EventContext context) {
    if (!hasNews) {
      return Optional.empty();
    }
    for (var aside : List.copyOf(queue)) {
      if (hasLane(aside, context) && aside.keys.stream().allMatch(isFree) && !awaitsClaim(aside)) {
        queue.remove(aside);
        aside.startMillis = context.now().steadyMillis();
        return Optional.of(aside.execution);
      }
    }
    hasNews = false;
    return Optional.empty();
  }

  private boolean hasLane(Aside aside, EventContext context) {
    if (inLanes.contains(aside)) {
      return true;
    }
    if (context.now().steadyMillis() < aside.notBeforeMillis
        || inLanes.stream().filter(it -> it.kind == aside.kind).count() >= (long) executor.shares() * lanes(aside.kind)
        || (aside.kind != Kind.PUBLICATION && inLanes.stream().anyMatch(aside::conflictsWith))) {
      aside.execution.forgetFetched(context);
      leaveLane(aside, context);
      return false;
    }
    inLanes.add(aside);
    claimIfNeeded(aside, context);
    return true;
  }

  private int lanes(Kind kind) {
    return switch (kind) {
      case TRIAL, COMMAND -> commandLanes;
      case SCRIPT -> SCRIPT_LANES;
      case PUBLICATION -> PUBLICATION_LANES;
    };
  }

  /** The first attempt begins with its claim. It mostly succeeds, and would only lose a round trip. */
  private static boolean awaitsClaim(Aside aside) {
    return aside.setbacksWithKeys() > 0
        && aside.execution.claim().filter(claim -> claim.state() != KeyClaim.State.GRANTED).isPresent();
  }

  private void claimIfNeeded(Aside aside, EventContext context) {
    var execution = aside.execution;
    if (aside.keys.isEmpty() || (execution.isOnTrial() && aside.setbacks() == 0)
        || (execution.claim().isPresent() && aside.setbacksAtClaim == aside.setbacks())) {
      return;
    }
    var request = execution.request;
    long id = request.work() instanceof Work.Publish
        ? Work.Publish.claimId(request.keys().getLast(), request.keys().getFirst())
        : request.id();
    aside.setbacksAtClaim = aside.setbacks();
    execution.claim(new KeyClaim(id, aside.kind == Kind.PUBLICATION ? 0 : request.sinceMillis(), executor.name(),
        aside.claimedKeys(), execution.leftMillis(context), (state, later) -> onClaim(aside, state, later)), context);
  }

  private void onClaim(Aside aside, KeyClaim.State state, EventContext context) {
    onKeysFreed();
    if (state == KeyClaim.State.BEHIND_LONG_WORK && queue.contains(aside)) {
      aside.notBeforeMillis = context.now().steadyMillis() + KeyClaim.LONG_PAUSE_MILLIS;
      leaveLane(aside, context);
    }
  }

  /** The round of the request has ended. Returns whether the run is worth a vote. */
  boolean onRan(Execution execution, List<Key> touched, EventContext context) {
    var aside = all.get(execution);
    if (aside != null) {
      execution.onRan(aside.startMillis, context.now().steadyMillis());
    }
    return aside != null && !(aside.keys.isEmpty() && keepsFrom(execution, touched));
  }
}
