package dev.torc.cluster.commit.decision;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides a batch whose executor is silent, by rounds of Paxos among the replicas of its home.
 *
 * <ol>
 * <li>All replicas and all present owners are asked. One that knows the outcome ends the recovery. The others promise,
 * and never vote yes afterwards.
 * <li>With a majority of home, the round follows the accepted proposal with the greatest ballot. Without one, it aborts
 * if a replica has not voted yes, because then the fast path is impossible. It commits if a majority of each key has
 * voted yes. Otherwise it waits for more answers.
 * <li>A majority of home accepts that, and all replicas get the outcome.
 * </ol>
 *
 * <p>
 * If so many replicas have lost their disks that a majority is gone for good, all remaining ones decide together. A yes
 * that was salvaged from such a disk still counts then, because its batch may be acknowledged.
 */
final class Recovery {
  private static final long ROUND_MILLIS = 2_000;
  private static final long FIRST_PAUSE_MILLIS = 50;
  private static final long LONGEST_PAUSE_MILLIS = 1_000;
  /** A rival that receives nothing raises its ballot by one in each round. A preempted node gets so far ahead of it. */
  private static final long SKIPPED_ROUNDS = 8;

  private final BatchHeader header;
  private final List<NodeId> replicas;
  private final long sinceMillis;
  private long greatestBallot;
  private int rounds;
  private long nextMillis = Long.MIN_VALUE;
  private boolean reachesMajority;

  Recovery(BatchHeader header, Moment now) {
    this.sinceMillis = now.steadyMillis();
    this.header = header;
    this.replicas = BatchHeader.replicas(header.places());
  }

  /** The lock is still there. Starts another round, unless the last one may still succeed in its two round trips. */
  void goOn(TaskContext context) {
    long now = context.now().steadyMillis();
    boolean reachedMajority = reachesMajority;
    reachesMajority = header.home().hasMajority(context::isLive);
    if (reachesMajority && !reachedMajority) {
      // The pause is for rivals. The rounds so far have failed for lack of links, as after a start.
      rounds = 0;
      nextMillis = Long.MIN_VALUE;
    }
    // On a starved node, the outcome of a live executor may only be late.
    boolean mayBeLate = now - sinceMillis < context.slackMillis() && header.voters().stream().allMatch(context::isLive);
    if (now >= nextMillis && !mayBeLate) {
      long networkMillis = 2 * context.farthestMillis(replicas) + context.slackMillis();
      long pause = Math.min(LONGEST_PAUSE_MILLIS,
          Math.max(FIRST_PAUSE_MILLIS, (header.patienceMillis() - networkMillis) / 2) << Math.min(rounds++, 5));
      nextMillis = now + networkMillis + pause + context.random().nextLong(pause);
      greatestBallot = ((greatestBallot >>> Integer.SIZE) + 1) << Integer.SIZE
          | Integer.toUnsignedLong(context.random().nextInt());
      new Round(greatestBallot, networkMillis, context).begin(context);
    }
  }

  private final class Round {
    private final long ballot;
    private final long networkMillis;
    private final long untilMillis;
    private final Set<NodeId> asked = new TreeSet<>(replicas);
    private final Map<NodeId, BatchAnswer.Promised> promises = new TreeMap<>();

    /** The nodes that take no part, now and later. */
    private final Set<NodeId> outside = new TreeSet<>();
    private final Set<NodeId> votedOutside = new TreeSet<>();
    private final Set<NodeId> accepted = new TreeSet<>();
    private boolean hasProposed;
    private boolean hasEnded;

    private Round(long ballot, long networkMillis, TaskContext context) {
      this.ballot = ballot;
      this.networkMillis = networkMillis;
      this.untilMillis = context.now().wallMillis() + networkMillis + ROUND_MILLIS;
    }

    private void begin(TaskContext context) {
      header.places()
          .forEach(place -> asked.addAll(context.ring().preferenceList(place.slot(), place.replicas()).nodes()));
      for (var node : asked) {
        if (context.ring().isGone(node) && !node.equals(context.self())) {
          outside.add(node);
        } else if (context.isLive(node)) {
          context.ask(node, new BatchStep.Recover(header, ballot, untilMillis), ROUND_MILLIS,
              (answer, later) -> onPromise(node, answer, later));
        }
      }
    }

    /**
     * The own ledger must have answered. It then keeps the other replicas from forgetting the batch during the round.
     */
    private void onPromise(NodeId node, StoreAnswer answer, TaskContext context) {
      switch (answer) {
        case BatchAnswer.Promised promised -> promises.put(node, promised);
        case BatchAnswer.Outside none -> {
          outside.add(node);
          if (none.hasVotedYes()) {
            votedOutside.add(node);
          }
        }
        default -> onOther(answer, context);
      }
      if (!hasProposed && !hasEnded && (promises.containsKey(context.self()) || outside.contains(context.self()))) {
        choose().ifPresent(verdict -> propose(verdict, context));
      }
    }

    private void onOther(StoreAnswer answer, TaskContext context) {
      if (answer instanceof BatchAnswer.Decided decided) {
        end(decided.verdict(), context);
      } else if (answer instanceof BatchAnswer.Preempted preempted) {
        greatestBallot = Math.max(greatestBallot, preempted.ballot() + (SKIPPED_ROUNDS << Integer.SIZE));
        // The first round knows no ballot. The greater one may be of a far node, or of a process that has ended.
        if (rounds == 1) {
          nextMillis = Math.min(nextMillis, context.now().steadyMillis() + networkMillis + FIRST_PAUSE_MILLIS / 3);
        }
      }
    }

    private Optional<Verdict> choose() {
      boolean haveAllAnswered = promises.size() + outside.size() == asked.size();
      if (!haveAllAnswered && !header.home().hasMajority(promises::containsKey)) {
        return Optional.empty();
      }
      var latest = promises.values().stream().flatMap(it -> it.accepted().stream())
          .max(Comparator.comparingLong(Proposal::ballot));
      if (latest.isPresent()) {
        return latest.map(Proposal::verdict);
      }
      if (!header.home().hasMajority(promises::containsKey) && header.hasMajorities(this::hasVotedYes)) {
        return Optional.of(Verdict.COMMITTED);
      }
      if (promises.isEmpty()
          ? haveAllAnswered
          : !promises.values().stream().allMatch(BatchAnswer.Promised::hasVotedYes)) {
        return Optional.of(Verdict.ABORTED);
      }
      return haveAllAnswered || header.hasMajorities(promises::containsKey)
          ? Optional.of(Verdict.COMMITTED)
          : Optional.empty();
    }

    private boolean hasVotedYes(NodeId node) {
      return votedOutside.contains(node) || promises.containsKey(node) && promises.get(node).hasVotedYes();
    }

    private void propose(Verdict verdict, TaskContext context) {
      hasProposed = true;
      boolean hasHome = header.home().hasMajority(promises::containsKey);
      var acceptors = hasHome ? header.home().nodes().nodes() : List.copyOf(promises.keySet());
      if (acceptors.isEmpty()) {
        end(verdict, context);
      }
      var accept = new BatchStep.Accept(header, new Proposal(ballot, verdict), untilMillis);
      acceptors.stream().filter(context::isLive)
          .forEach(node -> context.ask(node, accept, ROUND_MILLIS, (answer, later) -> {
            if (!(answer instanceof BatchAnswer.Accepted)) {
              onOther(answer, later);
            } else if (accepted.add(node)
                && (hasHome ? header.home().hasMajority(accepted::contains) : accepted.containsAll(acceptors))) {
              end(verdict, later);
            }
          }));
    }

    /** A replica that has not voted yes lacks the writes. The next vote on its keys finds that, and so do the trees. */
    private void end(Verdict verdict, TaskContext context) {
      if (!hasEnded) {
        hasEnded = true;
        context.announce(Effect.Event.BATCH_RECOVERED);
        var end = new BatchStep.End(header.id(), verdict, Optional.of(Batch.of(header)));
        replicas.stream().filter(context::isLive)
            .forEach(node -> context.ask(node, end, ROUND_MILLIS, (answer, later) -> {}));
      }
    }
  }
}
