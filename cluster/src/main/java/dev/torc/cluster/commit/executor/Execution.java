package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.commit.level.CommitLevel;
import dev.torc.cluster.commit.level.GatherCoordination;
import dev.torc.cluster.commit.level.LevelWait;
import dev.torc.cluster.commit.route.ExecutorWatch;
import dev.torc.cluster.commit.route.RelayCoordination;
import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.quorum.operation.Slowness;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One request at its executor, from its arrival to its answer. It may run several times, and is applied once at most.
 * Its state is its {@link Stage}, {@link Fate}, {@link Pace} and {@link Setbacks}. Only its own methods change them.
 */
final class Execution extends CompositeCoordination {
  /** A request that has lost two executors may have ended these nodes. So it gets little memory on this one. */
  private static final long BYTES_AFTER_LOSS = 4 << 20;
  private static final long LONGEST_PAUSE_MILLIS = 100;
  /** A request that has waited so long for a long one asks for the time of long work. */
  private static final long SHORT_WAIT_MILLIS = 200;

  /** An attempt is slow if it takes more than this part of the request's time. */
  private static final int SLOW_ATTEMPT_PARTS = 8;
  private static final Outcome.Refused UNANSWERED = new Outcome.Refused(Outcome.Reason.BUSY,
      "the other replicas answer the executor late or not at all");

  /** What it waits for. */
  private enum Stage {
    /** In the executor's queue, a round or a fetch. */
    UNDER_WAY,
    PAUSED,
    /** It waits for the replicas of a level above a majority, before a run or after its batch. */
    GATHERING,
    /** In a batch that may commit it. */
    IN_BATCH,
    /** No other stage follows. */
    ANSWERED
  }

  /** What the ended batches of this executor have done with it. It only moves down this list. */
  private enum Fate {
    UNAPPLIED,
    /** A recovery decides one of them. */
    UNKNOWN,
    /** It is committed, and waits for the replicas of its level. */
    APPLIED
  }

  /** Where it runs. It only moves down this list. */
  private enum Pace {
    /** In the rounds of the executor's own thread. */
    SHORT,
    /** Among the {@link LongRequests}. */
    ASIDE,
    /** It also reads more from other nodes than it may keep. Its lane waits for each read. */
    AWAITING_REPLICAS
  }

  /** What was fetched for its next run. After a fetch it runs without newcomers, which could lack more. */
  private enum Fetch {
    NONE,
    OWN,
    SHARED
  }

  /** What has happened to it at least once. */
  private enum Trait {
    CALLS_SCRIPTS,
    /** Only its data limits the time of a command that spills its writes. */
    SPILLS,
    /** A read writes too, if it removes what has expired. */
    WRITES,
    /** Another executor would wait for the same long request. */
    WAITS_FOR_LONG_WORK
  }

  final Request.Execute request;
  final Setbacks setbacks = new Setbacks();
  final RequestLevels levels;
  /** Its programs that SCRIPT KILL has ended, and that no further run begins. Only a round of it writes them. */
  final BitSet killed = new BitSet(0);
  private final Executor executor;
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private Stage stage = Stage.UNDER_WAY;
  private Fate fate = Fate.UNAPPLIED;
  private Pace pace;
  private Fetch fetch = Fetch.NONE;

  /** Those that it declares, or has touched in its last run. */
  private List<Key> keys;
  private Fetched fetched = new Fetched();

  /** Wall time. A round aside also writes it. */
  private long readyMillis;

  /** Its outcome while it gathers keys after its batch; null before. */
  private Outcome.Executed result;

  /** Why its last batch has failed. */
  private Outcome.Refused trouble;

  /** Null before its start. */
  private AttemptTimes times;

  /** Null unless the replicas keep keys for it. */
  private KeyClaim claim;

  Execution(Request.Execute request, Executor executor, ReplyTarget target) {
    super(target, request.leftMillis());
    this.request = request;
    this.executor = executor;
    this.levels = new RequestLevels(request);
    this.keys = request.keys();
    this.pace = request.work() instanceof Work.Publish ? Pace.ASIDE : Pace.SHORT;
  }

  // ---- Its state.

  boolean isAnswered() { return stage == Stage.ANSWERED; }

  boolean isPaused() { return stage == Stage.PAUSED; }

  boolean isUnderWay() { return stage == Stage.UNDER_WAY; }

  boolean isAside() { return pace != Pace.SHORT; }

  boolean awaitsReplicas() {
    return pace == Pace.AWAITING_REPLICAS;
  }

  boolean mayBeApplied() {
    return fate != Fate.UNAPPLIED;
  }

  private boolean isApplied() { return fate == Fate.APPLIED; }

  boolean hasFetched() {
    return fetch != Fetch.NONE;
  }

  boolean callsScripts() {
    return traits.contains(Trait.CALLS_SCRIPTS);
  }

  private boolean hasSpilled() {
    return traits.contains(Trait.SPILLS);
  }

  private boolean hasMetLongWork() {
    return traits.contains(Trait.WAITS_FOR_LONG_WORK);
  }

  List<Key> keys() {
    return keys;
  }

  Fetched fetched() {
    return fetched;
  }

  Optional<KeyClaim> claim() {
    return Optional.ofNullable(claim);
  }

  // ---- Events that change it.

  /** It has arrived while the executor held an earlier send of the same id. */
  void replace(Execution earlier, EventContext context) {
    fate = earlier.mayBeApplied() || earlier.stage == Stage.IN_BATCH ? Fate.UNKNOWN : fate;
    earlier.answer(new Outcome.Uncertain("the request was sent again, it may be applied"), context);
  }

  /** It returns to the executor's queue. */
  void onQueued() {
    moveTo(Stage.UNDER_WAY);
  }

  /** @param isWhole whether the run has reached its end, and so has touched all its keys */
  void onRun(Round.Done<Execution> run, boolean isWhole) {
    if (run.hasWritten()) {
      traits.add(Trait.WRITES);
    }
    if (run.callsScripts()) {
      traits.add(Trait.CALLS_SCRIPTS);
    }
    keys = isWhole ? run.keys() : Stream.concat(keys.stream(), run.keys().stream()).distinct().toList();
  }

  void onSpilled() {
    traits.add(Trait.SPILLS);
  }

  /** What was fetched belongs to the executor's own thread. */
  void moveAside(EventContext context) {
    pace = Pace.ASIDE;
    forgetFetched(context);
  }

  /** @param isShared whether it also has what other requests have lacked */
  void onFetched(Fetched all, boolean isShared) {
    fetched = all;
    fetch = isShared || fetch == Fetch.SHARED ? Fetch.SHARED : Fetch.OWN;
  }

  /** The fetch that it has led is over the limit of one request. If others have shared it, each tries alone first. */
  void onFetchTooLarge(Outcome.Refused refusal, EventContext context) {
    if (awaitsReplicas()) {
      refuse(refusal, context);
    } else if (fetch != Fetch.SHARED || setbacks.runsAlone()) {
      pace = Pace.AWAITING_REPLICAS;
    }
  }

  /** Its run goes to the replicas, in a batch or a check. */
  void onDrafted(Round.Done<Execution> run, EventContext context) {
    forgetFetched(context);
    if (keepsReply(run)) {
      moveTo(Stage.IN_BATCH);
    }
  }

  /** A recovery decides its batch. */
  void onUndecided() {
    fate = stage == Stage.IN_BATCH && fate == Fate.UNAPPLIED ? Fate.UNKNOWN : fate;
  }

  /** As {@link Setbacks#onBatchFailed}. */
  void onBatchFailed(Votes votes, boolean isForOthers) {
    moveTo(Stage.UNDER_WAY);
    setbacks.onBatchFailed(votes, isForOthers);
  }

  /** This refusal is its answer if no further attempt succeeds. */
  void onTrouble(Outcome.Refused refusal) {
    trouble = refusal;
  }

  /** As {@link Setbacks#onRepairing}. */
  void awaitRepair(boolean isLong) {
    moveTo(Stage.PAUSED);
    setbacks.onRepairing(isLong);
  }

  private void moveTo(Stage next) {
    stage = isAnswered() ? stage : next;
  }

  // ---- What it may do.

  /** Whether another batch may have the request. Then its reply is kept even if it writes nothing. */
  boolean needsBatch() {
    return !request.onlyReads() && (request.sending().isAgain() || mayBeApplied());
  }

  /** Whether it may spoil the run of a long request. */
  boolean mayWrite() {
    return !request.onlyReads() || traits.contains(Trait.WRITES);
  }

  /** Whether the batch of this run keeps its reply. */
  boolean keepsReply(Round.Done<Execution> run) {
    return !request.onlyReads() && (run.hasWritten() || needsBatch());
  }

  /** Whether its client's node may send it again with a later deadline. */
  boolean mayTakeLonger() {
    return request.mayTakeLonger() && !mayBeApplied();
  }

  /** Whether it has come back with more time, but not with that of long work. */
  boolean isProlonged() {
    return request.extension() == Request.Extension.FIRST && !request.mayTakeLonger() && !request.sending().isAgain();
  }

  /** Whether it has only its first time, and can get that of long work. */
  boolean isOnTrial() {
    return mayTakeLonger() || (request.extension() == Request.Extension.FIRST && !mayBeApplied());
  }

  /** How long its next run aside may take. A trial leaves time for the commit, and its work may be lost. */
  long asideMillis(EventContext context) {
    return isOnTrial() ? Math.min(context.config().timeoutMillis(), leftMillis(context)) / 4 : leftMillis(context);
  }

  Round.Job<Execution> job() {
    long mostBytes = request.sending() == Request.Sending.AFTER_LOSS
        ? BYTES_AFTER_LOSS + 4 * request.work().bytes()
        : Long.MAX_VALUE;
    return new Round.Job<>(this, request.work(), keys, request.key(), needsBatch(), mostBytes, fetched,
        setbacks.failures() == 0 && !isAside() && executor.absence.isWorthIt(), readyMillis);
  }

  @Override
  public void start(EventContext context) {
    times = new AttemptTimes(context.now().steadyMillis(), executor.ranMillis(context));
    readyMillis = context.now().wallMillis();
    executor.onArrived(this, context);
  }

  /** Its round has waited for other long scripts until this time. */
  void onAdmitted(long wallMillis) {
    readyMillis = wallMillis;
  }

  /** A round has run it between these times. The wait before a further attempt counts as a part of the one before. */
  void onRan(long fromMillis, long toMillis) {
    if (setbacks.failures() > spent().retries()) {
      onRetry(times.ageMillis(fromMillis));
    } else if (!hasFetched()) {
      spend(Spent.inQueue(times.queuedMillis(fromMillis)));
    }
    spend(Spent.executing(toMillis - fromMillis));
    times.onRan(fromMillis, toMillis);
  }

  /** A majority has taken its pieces for this time. */
  void onStaged(long millis) {
    times.onStaged(millis);
  }

  /**
   * Other batches were in the way at these keys. If that happens again, or after a slow attempt, the replicas keep its
   * keys for the time of two more attempts.
   */
  void onOvertaken(List<Key> lost, EventContext context) {
    long tookMillis = times.onFailed(context.now().steadyMillis(), !lost.isEmpty());
    setbacks.onOvertaken(lost);
    if (!isAside() && !lost.isEmpty()
        && (setbacks.failures() > Executor.QUICK_FAILURES || tookMillis > LONGEST_PAUSE_MILLIS)
        && Routes.mayClaim(request.anchor(), context)) {
      // If this executor dies, the requests of others must outlast its claim.
      long mostMillis = Math.min(leftMillis(context), context.config().timeoutMillis());
      claim(KeyClaim.ofShort(request, executor.name(), keysToClaim(Setbacks.MAX_CONTESTED),
          Math.min(mostMillis, 2 * (tookMillis + LONGEST_PAUSE_MILLIS))), context);
    }
  }

  /** The next attempt may be overtaken at any of its keys. Those where that has happened come first. */
  List<Key> keysToClaim(int maxKeys) {
    return Stream.of(setbacks.contested(), request.keys(), keys).flatMap(List::stream).distinct().limit(maxKeys)
        .toList();
  }

  /** At the replicas, it replaces the earlier claim of this request. */
  void claim(KeyClaim next, EventContext context) {
    if (claim != null) {
      context.end(claim);
    }
    claim = next;
    context.open(next);
  }

  void releaseClaim(EventContext context) {
    if (claim != null) {
      claim.release(context);
      claim = null;
    }
  }

  /**
   * It waits for a long request, or for a lane. It keeps two thirds of its time for itself, however long that takes.
   *
   * @param isLong whether the wait is known to be long. Until its client's node knows that, it keeps others from
   *   admission
   */
  void onLongWait(boolean isLong, EventContext context) {
    readyMillis = context.now().wallMillis();
    traits.add(Trait.WAITS_FOR_LONG_WORK);
    boolean needsTime = isOnTrial()
        ? isLong || ageMillis(context) > SHORT_WAIT_MILLIS
        : request.extension() == Request.Extension.FURTHER && !mayBeApplied()
            && ageMillis(context) > request.leftMillis() / 3;
    if (needsTime && stage != Stage.IN_BATCH) {
      answer(Outcome.LacksTime.FOR_LONG_WORK, context);
    }
  }

  // ---- Levels above a majority.

  /** Whether only the answers to its batch or check can end it. */
  boolean awaitsBatch() {
    return stage != Stage.ANSWERED && stage != Stage.GATHERING;
  }

  /**
   * Takes the levels of its present keys. Returns whether it has left the queue, because a majority may lack writes
   * that a read at these levels must see. It runs again when a majority has them.
   */
  boolean gathers(EventContext context) {
    var unread = levels.take(keys, context);
    if (unread.isEmpty()) {
      return false;
    }
    forgetFetched(context);
    gather(unread, "read", context);
    return true;
  }

  /** Answers when the replicas of these levels are equal. */
  void answerAfter(Map<Key, CommitLevel> unequal, Outcome.Executed outcome, boolean hasWritten, EventContext context) {
    if (unequal.isEmpty()) {
      answer(outcome, context);
      return;
    }
    if (hasWritten) {
      onApplied();
    }
    result = outcome;
    gather(unequal, "write", context);
  }

  /** It ends before this request, which may then ask for more time. */
  private void gather(Map<Key, CommitLevel> byKey, String side, EventContext context) {
    moveTo(Stage.GATHERING);
    trouble = new Outcome.Refused(request.onlyReads() ? Outcome.Reason.READ_LEVEL : Outcome.Reason.WRITE_LEVEL,
        side + " level " + byKey.values().iterator().next().level() + " was not reached");
    context.open(new LevelWait(byKey, Math.max(1, leftMillis(context) * 9 / 10), new ReplyTarget.Part(this)));
  }

  @Override
  public void onPart(Outcome outcome, EventContext context) {
    if (outcome.equals(GatherCoordination.REPAIRING) && mayTakeLonger()) {
      answer(Outcome.LacksTime.FOR_ANY_BYTES, context);
    } else if (!(outcome instanceof Outcome.Gathered)) {
      refuse(trouble, context);
    } else if (result != null) {
      answer(result, context);
    } else {
      trouble = null;
      executor.repeat(List.of(this));
    }
  }

  void onApplied() {
    fate = Fate.APPLIED;
  }

  /**
   * A node may receive requests while its own messages are lost or late. It gives the request of a peer back early, so
   * that another executor has time. Any other request ends after one timeout if the replicas of its level are silent.
   */
  void endIfStuck(EventContext context) {
    if (isAside() || stage == Stage.ANSWERED) {
      return;
    }
    if (stage != Stage.IN_BATCH && !isApplied() && !hasMetLongWork() && hasWaitedForSickNode(context)) {
      // A round, a fetch or a repair may wait for the sick disk.
      giveBack(context);
    } else if (ageMillis(context) > ExecutorWatch.SILENT_MILLIS) {
      endIfLate(context);
    }
  }

  private void endIfLate(EventContext context) {
    long timeoutMillis = Math.min(request.leftMillis(), context.config().timeoutMillis());
    if (request.mayBeGivenBack()
        && ((isOverdue(context) && !Slowness.delaysEachExecutor(keys, context))
            || levels.areCutOff(ExecutorWatch.SILENT_MILLIS, context)
            || (setbacks.failures() > 0 && Routes.givesBack(request, context)))) {
      giveBack(context);
    } else if (ageMillis(context) >= timeoutMillis && (request.mayTakeLonger() || isProlonged())
        && levels.areCutOff(timeoutMillis / 2, context)) {
      refuseForTrouble(" in " + timeoutMillis + " ms", context);
    } else if (isOnTrial() && !isProlonged() && awaitsBatch() && stage != Stage.IN_BATCH
        && ageMillis(context) > request.leftMillis() / 3 && Slowness.deservesTime(keys, context)) {
      // Its batch might outlast its deadline. No batch of this executor has it, so it can still get a later one.
      answer(Outcome.LacksTime.FOR_ANY_BYTES, context);
    }
  }

  /** Whether this node has become sick while the request waited. Its batch would hold up the next executor. */
  boolean hasWaitedForSickNode(EventContext context) {
    return hasWaited(context) && Routes.givesBack(request, context);
  }

  boolean hasWaited(EventContext context) {
    return ageMillis(context) > ExecutorWatch.SILENT_MILLIS / 2;
  }

  void giveBack(EventContext context) {
    refuse(UNANSWERED, context);
  }

  /** Whether half of its time has passed in waits that another executor may not have. The last timeout is for that. */
  private boolean isOverdue(EventContext context) {
    long timeoutMillis = context.config().timeoutMillis();
    long ownMillis = Math.max(Math.min(request.leftMillis(), timeoutMillis),
        request.leftMillis() - timeoutMillis - Slowness.extraMillis(request.key(), context));
    long waitedMillis = times.ownWaitMillis(context.now().steadyMillis(), executor.ranMillis(context));
    return waitedMillis > ownMillis / 2 && !setbacks.awaitsRepair() && stage != Stage.GATHERING && !isApplied()
        && !hasMetLongWork();
  }

  long ageMillis(EventContext context) {
    return times.ageMillis(context.now().steadyMillis());
  }

  void forgetFetched(EventContext context) {
    context.values().release(this);
    fetched = new Fetched();
    fetch = Fetch.NONE;
  }

  /** Runs again after a random time, which grows with its failures. */
  void pause(long random, EventContext context) {
    moveTo(Stage.PAUSED);
    readyMillis = context.now().wallMillis();
    context.wakeAfter(this,
        Math.floorMod(random, Math.min(LONGEST_PAUSE_MILLIS, 1L << Math.min(setbacks.failures(), 10))));
  }

  @Override
  public void onWake(EventContext context) {
    if (stage == Stage.PAUSED) {
      executor.repeat(List.of(this));
    }
  }

  /** Only the first outcome counts. */
  void answer(Outcome outcome, EventContext context) {
    if (stage != Stage.ANSWERED) {
      end(context);
      context.reply(this, outcome);
    }
  }

  /**
   * Whether it may go to another executor after a conflict. That one would begin a long read without a claim, and a
   * killed script again. A node of format 6 takes each redirected request for one that is not applied.
   */
  boolean mayLeave(EventContext context) {
    return !isApplied() && !(isAside() && request.onlyReads()) && killed.isEmpty()
        && (!mayBeApplied() || context.format() > Format.SIXTH);
  }

  /** Whether it goes to the holder of its anchor, if that is another node. A long request claims its keys instead. */
  boolean yields(EventContext context) {
    return mayLeave(context) && !isAside() && request.steering().reason() != Steering.Reason.LAST;
  }

  boolean asksForLease() {
    return switch (request.steering().reason()) {
      case CHOSEN -> request.sending() != Request.Sending.NEARBY;
      case LAST -> true;
      case NAMED, HANDED_OVER -> false;
    };
  }

  /** After a conflict. Returns whether the request has gone back, because this node has become sick. */
  boolean leavesSickNode(EventContext context) {
    boolean leaves = !isApplied() && !isAside() && Routes.givesBack(request, context);
    if (leaves) {
      giveBack(context);
    }
    return leaves;
  }

  /** Whether another executor can take its place, and loses nothing that this one knows. */
  boolean isUntried() {
    return setbacks.failures() == 0 && !mayBeApplied() && !hasFetched() && !hasMetLongWork() && killed.isEmpty();
  }

  /** Its anchor has gone to another event loop while it waited. The batches of the two would abort each other. */
  void relay(EventContext context) {
    var rest = request.within(leftMillis(context));
    end(context);
    context.open(new RelayCoordination(rest, target()));
  }

  private void end(EventContext context) {
    stage = Stage.ANSWERED;
    executor.onAnswered(this, context);
    releaseClaim(context);
    context.end(this);
  }

  /** The request is committed, and no further replica will confirm its writes. */
  void missLevel(EventContext context) {
    if (stage != Stage.ANSWERED) {
      answer(
          new Outcome.Uncertain(
              "the command is applied on a majority, but level " + levels.strictest().level() + " was not reached"),
          context);
    }
  }

  void refuse(Outcome.Refused refused, EventContext context) {
    if (isApplied()) {
      missLevel(context);
    } else if (refused.reason() == Outcome.Reason.CONTENTION) {
      context.announce(Effect.Event.STRONG_CONTENTION);
    }
    answer(mayBeApplied() || stage == Stage.IN_BATCH
        ? new Outcome.Uncertain("no majority has confirmed the command, it may be applied; " + refused.detail())
        : new Outcome.Refused(refused.reason(), refused.detail() + Refusals.NOTHING_APPLIED), context);
  }

  @Override
  public void onTimeout(EventContext context) {
    boolean hasRunLong = stage == Stage.UNDER_WAY && trouble == null && setbacks.failures() == 0
        && times.inRoundsMillis(executor.ranMillis(context)) > request.leftMillis() / 2;
    if (hasRunLong || isAside() || hasMetLongWork()) {
      onRanTooLong(context);
      return;
    }
    if (setbacks.awaitsRepair() && stage != Stage.IN_BATCH && mayTakeLonger()) {
      answer(Outcome.LacksTime.FOR_ANY_BYTES, context);
      return;
    }
    refuseForTrouble(within(context), context);
  }

  private void refuseForTrouble(String within, EventContext context) {
    var reason = request.onlyReads() ? Outcome.Reason.READ_LEVEL : Outcome.Reason.WRITE_LEVEL;
    refuse(trouble != null
        ? new Outcome.Refused(trouble.reason(), trouble.detail() + within)
        : new Outcome.Refused(reason, "a majority of the replicas did not answer" + within), context);
  }

  /** Returns whether its client's node now sends it again, with the longest time that a request may have. */
  boolean asksForLongestTime(EventContext context) {
    boolean asks = hasSpilled() && request.extension() == Request.Extension.FURTHER && !mayBeApplied()
        && stage != Stage.IN_BATCH && context.format() > Format.SIXTH;
    if (asks) {
      answer(Outcome.LacksTime.FOR_SPILLED_WRITES, context);
    }
    return asks;
  }

  /** Whether its writes use up its time. Many quick attempts fail for another reason, which more time does not mend. */
  private boolean isSlowForItsSize() {
    return hasSpilled() && !mayBeApplied() && stage != Stage.IN_BATCH
        && (setbacks.failures() == 0 || times.maxWorkMillis() > request.leftMillis() / SLOW_ATTEMPT_PARTS);
  }

  /** Whether it has spilled, and a further attempt would not end in its time. */
  boolean lacksTimeForRetry(EventContext context) {
    return isSlowForItsSize() && times.maxWorkMillis() > leftMillis(context);
  }

  /** Its own run or those before it have used up its time. Redis lets it take long, so it gets the longest time. */
  void onRanTooLong(EventContext context) {
    if ((isAside() || hasMetLongWork()) && isOnTrial() && stage != Stage.IN_BATCH) {
      answer(Outcome.LacksTime.FOR_LONG_WORK, context);
    } else if (mayTakeLonger() && stage != Stage.IN_BATCH) {
      answer(Outcome.LacksTime.FOR_ANY_BYTES, context);
    } else if (isSlowForItsSize()) {
      if (!asksForLongestTime(context)) {
        refuse(new Outcome.Refused(Outcome.Reason.TOO_LARGE, "the command cannot write all" + within(context)),
            context);
      }
    } else {
      if (isAside() && callsScripts() && !request.mayTakeLonger()) {
        context.announce(Effect.Event.SCRIPT_OVERDUE);
      }
      refuse(new Outcome.Refused(Outcome.Reason.BUSY, "the command or those before it did not end" + within(context)),
          context);
    }
  }
}
