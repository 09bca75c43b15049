package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Brings the outcome of a batch to its replicas, and the writes to those that lack them.
 *
 * <p>
 * A voter that has voted yes, or whose vote has not arrived yet, gets only the outcome. After its refusal or silence it
 * gets the writes a second time. A replica that is no voter, or does not confirm the writes, gets hints. A request with
 * a level above a majority waits until so many replicas have merged the writes.
 */
final class OutcomeDelivery {
  private final Coordination operation;
  private final Draft draft;
  private final BatchHeader header;
  private final Votes votes;
  private final Executor executor;
  private final long begunMillis;

  /** The voters that have got the outcome of a committed batch before their vote has arrived. */
  private final List<NodeId> voting = new ArrayList<>(0);

  /** The replicas that have got the outcome with a question, and have not confirmed the writes. */
  private final List<NodeId> unconfirmed = new ArrayList<>(0);
  private long hintsAtMillis = Long.MIN_VALUE;

  /** @param operation has asked for the votes at {@code begunMillis}, and passes on all later events */
  OutcomeDelivery(Coordination operation, Draft draft, BatchHeader header, Votes votes, Executor executor,
      long begunMillis) {
    this.operation = operation;
    this.draft = draft;
    this.header = header;
    this.votes = votes;
    this.executor = executor;
    this.begunMillis = begunMillis;
  }

  void begin(Verdict verdict, EventContext context) {
    for (var replica : draft.replicas) {
      boolean isVoter = header.voters().contains(replica) && context.isLive(replica);
      if (verdict == Verdict.COMMITTED) {
        commit(replica, isVoter, context);
      } else if (isVoter) {
        context.tell(replica, new BatchStep.End(header.id(), verdict,
            votes.isYes(replica) ? Optional.empty() : Optional.of(Batch.of(header))));
      }
    }
    if (!voting.isEmpty()) {
      context.wakeAfter(operation, silentAtMillis(context) - context.now().steadyMillis());
    } else if (unconfirmed.isEmpty()) {
      context.end(operation);
    }
  }

  private void commit(NodeId replica, boolean isVoter, EventContext context) {
    if (isVoter && votes.isYes(replica) && needsMerges()) {
      askToMerge(replica, Optional.empty(), context);
    } else if (isVoter && votes.isYes(replica)) {
      context.tell(replica, committed(Optional.empty()));
    } else if (!draft.pieces.isEmpty()) {
      // The bare outcome frees its keys. If it recorded that, a repeated request would count it as a holder.
      if (isVoter) {
        context.tell(replica, committed(Optional.empty()));
      }
      context.open(new PieceHints(replica, header, draft.piecesOf(replica), context.config().maxTimeoutMillis()));
    } else if (isVoter && isYesExpected(replica, context)) {
      // An answer to this step would say nothing about the writes.
      voting.add(replica);
      context.tell(replica, committed(Optional.empty()));
    } else if (isVoter) {
      askToMerge(replica, Optional.of(draft.batchOf(header, replica)), context);
    } else {
      keepHints(replica, context);
    }
  }

  private boolean needsMerges() {
    return draft.hasLevel() && draft.pieces.isEmpty();
  }

  /** The executor's own replica needs the writes before the next round. */
  private boolean isYesExpected(NodeId voter, EventContext context) {
    long now = context.now().steadyMillis();
    return votes.awaited().contains(voter) && !voter.equals(context.self())
        && Voters.isPrompt(voter, now - begunMillis, context)
        && !executor.voters.hasLackedWrites(voter, now - header.patienceMillis());
  }

  private BatchStep committed(Optional<Batch> batch) {
    return new BatchStep.End(header.id(), Verdict.COMMITTED, batch);
  }

  private void askToMerge(NodeId replica, Optional<Batch> batch, EventContext context) {
    unconfirmed.add(replica);
    context.ask(operation, replica, committed(batch));
    long waitMillis = waitMillis(context.config().hintAfterMillis(), replica, context);
    if (context.now().steadyMillis() + waitMillis > hintsAtMillis) {
      hintsAtMillis = context.now().steadyMillis() + waitMillis;
      context.wakeAfter(operation, waitMillis);
    }
  }

  private long waitMillis(long beyondRoundTrip, NodeId replica, EventContext context) {
    return beyondRoundTrip + context.estimates().roundTripMillis(replica)
        + Math.max(ByteTime.millis(draft.bytes), context.estimates().transferMillis(replica, begunMillis));
  }

  private long silentAtMillis(EventContext context) {
    long millis = 0;
    for (var voter : voting) {
      millis = Math.max(millis, waitMillis(context.config().speculateAfterMillis(), voter, context));
    }
    return begunMillis + millis;
  }

  void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof BatchAnswer.Yes) {
      votes.onAnswer(replica, answer);
      if (voting.remove(replica) && needsMerges()) {
        askToMerge(replica, Optional.empty(), context);
      }
    } else if (answer instanceof StoreAnswer.Confirmed) {
      if ((voting.remove(replica) || unconfirmed.remove(replica)) && draft.awaitsLevel()) {
        votes.onConfirmed(replica);
        draft.answer(votes, context);
      }
    } else if (!Votes.isOfPaxos(answer)) {
      onRefusal(replica, answer, context);
    }
    if ((voting.isEmpty() && unconfirmed.isEmpty()) || operation.openCalls() == 0) {
      end(context);
    }
  }

  /**
   * A difference needs no repair if the writes of an earlier batch have followed this one. A voter that is often late
   * is left to its hints, because a repair loads the others.
   */
  private void onRefusal(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof BatchAnswer.Conflicting && !context.estimates().votesLate(replica)
        && !executor.voters.hasLackedWrites(replica, begunMillis)) {
      var late = new Votes(List.of());
      late.onAsked(replica);
      late.onAnswer(replica, answer);
      executor.retries.onPassed(late, context);
    }
    if (voting.contains(replica) && context.isLive(replica)) {
      sendWrites(replica, context);
    }
  }

  private void sendWrites(NodeId voter, EventContext context) {
    voting.remove(voter);
    executor.voters.onLackedWrites(voter, context.now());
    askToMerge(voter, Optional.of(draft.batchOf(header, voter)), context);
  }

  void onWake(EventContext context) {
    long now = context.now().steadyMillis();
    if (voting.isEmpty()) {
      if (now >= hintsAtMillis && !draft.awaitsLevel()) {
        end(context);
      }
    } else if (now < silentAtMillis(context)) {
      context.wakeAfter(operation, silentAtMillis(context) - now);
    } else {
      for (var voter : List.copyOf(voting)) {
        context.estimates().onVote(voter, true);
        sendWrites(voter, context);
      }
    }
  }

  void end(EventContext context) {
    context.end(operation);
    voting.forEach(replica -> keepHints(replica, context));
    unconfirmed.forEach(replica -> keepHints(replica, context));
    draft.jobs.stream().filter(job -> job.id().awaitsBatch()).forEach(job -> job.id().missLevel(context));
  }

  private void keepHints(NodeId replica, EventContext context) {
    for (var part : draft.partsOf(replica)) {
      if (part.isWritten()) {
        var keep = new HintStep.Keep(replica, part.key(), header.committed(part.writes()));
        keeperOf(part.key(), replica, context).ifPresent(keeper -> context.tell(keeper, keep));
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
}
