package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.KeyResult;
import dev.torc.cluster.commit.level.LevelCheck;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.repair.RepairCoordination;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * What follows when votes have refused a draft. Each request is answered, goes to another executor, waits, or runs
 * again at once. Replicas that differ are repaired.
 */
final class Retries {

  private static final int MOST_REPAIRS = 1_024;
  /** Within one timeout, beside a long repair. */
  private static final int ATTEMPTS_BESIDE_REPAIR = 8;

  private final Executor executor;
  private final CopyCache cache;
  private final RandomGenerator random;

  /** The keys whose replicas are being repaired. */
  private final Map<Key, Repair> repairs = new LinkedHashMap<>();
  private StaleCopies behind = StaleCopies.NONE;

  private record Repair(long begunMillis, List<NodeId> replicas, Set<Execution> waiting, boolean isSecond) {}

  Retries(Executor executor, CopyCache cache, RandomGenerator random) {
    this.executor = executor;
    this.cache = cache;
    this.random = random;
  }

  StaleCopies behind() {
    return behind;
  }

  void onDiskFailed(Moment now) {
    behind = behind.afterFailedWrite(now);
  }

  /** A majority has agreed. An unfit replica that differs is left to its hints, because a repair loads the others. */
  void onPassed(Votes votes, EventContext context) {
    if (!votes.differing.isEmpty() && votes.differing.stream().anyMatch(node -> context.fitness(node).keepsUp())) {
      repair(votes, place -> RepairCoordination.participants(place, false, context), context);
    }
  }

  /** A repair that lacks a voter may wait for a dead replica instead. So one with that voter takes its place, once. */
  private void repair(Votes votes, Function<Place, List<NodeId>> participants, EventContext context) {
    for (var key : votes.conflicts.stream().filter(Conflict::differs).map(Conflict::key).toList()) {
      var running = repairs.get(key);
      var replicas = participants.apply(context.place(key));
      boolean replaces = running != null && !running.isSecond
          && replicas.stream().anyMatch(node -> votes.hasAnswered(node) && !running.replicas.contains(node));
      if (replaces || (running == null && repairs.size() < MOST_REPAIRS)) {
        var repair = new Repair(context.now().steadyMillis(), replicas,
            replaces ? running.waiting : new LinkedHashSet<>(), replaces);
        repairs.put(key, repair);
        context.open(new RepairCoordination(key, replicas, context.config().maxTimeoutMillis(),
            (equal, later) -> onRepaired(key, repair)));
      }
    }
  }

  /**
   * Requests wait for this repair. So it leaves out the replicas that have not voted, which may be far or dead. One of
   * them may have been the source of the copy, if the votes keep lacking a yes.
   */
  private static List<NodeId> participants(Place place, Draft draft, Votes votes, EventContext context) {
    boolean isFirst = draft.differences() < Executor.QUICK_FAILURES;
    var all = RepairCoordination.participants(place, !isFirst, context);
    var prompt = all.stream().filter(node -> node.equals(context.self()) || votes.hasAnswered(node)).toList();
    return (isFirst || votes.holders() > 0) && place.hasMajority(prompt::contains) ? prompt : all;
  }

  /** Nothing of the draft was applied by this attempt. */
  void onFailed(Draft draft, Votes votes, EventContext context) {
    if (!votes.areMajoritiesLocked()) {
      repairAndDistrust(draft, votes, context);
    }
    if (!votes.conflicts.isEmpty()) {
      // A vote names only some of the keys.
      draft.keys.stream().filter(KeyResult::isRemote).forEach(key -> cache.drop(key.key()));
    }
    if (!votes.conflicts.isEmpty() && draft.needsBatch()
        && draft.jobs.stream().anyMatch(job -> leavesNearby(job.id(), votes.conflicts))) {
      executor.routes().onNearbyConflict(context.now());
    }
    boolean hasShrunk = !votes.done.isEmpty() && !draft.hasLevel();
    var atOnce = new ArrayList<Execution>();
    for (var job : draft.jobs) {
      var execution = job.id();
      if (!execution.isAnswered()) {
        var own = execution.isAside() ? votes.conflicts : votes.conflictsAt(job.keys());
        execution.onBatchFailed(votes, own.isEmpty() && !votes.conflicts.isEmpty() && votes.failure.isEmpty());
        if (!answers(execution, draft, votes, context) && !waits(execution, own, votes, hasShrunk, context)) {
          atOnce.add(execution);
        }
      }
    }
    executor.repeat(atOnce);
  }

  /** If other replicas differ, the own store may be the stale one. Its keys are fetched until their repair ends. */
  private void repairAndDistrust(Draft draft, Votes votes, EventContext context) {
    repair(votes, place -> participants(place, draft, votes, context), context);
    var differing = votes.conflicts.stream().map(Conflict::key).filter(repairs::containsKey).toList();
    if (!differing.isEmpty()) {
      behind = behind.afterDifference(votes.differing.contains(context.self()) ? List.of() : differing);
    }
  }

  private boolean answers(Execution execution, Draft draft, Votes votes, EventContext context) {
    long id = execution.request.id();
    var holders = votes.done.keySet().stream().filter(node -> votes.done.get(node).replyOf(id).isPresent()).toList();
    if (!holders.isEmpty()) {
      var done = votes.done.get(holders.getFirst());
      context.onSeen(Hlc.atMillis(done.commitMillis()));
      var level = execution.levels.strictest();
      if (level.isMajority() || (done.places().isEmpty() ? draft.places : done.places()).stream()
          .allMatch(place -> LevelCheck.isReached(level, place, holders::contains, context.ring()))) {
        answerAgain(execution, done.replyOf(id).orElseThrow(), context);
      } else {
        execution.onApplied();
      }
    } else if (votes.lacksDisks() && votes.lacksRoom && !draft.pieces.isEmpty()) {
      execution.refuse(new Outcome.Refused(Outcome.Reason.TOO_LARGE, votes.failure.orElseThrow().reason()), context);
    } else if (votes.lacksDisks() && execution.setbacks.runsAlone() && draft.jobs.size() == 1) {
      execution.refuse(new Outcome.Refused(Outcome.Reason.DISK, votes.failure.orElseThrow().reason()), context);
    } else if (execution.lacksTimeForRetry(context)) {
      execution.onRanTooLong(context);
    } else if (votes.wereHeldBack() && execution.mayTakeLonger()
        && execution.leftMillis(context) < context.config().timeoutMillis()) {
      // The hold of a slow cluster may outlast the request.
      execution.answer(Outcome.LacksTime.FOR_ANY_BYTES, context);
    } else if (votes.lacksDisks()) {
      execution.setbacks.runAlone();
    }
    return execution.isAnswered();
  }

  private void answerAgain(Execution execution, KeptReply kept, EventContext context) {
    int majority = Level.QUORUM.required(context.place(execution.request.key()).nodes().owners());
    execution.answer(kept.reply().<Outcome>map(reply -> new Outcome.Executed(reply, List.of(), false, majority))
        .orElse(Outcome.Uncertain.REPLY_LOST), context);
  }

  /**
   * Whether the request goes to another executor, or waits here before it runs again.
   *
   * @param own the conflicts at its keys
   * @param hasShrunk whether duplicates have failed its batch. They are answered now, so a pause would gain nothing
   */
  private boolean waits(Execution execution, List<Conflict> own, Votes votes, boolean hasShrunk, EventContext context) {
    if (own.stream().anyMatch(conflict -> conflict.kind() == Conflict.Kind.LONG)) {
      if (execution.isAside()) {
        execution.onOvertaken(own.stream().map(Conflict::key).toList(), context);
      }
      execution.pause(random.nextLong(), context);
      execution.onLongWait(true, context);
      return true;
    }
    if (!own.isEmpty() && (redirects(execution, own, votes, context) || execution.leavesSickNode(context))) {
      return true;
    }
    execution.onTrouble(trouble(execution, own.isEmpty() && votes.failure.isEmpty() ? votes.conflicts : own, votes));
    execution.onOvertaken(own.stream().map(Conflict::key).toList(), context);
    var repair = own.stream().map(it -> repairs.get(it.key())).filter(Objects::nonNull).findFirst();
    if (repair.isPresent()) {
      await(repair.get(), execution, votes, context);
    } else if (execution.setbacks.failures() > Executor.QUICK_FAILURES && !(hasShrunk && own.isEmpty())) {
      execution.pause(random.nextLong(), context);
    }
    return execution.isPaused();
  }

  /** Whether the request goes back to its client's node, for the least anchor of its conflicts and its holder. */
  private boolean redirects(Execution execution, List<Conflict> conflicts, Votes votes, EventContext context) {
    int anchor = execution.request.anchor();
    int least = Math.min(anchor, conflicts.stream().mapToInt(Conflict::anchor).min().orElseThrow());
    var holder = conflicts.stream().filter(it -> it.anchor() == least && execution.yields(context))
        .flatMap(it -> it.holder().stream()).filter(node -> !node.equals(context.self())).findFirst();
    boolean hasMoved = execution.request.sending() != Request.Sending.NEARBY && !execution.isAside()
        && !executor.hasAnchor(anchor);
    boolean leaves = execution.mayLeave(context)
        && (holder.isPresent() || least < anchor || hasMoved || leavesNearby(execution, conflicts));
    if (leaves) {
      execution.answer(new Outcome.Redirected(conflicts.stream().map(Conflict::key).distinct().toList(), least,
          holder.map(node -> votes.named(node, context.self())), execution.mayBeApplied()), context);
    }
    return leaves;
  }

  /**
   * At a local level, merged writes change keys, and no anchor helps against them. It may be in another data centre. So
   * such a request stays until it meets a lock.
   */
  private static boolean leavesNearby(Execution execution, List<Conflict> conflicts) {
    var request = execution.request;
    return request.sending() == Request.Sending.NEARBY
        && !(request.levels().write().filter(Level::isLocal).isPresent()
            && conflicts.stream().allMatch(Conflict::differs));
  }

  /**
   * Two other replicas may be equal already, so the first attempts do not wait for the end of the repair, nor for a
   * replica that has not voted. A long repair is of a large collection, or of a slow third replica. Frequent attempts
   * would only slow it down, and the request gets the time for it.
   */
  private static void await(Repair repair, Execution execution, Votes votes, EventContext context) {
    long tookMillis = context.now().steadyMillis() - repair.begunMillis;
    execution.awaitRepair(tookMillis > context.config().timeoutMillis() / 4);
    repair.waiting.add(execution);
    if (execution.setbacks.awaitsRepair() && execution.mayTakeLonger()) {
      context.wakeAfter(execution, context.config().timeoutMillis() / ATTEMPTS_BESIDE_REPAIR);
    } else {
      var prompt = repair.replicas.stream().filter(votes::hasAnswered).toList();
      context.wakeAfter(execution, execution.setbacks.failures() == 1 ? 0 : execution.hedgeMillis(prompt, 0, context));
    }
  }

  private static Outcome.Refused trouble(Execution execution, List<Conflict> conflicts, Votes votes) {
    if (conflicts.isEmpty()) {
      return new Outcome.Refused(execution.request.onlyReads() ? Outcome.Reason.READ_LEVEL : Outcome.Reason.WRITE_LEVEL,
          "no majority has voted for the command ("
              + votes.failure.map(StoreAnswer.Failed::reason).orElse("a replica did not answer in time") + ")");
    }
    String why;
    if (!conflicts.stream().allMatch(Conflict::differs)) {
      why = "an undecided batch locked its keys";
    } else {
      why = votes.holders() > 0
          ? "the replicas of its keys differ and were not repaired"
          : "other commands changed its keys";
    }
    return new Outcome.Refused(Outcome.Reason.CONTENTION, "no batch was committed, because " + why);
  }

  /** A fetch for the request has failed. */
  void pause(Execution execution, Outcome.Refused trouble, EventContext context) {
    if (!execution.isAnswered()) {
      execution.setbacks.onFetchFailed();
      execution.onTrouble(trouble);
      execution.forgetFetched(context);
      execution.pause(random.nextLong(), context);
    }
  }

  private void onRepaired(Key key, Repair repair) {
    if (!repairs.remove(key, repair)) {
      return;
    }
    if (behind.keys().contains(key)) {
      behind = behind.afterRepair(key);
      cache.drop(key);
    }
    repair.waiting.forEach(execution -> execution.setbacks.onRepaired());
    executor.repeat(repair.waiting.stream().filter(Execution::isPaused).toList());
  }
}
