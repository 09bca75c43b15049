package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.KeyResult;
import dev.torc.cluster.commit.execution.Lane;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.commit.level.KeyLevels;
import dev.torc.cluster.commit.level.LevelCheck;
import dev.torc.cluster.commit.route.DetourCoordination;
import dev.torc.cluster.commit.route.RelayCoordination;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs ordered requests in rounds, and has their writes committed as batches. An event loop has one. Safety does not
 * depend on which executor runs a request, because the votes of the replicas check all that it has read.
 *
 * <p>
 * <b>One batch for each key.</b> A key is held while its batch is open. Requests that need it wait in their order, and
 * form the next batch. So the more requests meet at a key, the larger the batches are.
 *
 * <p>
 * <b>Requests without a common key</b> are independent. Those with the same replicas still share a batch at first,
 * because that costs less. If it fails for some keys, the other groups share one more. Otherwise each tries alone.
 *
 * <p>
 * <b>A long request</b> leaves its round, and runs on another thread: {@link LongRequests}.
 *
 * <p>
 * {@link OpenBatches} takes the result of a round to the replicas.
 */
public final class Executor {
  private static final int MOST_OF_A_ROUND = 512;
  /** What a round passes to other event loops. They refuse requests if too many bytes wait for them. */
  private static final long MOST_MOVED_BYTES = 256 << 10;

  /** A long script may fetch so many times as much as another request. */
  private static final int FETCHES_ASIDE = 2;
  /** A node whose requests may fetch less has one lane of each kind for commands, and not two. */
  private static final long BYTES_FOR_TWO_LANES = 32 << 20;
  private static final StoreAnswer UNSEEN = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "no replica has answered");

  /** A request pauses after so many failures. Before, the abort has taken as long as the other batch needs. */
  static final int QUICK_FAILURES = 2;

  final Retries retries;
  final OpenBatches batches;
  final Voters voters = new Voters();
  final Headers headers = new Headers();
  private final LongRequests longRequests = new LongRequests(this);
  private final Routes routes = new Routes();
  final AbsenceGuess absence = new AbsenceGuess();
  private final CopyCache cache = new CopyCache();

  private int number;
  private int count = 1;
  private IntSupplier inUse = () -> 1;
  private long mostFetchedBytes = 64 << 20;
  private long longRequestMillis;
  private long longestMillis;
  private long nextId;

  private final Map<Long, Execution> byId = new LinkedHashMap<>();
  private Deque<Execution> waiting = new ArrayDeque<>();
  private final Set<Key> held = new LinkedHashSet<>();
  private final BatchWindow window = new BatchWindow();
  /** Whether a request may be able to run that could not at the last look. */
  private boolean hasNews;

  /** Whether a request has come back with more time, and must get its old place. */
  private boolean isUnsorted;
  /** A read shares no batch, so it does not wait for a place in the window. */
  private boolean hasNewReads;

  /** Null while no round runs on the executor's own thread. */
  private Round<Execution> round;

  private long roundBegunMillis;
  /** How long all ended rounds have taken. */
  private long ranMillis;
  /** The round may have read these keys before the end of their batches. */
  private final Set<Key> releasedInRound = new LinkedHashSet<>();

  public Executor(RandomGenerator random) {
    this.retries = new Retries(this, cache, random);
    this.batches = new OpenBatches(this, cache);
    this.nextId = random.nextLong();
  }

  /**
   * This is one of several executors of its node. It gets the anchors with this remainder.
   *
   * @param used how many of them share the anchors at present
   * @param fetchedBytes how much one request may fetch from other nodes
   */
  public void share(int remainder, int executors, IntSupplier used, long fetchedBytes) {
    number = remainder;
    count = executors;
    inUse = used;
    mostFetchedBytes = fetchedBytes;
    cache.limitBlocks(ValueBlocks.shareOf(fetchedBytes, executors));
    longRequests.limitCommands(fetchedBytes < BYTES_FOR_TWO_LANES ? 1 : 2);
  }

  /**
   * @param millis the time of a request that is long, or waits for a long one
   * @param spilledMillis the time of a command that spills its writes, and needs more
   */
  public void allowForLongWork(long millis, long spilledMillis) {
    longRequestMillis = millis;
    longestMillis = spilledMillis;
  }

  public long longestMillis() {
    return longestMillis;
  }

  public long longRequestMillis() {
    return longRequestMillis;
  }

  /** For how many executors this one works, including those that are not in use. */
  int shares() {
    return count / inUse.getAsInt();
  }

  /** The answer changes with the number of executors in use. */
  boolean hasAnchor(int anchor) {
    return anchor % inUse.getAsInt() == number;
  }

  BatchWindow window() {
    return window;
  }

  public Routes routes() {
    return routes;
  }

  /** For requests and batches. Ids start at a random number, so those of two processes differ. */
  public long nextId() {
    return nextId++;
  }

  public int name() {
    return BatchHeader.executor(nextId);
  }

  /** The disk of this node has refused a step, or has failed. */
  public void onDiskFailed(Moment now) {
    retries.onDiskFailed(now);
  }

  // ---- The queue.

  public Coordination of(Request.Execute request, ReplyTarget target, EventContext context) {
    var holder = request.steering().holder().orElse(context.self());
    if (!holder.equals(context.self())) {
      return new DetourCoordination(request, holder, target);
    }
    return belongsElsewhere(request) ? new RelayCoordination(request, target) : new Execution(request, this, target);
  }

  /** Whether the request shares the batches of another event loop of this node. */
  private boolean belongsElsewhere(Request.Execute request) {
    boolean sharesNoBatch = request.sending() == Request.Sending.NEARBY
        && (request.onlyReads() || request.keys().isEmpty());
    return !hasAnchor(request.anchor()) && !sharesNoBatch;
  }

  /**
   * An executor holds each id once. A second send takes the place of the first one, unless it has taken a detour. Such
   * a one may be the older of the two.
   */
  void onArrived(Execution execution, EventContext context) {
    var first = byId.get(execution.request.id());
    if (first != null && execution.request.steering().isPassedOn()) {
      execution.answer(DetourCoordination.FAILED, context);
      return;
    }
    if (first != null) {
      execution.replace(first, context);
    }
    if (first == null && Routes.givesBack(execution.request, context)) {
      execution.answer(Routes.DECLINED, context);
      return;
    }
    if (first == null && routes.sendsToAnchor(execution.request, execution.target(), context.now())) {
      execution.answer(new Outcome.Redirected(List.of(), execution.request.anchor()), context);
      return;
    }
    byId.put(execution.request.id(), execution);
    routes.onArrived(execution.request, window.hasQueue(waiting.size()), context);
    if (execution.gathers(context)) {
      return;
    }
    if (execution.isAside()) {
      longRequests.add(execution);
      return;
    }
    waiting.add(execution);
    isUnsorted |= execution.request.extension() == Request.Extension.FURTHER || execution.isProlonged();
    hasNews = true;
    hasNewReads |= execution.request.onlyReads();
  }

  void onAnswered(Execution execution, EventContext context) {
    if (execution.isAside()) {
      longRequests.onAnswered(execution, context);
    }
    if (byId.remove(execution.request.id(), execution)) {
      context.announce(Effect.Event.STRONG);
    }
  }

  /**
   * A replica counts the elements of the key, as after a large trim of a stream. Its requests get the time for that.
   */
  void onCounting(Key key, EventContext context) {
    byId.values().stream().filter(it -> it.isUnderWay() && it.keys().contains(key)).toList()
        .forEach(it -> it.onLongWait(false, context));
  }

  /** A long request holds its keys no longer. */
  void onKeysFreed() {
    hasNews = true;
  }

  /** The requests run again, before those that wait. */
  void repeat(List<Execution> executions) {
    for (var execution : executions.reversed()) {
      if (!execution.isAnswered()) {
        execution.onQueued();
        if (execution.isAside()) {
          longRequests.add(execution);
        } else {
          waiting.addFirst(execution);
          hasNews = true;
        }
      }
    }
  }

  /** Whether {@link #beginRound} may find requests. */
  public boolean wantsRound() {
    return longRequests.hasNews() || wantsShortRound();
  }

  private boolean wantsShortRound() {
    return hasNews && round == null && batches.hasRoom() && !waiting.isEmpty()
        && (hasNewReads || !window.holdsBack(waiting.size()));
  }

  public void onTick(EventContext context) {
    longRequests.onTick(context);
    if (longRequests.holdsKeys()) {
      waiting.stream().filter(it -> longRequests.keepsFrom(it, it.keys())).toList()
          .forEach(it -> it.onLongWait(longRequests.holdsForLong(it.keys()), context));
    }
    if (context.values().hasWaiters()) {
      // The holder of a key may wait for this memory.
      waiting.stream().filter(it -> it.fetched().bytes() > Outlines.LARGE_BYTES
          && (hasAny(held, it.keys()) || longRequests.keepsFrom(it, it.keys())))
          .forEach(it -> it.forgetFetched(context));
    }
    window.onTick(context);
    if (!context.fitness(context.self()).isFitTo(Fitness.Duty.STORE)) {
      onDiskFailed(context.now());
    }
    if (!byId.isEmpty() && byId.values().iterator().next().hasWaited(context)) {
      byId.values().stream().takeWhile(it -> it.hasWaited(context)).toList().forEach(it -> it.endIfStuck(context));
    }
  }

  /**
   * Takes the requests whose keys are free. One that must wait keeps its keys from later ones, so it does not starve.
   */
  public Optional<Round<?>> beginRound(EventContext context) {
    var aside = longRequests.next(key -> !held.contains(key), context);
    return aside.isPresent() ? Optional.of(roundAside(aside.get(), context)) : shortRound(context);
  }

  private Round<Execution> roundAside(Execution execution, EventContext context) {
    var pieces = Optional.of(execution.levels.pieceWriter(execution.keys(), context));
    var aside = new Round<>(List.of(execution.job()), setting(context), new CopyCache(),
        new Lane(true, execution.asideMillis(context), pieces, execution.awaitsReplicas()))
        .withKilled(execution.killed);
    return execution.callsScripts() ? aside.asLongScript(execution::onAdmitted) : aside;
  }

  /** Reads a {@linkplain Round#isRemote remote} key for a round that waits for the answer. */
  public void look(StoreStep.Look look, Consumer<StoreAnswer> answer, EventContext context) {
    context.open(new ReplicaLook(look, look.outlineAboveBytes() == Outlines.WHOLE ? Outlines.PIECE_BYTES : 0, this,
        later -> Optional.empty(), (seen, later) -> answer.accept(seen.isPresent() ? seen.get() : UNSEEN)));
  }

  private Optional<Round<?>> shortRound(EventContext context) {
    boolean isOfReads = hasNewReads && window.holdsBack(waiting.size());
    if (!wantsShortRound()) {
      return Optional.empty();
    }
    if (isUnsorted) {
      isUnsorted = false;
      waiting = new ArrayDeque<>(
          waiting.stream().sorted(Comparator.comparingLong(it -> it.request.sinceMillis())).toList());
    }
    hasNewReads = false;
    var jobs = takeFree(isOfReads, context);
    hasNews = isOfReads || !jobs.isEmpty();
    round = jobs.isEmpty() ? null : new Round<>(jobs, setting(context), cache, Lane.SHORT);
    roundBegunMillis = context.now().steadyMillis();
    return Optional.ofNullable(round);
  }

  private List<Round.Job<Execution>> takeFree(boolean onlyReads, EventContext context) {
    var jobs = new ArrayList<Round.Job<Execution>>();
    var left = new ArrayDeque<Execution>();
    var reserved = new LinkedHashSet<Key>();
    var fetchedFor = new LinkedHashSet<Key>();
    var givenBack = new ArrayList<Execution>(0);
    var moved = new ArrayList<Execution>(0);
    long movedBytes = 0;
    for (var execution : waiting) {
      if (execution.isAnswered() || execution.endsAtMillis() <= context.now().steadyMillis()) {
        continue;
      }
      var keys = execution.keys();
      if (longRequests.keepsFrom(execution, keys)) {
        left.add(execution);
      } else if (belongsElsewhere(execution.request) && execution.isUntried() && moved.size() < MOST_OF_A_ROUND
          && movedBytes + execution.request.work().bytes() <= MOST_MOVED_BYTES) {
        moved.add(execution);
        movedBytes += execution.request.work().bytes();
      } else if (jobs.size() == MOST_OF_A_ROUND || hasAny(held, keys) || hasAny(reserved, keys)
          || (onlyReads && !execution.request.onlyReads())
          || !execution.hasFetched() && hasAny(fetchedFor, keys)
          || (execution.setbacks.runsAlone()
              && jobs.stream().anyMatch(job -> !Collections.disjoint(job.id().keys(), keys)))) {
        left.add(execution);
        reserved.addAll(keys);
      } else if (execution.hasWaitedForSickNode(context)) {
        givenBack.add(execution);
      } else {
        jobs.add(execution.job());
        reserved.addAll(execution.setbacks.runsAlone() ? keys : List.of());
        fetchedFor.addAll(execution.hasFetched() ? keys : List.of());
      }
    }
    waiting = left;
    givenBack.forEach(it -> it.giveBack(context));
    for (var execution : moved) {
      // The next executor counts it.
      byId.remove(execution.request.id(), execution);
      execution.relay(context);
    }
    return jobs;
  }

  /** How long rounds have run so far. */
  long ranMillis(EventContext context) {
    return ranMillis + (round == null ? 0 : context.now().steadyMillis() - roundBegunMillis);
  }

  /**
   * A plain write that is within its time outranks a batch that has not seen it, whatever the clocks say. The expiry of
   * a counter needs a dot of its own, because a concurrent increment supersedes the value that it has seen.
   */
  private Round.Setting setting(EventContext context) {
    var ring = context.ring();
    var self = context.self();
    var requirements = context.requirements();
    var stale = retries.behind();
    var now = context.now();
    boolean mayKeepDots = context.format() > Format.SIXTH;
    return new Round.Setting(context.now().wallMillis(), context.seenHlc(),
        context.config().rankLagMillis(),
        key -> ring.preferenceList(key.slot(), requirements.replicas(key)).isOwner(self) && !stale.contains(key, now),
        key -> mayKeepDots && !requirements.of(key.bytes(), ChosenLevels.NONE).counts());
  }

  private static boolean hasAny(Set<Key> set, List<Key> keys) {
    for (int i = 0; i < keys.size() && !set.isEmpty(); i++) {
      if (set.contains(keys.get(i))) {
        return true;
      }
    }
    return false;
  }

  void hold(List<KeyResult> keys) {
    keys.forEach(key -> held.add(key.key()));
  }

  void release(List<KeyResult> keys) {
    for (var key : keys) {
      held.remove(key.key());
      if (round != null) {
        releasedInRound.add(key.key());
      }
    }
    hasNews = true;
    longRequests.onKeysFreed();
  }

  // ---- After a round.

  /** @param fault the exception that has ended the round, if any. Then nothing of it counts */
  public void onRound(Round<?> begun, Optional<String> fault, EventContext context) {
    @SuppressWarnings("unchecked")
    var ended = (Round<Execution>) begun;
    if (!ended.lane().isAside()) {
      round = null;
      ranMillis += context.now().steadyMillis() - roundBegunMillis;
    }
    ended.spool().ifPresent(spool -> ended.all().getFirst().onSpilled());
    if (fault.isPresent()) {
      ended.all().forEach(
          it -> it.refuse(new Outcome.Refused(Outcome.Reason.BAD_LEVEL, "fault of the node: " + fault.get()), context));
    } else {
      repeat(ended.left());
      var drafts = new ArrayList<Draft>();
      ended.groups().forEach(group -> take(group, drafts, context));
      drafts.forEach(draft -> batches.send(draft, context));
    }
    ended.spool().ifPresent(Spool::release);
    if (round == null) {
      releasedInRound.clear();
    }
  }

  private void take(Round.Group<Execution> group, List<Draft> drafts, EventContext context) {
    var executions = new ArrayList<Execution>(group.jobs().size());
    boolean isStale = hasMoved(group.packed(), context);
    for (var job : group.jobs()) {
      var execution = job.id();
      executions.add(execution);
      execution.onRun(job, group.needs().isEmpty() && group.torn().isEmpty() && !group.overlong().contains(execution));
      isStale |= !onRan(job, context);
    }
    if (isStale) {
      executions.forEach(it -> it.forgetFetched(context));
      repeat(executions);
    } else if (group.overlong().isEmpty()) {
      goOn(group, executions, drafts, context);
    } else {
      moveAside(executions.removeLast(), context);
      if (!executions.isEmpty()) {
        goOn(group.withoutOverlong(), executions, drafts, context);
      }
    }
  }

  /** Whether the pieces name other replicas than the present ones. */
  private static boolean hasMoved(Round.Packed packed, EventContext context) {
    return !packed.places().isEmpty() && packed.places().stream()
        .anyMatch(place -> !place.nodes().equals(context.ring().preferenceList(place.slot(), place.replicas())));
  }

  private void goOn(Round.Group<Execution> group, List<Execution> executions, List<Draft> drafts,
      EventContext context) {
    if (group.keys().isEmpty() && group.counts() && group.packed().pieces().isEmpty()) {
      group.jobs().forEach(job -> job.id().answer(new Outcome.Executed(job.reply(), List.of(), true, 0), context));
    } else if (refusesAny(group, context)) {
      repeat(executions);
    } else if (!group.torn().isEmpty()) {
      onTorn(group, executions, context);
    } else if (!group.needs().isEmpty()) {
      fetch(group, executions, context);
    } else if (gathersAny(executions, context)) {
      repeat(executions.stream().filter(Execution::awaitsBatch).toList());
    } else {
      var draft = draft(group, context);
      if (OpenBatches.lacksTime(draft, context)) {
        repeat(executions);
      } else {
        OpenBatches.combine(draft, drafts);
      }
    }
  }

  /** The others have seen the writes of such a request, and run again without it. */
  private static boolean gathersAny(List<Execution> executions, EventContext context) {
    boolean any = false;
    for (var execution : executions) {
      any |= execution.gathers(context);
    }
    return any;
  }

  /** Returns whether the run is worth a vote. */
  private boolean onRan(Round.Done<Execution> job, EventContext context) {
    if (job.id().isAside()) {
      return longRequests.onRan(job.id(), job.keys(), context);
    }
    job.id().onRan(roundBegunMillis, context.now().steadyMillis());
    return !job.id().isAnswered() && !hasAny(held, job.keys())
        && !hasAny(releasedInRound, job.keys())
        && !longRequests.keepsFrom(job.id(), job.keys());
  }

  private void moveAside(Execution execution, EventContext context) {
    if (execution.isAside()) {
      execution.onRanTooLong(context);
    } else {
      context.announce(execution.callsScripts() ? Effect.Event.SCRIPT_ASIDE : Effect.Event.COMMAND_ASIDE);
      execution.moveAside(context);
      repeat(List.of(execution));
    }
  }

  private Draft draft(Round.Group<Execution> group, EventContext context) {
    return new Draft(group, context::place, context.self());
  }

  /** Refuses the requests with a key that cannot reach its levels. The others have seen their writes, and run again. */
  private boolean refusesAny(Round.Group<Execution> group, EventContext context) {
    boolean any = false;
    for (var job : group.jobs()) {
      Optional<Outcome.Refused> refusal = Optional.empty();
      var levels = KeyLevels.of(job.id().request, context);
      var written = levels.chosen().isMajority() || !job.hasWritten() || !group.counts()
          ? Collections.<Key>emptySet()
          : new LinkedHashSet<>(
              group.keys().stream().filter(it -> !it.writes().isEmpty()).map(KeyResult::key).toList());
      int tested = levels.areSurelyReached(job.keys(), context) ? 0 : job.keys().size();
      for (int i = 0; i < tested && refusal.isEmpty(); i++) {
        var key = job.keys().get(i);
        refusal = levels.refusal(key, context.place(key), written.contains(key), context);
      }
      for (var place : group.packed().quorums()) {
        refusal = refusal
            .or(() -> LevelCheck.unreachable(place, job.id().levels.packed(), job.id().request.onlyReads(), context));
      }
      refusal.ifPresent(refused -> job.id().refuse(refused, context));
      any |= refusal.isPresent();
    }
    return any;
  }

  /** If a key keeps changing while it is read, a check finds the executor that writes it. */
  private void onTorn(Round.Group<Execution> group, List<Execution> executions, EventContext context) {
    group.torn().forEach(cache::drop);
    executions.stream().filter(Execution::isAside).forEach(it -> it.onOvertaken(group.torn(), context));
    executions.forEach(it -> it.forgetFetched(context));
    executions.getFirst().setbacks.onTorn();
    if (executions.getFirst().setbacks.differences() == 1 || group.keys().isEmpty()) {
      repeat(executions);
    } else {
      var draft = draft(group, context);
      context.open(new CheckCoordination(draft, true, this, draft.leftMillis(context)));
    }
  }

  private void fetch(Round.Group<Execution> group, List<Execution> executions, EventContext context) {
    var fetched = executions.getFirst().fetched();
    boolean isAside = executions.getFirst().isAside();
    var keys = isAside ? List.<KeyResult>of() : group.keys();
    hold(keys);
    executions.subList(1, executions.size()).forEach(context.values()::release);
    long left = executions.stream().mapToLong(it -> it.leftMillis(context)).max().orElseThrow();
    context.open(new FetchCoordination(group.needs(), executions.getFirst(),
        (isAside && executions.getFirst().callsScripts() ? FETCHES_ASIDE : 1) * mostFetchedBytes, this,
        left, (failure, later) -> {
          release(keys);
          executions.forEach(it -> it.onFetched(fetched, executions.size() > 1));
          if (failure.isEmpty()) {
            repeat(executions);
          } else if (failure.get().reason() == Outcome.Reason.TOO_LARGE) {
            onTooLarge(executions, failure.get(), later);
          } else {
            executions.forEach(it -> retries.pause(it, failure.get(), later));
          }
        }));
  }

  /** The limit holds for one request. So the requests of a group try alone first. A listing of keys is always kept. */
  private void onTooLarge(List<Execution> group, Outcome.Refused refusal, EventContext context) {
    group.getFirst().onFetchTooLarge(refusal, context);
    for (var execution : group) {
      execution.forgetFetched(context);
      execution.setbacks.runAlone();
    }
    repeat(group);
  }
}
