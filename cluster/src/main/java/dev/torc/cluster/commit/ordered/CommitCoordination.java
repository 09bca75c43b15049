package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.commit.batch.Batch;
import dev.torc.cluster.commit.batch.BatchHeader;
import dev.torc.cluster.commit.batch.Conflict;
import dev.torc.cluster.commit.batch.KeptReply;
import dev.torc.cluster.commit.batch.Place;
import dev.torc.cluster.commit.batch.Proposal;
import dev.torc.cluster.commit.batch.Verdict;
import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.BatchAnswer;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.time.ByteTime;
import dev.torc.cluster.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Commits one batch: optimistic validation with a fast path, as in TAPIR (Zhang et al., 2015).
 *
 * <ol>
 * <li><b>Prepare.</b> The {@link Voters} vote.
 * <li><b>Fast path.</b> If all replicas of all keys vote yes, the batch is committed. No recovery can abort it, because
 * a recovery aborts only if a replica has not voted yes, or if an abort was accepted.
 * <li><b>Slow path.</b> Otherwise the executor proposes the outcome at ballot 0: to commit if a majority of each key
 * has voted yes, and else to abort. After it has proposed to abort, it never takes the fast path.
 * <li><b>End.</b> All voters get the outcome. A replica that has not voted yes gets the writes with it, and one that is
 * no voter, is silent or refuses them gets hints. A request with a level above a majority waits until so many replicas
 * have merged the writes.
 * </ol>
 *
 * <p>
 * If ballot 0 is refused, a recovery decides. The requests then run again under their ids, and the votes find them if
 * this batch was committed.
 */
final class CommitCoordination extends Coordination {
  /** The slow path takes about this long, so the last vote is awaited no longer. */
  private static final long LAST_VOTE_MILLIS = 10;
  private static final StoreAnswer LOST = new StoreAnswer.Failed(StoreAnswer.Cause.LOST, "a replica gave no answer");

  /** A shorter wait is within the resolution of the clock. */
  private static final long LEAST_LATE_MILLIS = 2;

  private final Draft draft;
  private final BatchHeader header;
  private final List<KeptReply> replies = new ArrayList<>();
  private final Executor executor;
  private final Votes votes;
  private long begunMillis;
  private boolean isWaiting;

  /** When a majority had voted; null before. */
  private Moment majorityAt;

  /** Null until the executor has proposed an outcome. */
  private Verdict proposed;
  private Votes acceptances;

  /** Whether a voter has failed, so that the replicas that were left out must help to decide. */
  private boolean asksAll;
  private boolean isDecided;
  private long hintsAtMillis;

  /** The replicas that have got the outcome with a question, and have not confirmed the writes. */
  private final List<NodeId> unconfirmed = new ArrayList<>(0);

  /** @param refusals of the voters that have not taken the pieces */
  CommitCoordination(Draft draft, BatchHeader header, Map<NodeId, StoreAnswer> refusals, Executor executor,
      long timeoutMillis) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.draft = draft;
    this.header = header;
    this.executor = executor;
    this.votes = new Votes(draft.quorums);
    header.voters().forEach(votes::onAsked);
    refusals.forEach(votes::onAnswer);
  }

  @Override
  public void start(EventContext context) {
    boolean isRepeated = false;
    for (var job : draft.jobs) {
      isRepeated |= job.id().differences > 0;
      if (job.id().keepsReply(job)) {
        replies.add(KeptReply.of(job.id().request.id(), job.reply()));
      }
    }
    begunMillis = context.now().steadyMillis();
    for (var voter : votes.awaited()) {
      var prepare = new BatchStep.Prepare(batchOf(voter), isRepeated);
      context.ask(this, voter,
          draft.pieces.isEmpty() ? prepare : new BatchStep.PrepareStaged(prepare, draft.piecesOf(voter).size()));
    }
    if (votes.hasNo()) {
      goOn(false, context);
    }
    if (header.voters().size() < draft.replicas.size()) {
      context.wakeAfter(this, header.patienceMillis());
    }
  }

  /** Clients wait for the votes, although this operation has no outcome of its own. */
  @Override
  public boolean isAwaited() { return !isDecided || draft.awaitsLevel(); }

  private Batch batchOf(NodeId replica) {
    return new Batch(header, draft.partsOf(replica), replies);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (isDecided) {
      if (answer instanceof BatchAnswer.Yes) {
        votes.onAnswer(replica, answer);
      }
      if (answer instanceof StoreAnswer.Confirmed && unconfirmed.remove(replica) && draft.awaitsLevel()) {
        votes.onConfirmed(replica);
        draft.answer(votes, context);
      }
      if (unconfirmed.isEmpty() || openCalls() == 0) {
        onTimeout(context);
      }
    } else if (answer instanceof BatchAnswer.Decided decided) {
      end(decided.verdict(), context);
    } else {
      // A failure does not say which step it answers. If it is taken for the wrong one, that step counts as refused.
      boolean isOfPaxos = answer instanceof BatchAnswer.Accepted || answer instanceof BatchAnswer.Preempted
          || answer instanceof BatchAnswer.Outside
          || !(answer instanceof BatchAnswer) && !votes.awaited().contains(replica);
      if (answer instanceof BatchAnswer.Yes yes) {
        onYes(replica, yes, context.now());
      }
      (isOfPaxos && acceptances != null ? acceptances : votes).onAnswer(replica, answer);
      goOn(false, context);
    }
  }

  private void onYes(NodeId voter, BatchAnswer.Yes yes, Moment now) {
    executor.voters.onYes(voter, yes);
    executor.voters.onTimed(voter, majorityAt != null && now.steadyMillis() - majorityAt.steadyMillis() > Math
        .max(LEAST_LATE_MILLIS, majorityAt.steadyMillis() - begunMillis));
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onAnswer(replica, LOST, context);
  }

  /** @param isLate whether the answers that are missing are not awaited any more, if others decide without them */
  private void goOn(boolean isLate, EventContext context) {
    if (majorityAt == null && votes.hasMajorities()) {
      majorityAt = context.now();
    }
    if (proposed != Verdict.ABORTED && draft.replicas.stream().allMatch(votes::isYes)) {
      end(Verdict.COMMITTED, context);
    } else if (proposed != null) {
      if (acceptances.hasMajorities()) {
        end(proposed, context);
      } else if (!acceptances.isPossible() || acceptances.hasNo() && isLeftToRecovery(context)) {
        isDecided = true;
        context.end(this);
        executor.onUndecided(draft, votes, context);
      }
    } else if (!votes.done.isEmpty() && draft.hasLevel() && !votes.awaited().isEmpty() && !isLate) {
      // The other answers say which replicas have the writes of the duplicate.
      context.lateAfter(this, header.patienceMillis());
    } else if (!votes.isPossible() || (votes.hasMajorities() || votes.hasNo()) && !awaitsVotes(isLate, context)) {
      propose(votes.hasMajorities() ? Verdict.COMMITTED : Verdict.ABORTED, context);
    }
  }

  /** The keys stay locked until a recovery begins. So a slow acceptor is worth waiting for until then. */
  private boolean isLeftToRecovery(EventContext context) {
    long leftMillis = begunMillis + header.patienceMillis() - context.now().steadyMillis();
    if (leftMillis > 0) {
      context.lateAfter(this, leftMillis);
    }
    return leftMillis <= 0;
  }

  /** Whether a missing vote is worth a short wait. One of a replica that is known to be late or unfit is not. */
  private boolean awaitsVotes(boolean isLate, EventContext context) {
    if (!draft.pieces.isEmpty()) {
      // A voter that is passed over needs all pieces again, as hints.
      context.lateAfter(this, header.patienceMillis() / 2);
      return !isLate && !votes.awaited().isEmpty();
    }
    var routes = executor.routes();
    if (isLate) {
      votes.awaited().forEach(node -> routes.onLate(node, begunMillis));
    }
    if (votes.hasMajorities()
        ? isLate || !mayBeFast(context)
        : votes.awaited().stream().allMatch(node -> isGivenUp(node, context))) {
      return false;
    }
    if (!isWaiting) {
      isWaiting = true;
      long tookMillis = context.now().steadyMillis() - begunMillis;
      // After a stall, the slow path is faster than the votes were.
      context.lateAfter(this, Math.max(LAST_VOTE_MILLIS, Math.min(tookMillis, header.patienceMillis() / 3)));
    }
    return true;
  }

  private boolean mayBeFast(EventContext context) {
    if (votes.hasNo() || header.voters().size() < draft.replicas.size()) {
      return false;
    }
    for (var node : votes.awaited()) {
      if (executor.voters.isLate(node) || executor.routes().silentMillis(node, context.now()) > 0
          || (!context.fitness(node).keepsUp() && draft.hasMajorities(other -> context.fitness(other).keepsUp()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * A missing vote decides the batch. If the others have refused it for their own state, the next batch would need the
   * same vote. So it is awaited until a recovery would begin.
   */
  private boolean isGivenUp(NodeId voter, EventContext context) {
    boolean isNeeded = context.fitness(voter).keepsUp() && votes.conflicts.stream().allMatch(Conflict::differs);
    return executor.routes().silentMillis(voter, context.now()) > (isNeeded ? header.patienceMillis() / 2 : 0);
  }

  @Override
  public void onLate(EventContext context) {
    isWaiting = false;
    if (!isDecided) {
      goOn(true, context);
    }
  }

  private void propose(Verdict verdict, EventContext context) {
    proposed = verdict;
    asksAll |= votes.failure.isPresent();
    // Each recovery asks a majority of the owners, and a next owner takes an unknown batch for aborted. So an abort
    // does not wait for next owners that still copy the slot.
    var home = verdict == Verdict.ABORTED
        ? new Place(header.home().slot(), header.home().replicas(), header.home().nodes().owned())
        : header.home();
    acceptances = new Votes(List.of(home));
    var accept = new BatchStep.Accept(header, new Proposal(Proposal.EXECUTOR, verdict), header.keepMillis());
    for (var acceptor : home.nodes().nodes()) {
      if (context.isLive(acceptor) && (header.voters().contains(acceptor) || asksAll)) {
        acceptances.onAsked(acceptor);
        context.ask(this, acceptor, accept);
      }
    }
    goOn(false, context);
  }

  private void end(Verdict verdict, EventContext context) {
    isDecided = true;
    sendOutcome(verdict, context);
    if (unconfirmed.isEmpty()) {
      context.end(this);
    } else {
      long waitMillis = context.config().hintAfterMillis() + ByteTime.millis(draft.bytes);
      hintsAtMillis = context.now().steadyMillis() + waitMillis;
      context.wakeAfter(this, waitMillis);
    }
    if (verdict == Verdict.COMMITTED) {
      context
          .announce(draft.replicas.stream().allMatch(votes::isYes) ? Effect.Event.BATCH_FAST : Effect.Event.BATCH_SLOW);
      votes.awaited().forEach(voter -> executor.voters.onTimed(voter, true));
      executor.headers.onVoted(context.now().steadyMillis() - begunMillis, draft.bytes);
      draft.jobs.forEach(job -> job.id().spend(spent()));
      onCommitted(context);
    } else {
      context.announce(votes.cause());
      executor.onAborted(draft, votes, context);
    }
  }

  private void sendOutcome(Verdict verdict, EventContext context) {
    boolean needsMerges = verdict == Verdict.COMMITTED && draft.hasLevel() && draft.pieces.isEmpty();
    for (var replica : draft.replicas) {
      boolean isVoter = header.voters().contains(replica) && context.isLive(replica);
      if (votes.isYes(replica) && isVoter && needsMerges) {
        unconfirmed.add(replica);
        context.ask(this, replica, new BatchStep.End(header.id(), verdict, Optional.empty()));
      } else if (votes.isYes(replica) && isVoter) {
        context.tell(replica, new BatchStep.End(header.id(), verdict, Optional.empty()));
      } else if (verdict == Verdict.ABORTED && isVoter) {
        context.tell(replica, new BatchStep.End(header.id(), verdict, Optional.of(Batch.of(header))));
      } else if (verdict == Verdict.COMMITTED && !draft.pieces.isEmpty()) {
        // It must not record the outcome, or a repeated request would count it as a holder of the writes.
        context.open(new PieceHints(replica, draft.piecesOf(replica), context.config().maxTimeoutMillis()));
      } else if (verdict == Verdict.COMMITTED && isVoter) {
        unconfirmed.add(replica);
        context.ask(this, replica, new BatchStep.End(header.id(), verdict, Optional.of(batchOf(replica))));
      } else if (verdict == Verdict.COMMITTED) {
        keepHints(replica, context);
      }
    }
  }

  private void onCommitted(EventContext context) {
    if (draft.pieces.isEmpty()) {
      executor.onCommitted(draft, votes, context);
    } else {
      context.open(
          new MergeWait(header.id(), header.voters().stream().filter(votes::isYes).filter(context::isLive).toList(),
              Math.ceilDiv(draft.leftMillis(context), 2), votes::onConfirmed,
              later -> executor.onCommitted(draft, votes, later)));
    }
  }

  private void keepHints(NodeId replica, EventContext context) {
    for (var part : draft.partsOf(replica)) {
      if (part.isWritten()) {
        keeperOf(part.key(), replica, context)
            .ifPresent(keeper -> context.tell(keeper, new HintStep.Keep(replica, part.key(), part.writes())));
      }
    }
  }

  /**
   * The executor may be far from the replicas of a key, or be the owner of the hint. Then one of them holds the hint.
   */
  static Optional<NodeId> keeperOf(Key key, NodeId owner, EventContext context) {
    return !owner.equals(context.self()) && context.ring().isKeeper(context.self(), key.slot(), 0)
        ? Optional.of(context.self())
        : context.ring().preferenceList(key.slot()).nodes().stream()
            .filter(node -> context.isLive(node) && !node.equals(owner)).findFirst();
  }

  @Override
  public void onWake(EventContext context) {
    if (isDecided && context.now().steadyMillis() >= hintsAtMillis && !draft.awaitsLevel()) {
      onTimeout(context);
    } else if (!isDecided && draft.replicas.stream().anyMatch(it -> context.isLive(it) && !votes.wasAsked(it))) {
      asksAll = true;
      propose(proposed != null ? proposed : votes.hasMajorities() ? Verdict.COMMITTED : Verdict.ABORTED, context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    unconfirmed.forEach(replica -> keepHints(replica, context));
    if (!isDecided) {
      executor.onUndecided(draft, votes, context);
    } else {
      draft.jobs.stream().filter(job -> job.id().awaitsBatch()).forEach(job -> job.id().missLevel(context));
    }
  }
}
