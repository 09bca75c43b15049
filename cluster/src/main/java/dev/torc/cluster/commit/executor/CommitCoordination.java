package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.link.Remoteness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Commits one batch: optimistic validation with a fast path, as in TAPIR (Zhang et al., 2015).
 *
 * <ol>
 * <li><b>Prepare.</b> The {@link Voters} vote.
 * <li><b>Fast path.</b> If all replicas of all keys vote yes, the batch is committed. No recovery can abort it, because
 * a recovery aborts only if a replica has not voted yes, or if an abort was accepted.
 * <li><b>Slow path.</b> Otherwise the executor proposes the outcome at ballot 0: to commit if a majority of each key
 * has voted yes, and else to abort. After it has proposed to abort, it never takes the fast path.
 * <li><b>Near path.</b> If the executor has voted before the others, its own acceptance commits: {@link NearPath}.
 * <li><b>Full disks</b> can accept nothing. A batch is also aborted if each voter of its home has accepted that, or has
 * refused the batch for its disk.
 * <li><b>End.</b> All replicas get the outcome: {@link OutcomeDelivery}.
 * </ol>
 *
 * <p>
 * If ballot 0 is refused, a recovery decides. The requests then run again under their ids, and the votes find them if
 * this batch was committed.
 */
final class CommitCoordination extends Coordination {
  private static final StoreAnswer LOST = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "a replica gave no answer");
  private static final long NEVER = Long.MAX_VALUE;

  /** A shorter wait is within the resolution of the clock. */
  private static final long MIN_LATE_MILLIS = 2;

  /** The lock of a far executor is recovered within so many round trips. */
  private static final int FAR_VOTES = 3;

  private final Draft draft;
  private final BatchHeader header;
  private final Executor executor;
  private final Votes votes;
  private NearPath near;
  private boolean isRepeated;
  private Optional<Bid> bid = Optional.empty();
  private long begunMillis;

  /** When the present wait ends. The timers of earlier waits are ignored. */
  private long lateAtMillis = NEVER;

  /** How long the votes of the majorities have taken; negative before. */
  private long majorityMillis = -1;

  /** Null until the executor has proposed an outcome. */
  private Verdict proposed;
  private Votes acceptances;

  /** Whether the acceptors other than the executor have not got the proposal. */
  private boolean acceptsAlone;

  /** Whether the locks are so old that the replicas start recoveries. */
  private boolean isOverdue;

  /** Null until the batch is decided. */
  private OutcomeDelivery delivery;

  /** @param refusals of the voters that have not taken the pieces */
  CommitCoordination(Draft draft, BatchHeader header, Map<NodeId, StoreAnswer> refusals, Executor executor,
      long timeoutMillis) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.draft = draft;
    this.header = header;
    this.executor = executor;
    this.votes = new Votes(draft.quorums());
    header.voters().forEach(votes::onAsked);
    refusals.forEach(votes::onAnswer);
  }

  /** Clients wait for the votes, although this operation has no outcome of its own. */
  @Override
  public boolean isAwaited() { return delivery == null || draft.awaitsLevel(); }

  // ---- Votes.

  @Override
  public void start(EventContext context) {
    for (var job : draft.jobs) {
      isRepeated |= job.id().setbacks.differences() > 0;
      if (job.id().keepsReply(job)) {
        draft.replies.add(KeptReply.of(job.id().request.id(), job.reply()));
      }
    }
    bid = bid(context);
    begunMillis = context.now().steadyMillis();
    context.wakeAfter(this, patienceMillis(context));
    near = NearPath.choose(draft, header.voters(), executor.voters, context);
    if (near == NearPath.AWAITS_OWN_VOTE) {
      prepare(context.self(), context);
      await(NearPath.ownDiskMillis(executor.voters), context);
    } else {
      votes.awaited().forEach(voter -> prepare(voter, context));
    }
    if (votes.hasNo()) {
      goOn(false, context);
    }
  }

  private Optional<Bid> bid(EventContext context) {
    if (context.format() <= Format.SIXTH || !draft.pieces.isEmpty()) {
      return Optional.empty();
    }
    boolean yields = true;
    boolean asks = false;
    for (var job : draft.jobs) {
      yields &= job.id().yields(context);
      asks |= job.id().asksForLease();
    }
    return Optional.of(new Bid(context.self(), yields, asks ? leaseMillis(context) : 0));
  }

  /**
   * A lease lasts as long as a usual commit of the least remote replica may take. So a far executor gets none, and the
   * lease of a silent holder has ended when nodes pass it over.
   */
  private long leaseMillis(EventContext context) {
    long millis = Voters.majorityMicros(draft.replicas, context) / 1_000;
    for (var replica : draft.replicas) {
      if (context.isLive(replica)) {
        millis = Math.min(millis, Remoteness.maxMillis(context.fitness(replica).remoteness()));
      }
    }
    return BatchHeader.LEAST_PATIENCE_MILLIS + 2 * millis + context.estimates().slackMillis();
  }

  private void prepare(NodeId voter, EventContext context) {
    var prepare = new BatchStep.Prepare(draft.batchOf(header, voter), isRepeated,
        near == NearPath.MARKED && !voter.equals(context.self()), bid);
    context.ask(this, voter,
        draft.pieces.isEmpty() ? prepare : new BatchStep.PrepareStaged(prepare, draft.piecesOf(voter).size()));
  }

  /** The executor's own vote has arrived, has failed, or is late. */
  private void prepareOthers(EventContext context) {
    near = votes.isYes(context.self()) ? NearPath.MARKED : NearPath.GIVEN_UP;
    lateAtMillis = NEVER;
    votes.onDown(LOST, context::isLive);
    for (var voter : votes.awaited()) {
      if (voter.equals(context.self())) {
        context.estimates().onVote(voter, true);
      } else {
        prepare(voter, context);
      }
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof BatchAnswer.Yes yes && votes.awaited().contains(replica)) {
      onYes(replica, yes, context);
    }
    if (delivery != null) {
      delivery.onAnswer(replica, answer, context);
    } else if (answer instanceof BatchAnswer.Decided decided) {
      end(decided.verdict(), Effect.Event.BATCH_SLOW, context);
    } else {
      // A failure does not say which step it answers. If it is taken for the wrong one, that step counts as refused.
      boolean isOfPaxos = Votes.isOfPaxos(answer)
          || (!(answer instanceof BatchAnswer) && !votes.awaited().contains(replica));
      (isOfPaxos && acceptances != null ? acceptances : votes).onAnswer(replica, answer);
      goOn(false, context);
    }
  }

  /** A vote that was late at the decision is counted already. */
  private void onYes(NodeId voter, BatchAnswer.Yes yes, EventContext context) {
    executor.voters.onReport(voter, yes.unsettled());
    if (voter.equals(context.self())) {
      executor.voters.onOwnVote(tookMillis(context));
    }
    boolean isLate = isLate(voter, context);
    if (delivery == null || !isLate) {
      context.estimates().onVote(voter, isLate);
    }
  }

  /** Whether the vote takes twice as long as those of the majorities, and longer than its distance explains. */
  private boolean isLate(NodeId voter, EventContext context) {
    long afterMillis = tookMillis(context) - majorityMillis;
    long farMillis = Voters.farMillis(List.of(voter), context);
    return majorityMillis >= 0
        && afterMillis > Math.max(MIN_LATE_MILLIS, majorityMillis) + context.estimates().slackMillis()
        && (farMillis == 0 || afterMillis > farMillis + Voters.LAST_VOTE_MILLIS);
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onAnswer(replica, LOST, context);
  }

  /** @param isLate whether the answers that are missing are not awaited any more, if others decide without them */
  private void goOn(boolean isLate, EventContext context) {
    if (majorityMillis < 0 && votes.hasMajorities()) {
      majorityMillis = tookMillis(context);
    }
    if (near == NearPath.AWAITS_OWN_VOTE) {
      prepareOthers(context);
      goOn(false, context);
    } else if (proposed != Verdict.ABORTED && votes.areYes(draft.replicas)) {
      end(Verdict.COMMITTED, Effect.Event.BATCH_FAST, context);
    } else if (proposed != null) {
      countAcceptances(isLate, context);
    } else if (!votes.done.isEmpty() && draft.hasLevel() && !votes.awaited().isEmpty() && !isLate) {
      // The other answers say which replicas have the writes of the duplicate.
      await(patienceMillis(context), context);
    } else if (!votes.isPossible() || ((votes.hasMajorities() || votes.hasNo()) && !awaitsVotes(isLate, context))) {
      propose(context);
    }
  }

  /** Whether a missing vote is worth a short wait. One of a replica that is known to be late or unfit is not. */
  private boolean awaitsVotes(boolean isLate, EventContext context) {
    if (!votes.done.isEmpty()) {
      // A majority has committed one of the requests, and refuses this batch.
      return false;
    }
    if (!draft.pieces.isEmpty()) {
      // A voter that is passed over needs all pieces again, as hints.
      await(patienceMillis(context) / 2, context);
      return !isLate && !votes.awaited().isEmpty();
    }
    if (votes.hasMajorities()
        ? isLate || near != NearPath.NOT_TAKEN || !mayBeFast(context)
        : votes.awaited().stream().allMatch(node -> isGivenUp(node, isLate, context))) {
      return false;
    }
    long tookMillis = tookMillis(context);
    // After a stall, the slow path is faster than the votes were.
    long nearMillis = Math.max(Voters.LAST_VOTE_MILLIS, Math.min(tookMillis, patienceMillis(context) / 3));
    boolean isSplit = isSplit() && !hasTriedLong(context);
    if (isSplit && lateAtMillis > context.now().steadyMillis() + nearMillis) {
      lateAtMillis = NEVER;
    }
    await(nearMillis + (isSplit ? 0 : Math.max(0, Voters.farMillis(votes.awaited(), context) - tookMillis)), context);
    return true;
  }

  /** Whether majorities have voted, but differently. A new attempt among them ends before a far vote would arrive. */
  private boolean isSplit() {
    return votes.mayChange() && draft.hasMajorities(votes::hasAnswered);
  }

  /** Whether a request has waited much longer than the far vote takes. A near lock may never end. */
  private boolean hasTriedLong(EventContext context) {
    long farMillis = Voters.farMillis(votes.awaited(), context);
    return draft.jobs.stream().anyMatch(it -> it.id().ageMillis(context) > FAR_VOTES * farMillis);
  }

  /** Whether all votes are expected before the slow path would end. */
  private boolean mayBeFast(EventContext context) {
    if (votes.hasNo() || header.voters().size() < draft.replicas.size()) {
      return false;
    }
    for (var node : votes.awaited()) {
      if (!Voters.isPrompt(node, tookMillis(context), context)
          || (!context.fitness(node).keepsUp() && draft.hasMajorities(other -> context.fitness(other).keepsUp()))) {
        return false;
      }
    }
    long leftMicros = 1_000 * (Voters.farMillis(votes.awaited(), context) - tookMillis(context));
    return leftMicros <= 0 || !header.home().hasMajority(node -> context.estimates().distanceMicros(node) < leftMicros);
  }

  /**
   * A missing vote decides the batch. If the others have refused it for their own state, the next batch would need the
   * same vote. So it is awaited until a recovery would begin, unless the voter's link is known to take longer.
   */
  private boolean isGivenUp(NodeId voter, boolean isLate, EventContext context) {
    long silentMillis = context.silentMillis(voter);
    if (context.estimates().votesLate(voter) && draft.failures() <= Executor.QUICK_FAILURES) {
      // Its ledger may hang behind a lively link.
      silentMillis = Math.max(silentMillis, context.estimates().sinceOrderedAnswerMillis(voter, context.now())
          - Voters.farMillis(List.of(voter), context));
    }
    long delayMillis = Math.max(silentMillis, context.estimates().delayMillis(voter, context.now()));
    return !votes.metUndecided() && (votes.conflicts.isEmpty() || context.fitness(voter).keepsUp())
        ? Math.max(tookMillis(context), delayMillis) > patienceMillis(context) / 2
        : isLate || silentMillis > tookMillis(context) + Voters.LAST_VOTE_MILLIS;
  }

  // ---- Ballot 0.

  private void propose(EventContext context) {
    if (proposed == null) {
      proposed = votes.hasMajorities() ? Verdict.COMMITTED : Verdict.ABORTED;
    }
    // Each recovery asks a majority of the owners, and a next owner takes an unknown batch for aborted. So an abort
    // does not wait for next owners that still copy the slot.
    var home = proposed == Verdict.ABORTED
        ? new Place(header.home().slot(), header.home().replicas(), header.home().nodes().owned())
        : header.home();
    acceptances = new Votes(List.of(home));
    // If a voter has failed or is silent, the replicas that were left out help to decide.
    boolean asksAll = isOverdue || votes.failure.isPresent();
    for (var acceptor : home.nodes().nodes()) {
      if (context.isLive(acceptor) && (asksAll || header.voters().contains(acceptor))) {
        acceptances.onAsked(acceptor);
      }
    }
    askToAccept(commitsAlone() && !isOverdue, context);
    countAcceptances(false, context);
  }

  private boolean commitsAlone() {
    return near == NearPath.MARKED && proposed == Verdict.COMMITTED;
  }

  private boolean mayCommitAlone(EventContext context) {
    return commitsAlone() && acceptances.awaited().contains(context.self());
  }

  /** A proposal or its answer may be lost. So it is sent again before a recovery would begin. */
  private void askToAccept(boolean isAlone, EventContext context) {
    acceptsAlone = isAlone;
    acceptances.onDown(LOST, context::isLive);
    var accept = new BatchStep.Accept(header, new Proposal(Proposal.EXECUTOR, proposed), header.keepMillis());
    for (var acceptor : isAlone ? List.of(context.self()) : acceptances.awaited()) {
      context.ask(this, acceptor, accept);
    }
    lateAtMillis = NEVER;
    await(isAlone ? NearPath.ownDiskMillis(executor.voters) : patienceMillis(context) / 2, context);
  }

  /** The keys stay locked until a recovery begins. So a slow acceptor is worth waiting for until then. */
  private void countAcceptances(boolean isLate, EventContext context) {
    if (acceptances.hasMajorities() || isAbortedByDisks()) {
      end(proposed, Effect.Event.BATCH_SLOW, context);
    } else if (commitsAlone() && acceptances.isYes(context.self())) {
      end(Verdict.COMMITTED, Effect.Event.BATCH_NEAR, context);
    } else if ((isOverdue && acceptances.hasNo())
        || (!acceptances.isPossible() && !mayCommitAlone(context) && !mayAbortByDisks())) {
      onTimeout(context);
    } else if (isLate || (acceptsAlone && acceptances.hasNo())) {
      askToAccept(false, context);
    }
  }

  /** Each promise to a recovery then has the abort, or no yes. So no recovery proposes to commit. */
  private boolean isAbortedByDisks() {
    return isLeftToDisks(acceptances::isYes);
  }

  /** A voter whose vote is missing may have a full disk too. */
  private boolean mayAbortByDisks() {
    return !isOverdue && isLeftToDisks(
        voter -> acceptances.isYes(voter) || acceptances.awaited().contains(voter) || votes.awaited().contains(voter));
  }

  /** Whether disks have refused the batch at all voters of its home but these. */
  private boolean isLeftToDisks(Predicate<NodeId> others) {
    if (proposed != Verdict.ABORTED) {
      return false;
    }
    var voters = header.home().nodes().owned().nodes().stream().filter(header.voters()::contains).toList();
    return voters.stream().anyMatch(votes::isRefusedByDisk)
        && voters.stream().allMatch(others.or(votes::isRefusedByDisk));
  }

  // ---- The outcome.

  /** @param path by which the batch is decided */
  private void end(Verdict verdict, Effect.Event path, EventContext context) {
    delivery = new OutcomeDelivery(this, draft, header, votes, executor, begunMillis);
    delivery.begin(verdict, context);
    if (verdict == Verdict.ABORTED) {
      context.announce(votes.cause());
      votes.wereSlow = tookMillis(context) >= header.patienceMillis() / BatchHeader.HASTENED_PARTS;
      executor.batches.onAborted(draft, votes, context);
      return;
    }
    context.announce(path);
    for (var voter : votes.awaited()) {
      if (isLate(voter, context)) {
        context.estimates().onVote(voter, true);
      }
    }
    executor.headers.onVoted(tookMillis(context), draft.bytes);
    draft.jobs.forEach(job -> job.id().spend(spent()));
    if (draft.pieces.isEmpty()) {
      executor.batches.onCommitted(draft, votes, context);
    } else {
      context.open(
          new MergeWait(header.id(), header.voters().stream().filter(votes::isYes).filter(context::isLive).toList(),
              Math.ceilDiv(draft.leftMillis(context), 2), votes::onConfirmed,
              later -> executor.batches.onCommitted(draft, votes, later)));
    }
  }

  // ---- Times.

  private long patienceMillis(EventContext context) {
    return header.patienceMillis() + context.estimates().slackMillis();
  }

  private long tookMillis(EventContext context) {
    return context.now().steadyMillis() - begunMillis;
  }

  /** Begins a wait, unless one has begun. */
  private void await(long millis, EventContext context) {
    if (lateAtMillis == NEVER) {
      lateAtMillis = context.now().steadyMillis() + millis;
      context.lateAfter(this, millis);
    }
  }

  @Override
  public void onLate(EventContext context) {
    if (delivery == null && context.now().steadyMillis() >= lateAtMillis) {
      lateAtMillis = NEVER;
      goOn(true, context);
    }
  }

  /** If the votes were lost, only the executor's own ledger knows when a recovery has decided the batch. */
  @Override
  public void onWake(EventContext context) {
    if (delivery != null) {
      delivery.onWake(context);
      return;
    }
    boolean asksMore = !isOverdue && draft.replicas.stream().anyMatch(it -> context.isLive(it) && !votes.wasAsked(it));
    isOverdue = true;
    context.wakeAfter(this, patienceMillis(context) / 2);
    if (near == NearPath.AWAITS_OWN_VOTE) {
      goOn(true, context);
    } else if (asksMore) {
      propose(context);
    } else if (proposed != null) {
      countAcceptances(false, context);
    } else if (votes.isYes(context.self())) {
      prepare(context.self(), context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    if (delivery != null) {
      delivery.end(context);
    } else {
      context.end(this);
      votes.wereSlow = true;
      executor.batches.onUndecided(draft, votes, context);
    }
  }
}
