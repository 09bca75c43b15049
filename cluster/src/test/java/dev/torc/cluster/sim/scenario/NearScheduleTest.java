package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the near path. Each has a schedule, which breaks a mutant without the rule. */
@Tag("system")
class NearScheduleTest {
  private static final int EXECUTOR = 0;
  private static final int NEAR = 1;
  private static final int FAR = 2;
  private static final Proposal COMMIT = new Proposal(Proposal.EXECUTOR, Verdict.COMMITTED);

  @Test
  void eachKeyMustHaveTheSameThreeOwners() {
    assertThat(commitsWithoutTheOwnersOfOneKey(new Wan())).isFalse();
    assertThat(commitsWithoutTheOwnersOfOneKey(new Marks(false, true))).isTrue();
  }

  @Test
  void theMarkFollowsTheExecutorsOwnVote() {
    assertThat(commitsWithOneVote(new Wan(), NEAR)).isFalse();
    assertThat(commitsWithOneVote(new Marks(false, true), NEAR)).isTrue();
  }

  @Test
  void theExecutorsOwnVoteHasNoMark() {
    assertThat(commitsWithOneVote(new Wan(), EXECUTOR)).isFalse();
    assertThat(commitsWithOneVote(new Marks(true, true), EXECUTOR)).isTrue();
  }

  @Test
  void theExecutorSyncsItsVoteBeforeItSendsTheMark() {
    Predicate<StoreAnswer> isVote = BatchAnswer.Yes.class::isInstance;
    assertThat(losesItsVoteBehindTheMark(new Wan())).isFalse();
    assertThat(LongStream.rangeClosed(1, 8))
        .anyMatch(seed -> losesItsVoteBehindTheMark(new AnswersBeforeTheSync(isVote, seed)));
  }

  @Test
  void aMarkedYesAcceptsTheCommit() {
    assertThat(hasTwoOutcomesWithout(EXECUTOR, committed(new Wan()))).isFalse();
    assertThat(hasTwoOutcomesWithout(EXECUTOR, committed(new Marks(false, false)))).isTrue();
  }

  @Test
  void anAbortOfTheExecutorOverridesThatAcceptance() {
    assertThat(hasTwoOutcomesWithout(EXECUTOR, aborted(new Wan()))).isFalse();
    assertThat(hasTwoOutcomesWithout(EXECUTOR, aborted(new AcceptsAtBallotZero()))).isTrue();
  }

  @Test
  void theExecutorAcceptsTheCommitItself() {
    assertThat(hasTwoOutcomesWithout(NEAR, committed(new Wan()))).isFalse();
    assertThat(hasTwoOutcomesWithout(NEAR, committed(new PretendsToAccept(EXECUTOR)))).isTrue();
  }

  @Test
  void theExecutorSyncsItsAcceptance() {
    Predicate<StoreAnswer> isAcceptance = BatchAnswer.Accepted.class::isInstance;
    assertThat(hasTwoOutcomesWithout(NEAR, afterPowerCut(committed(new Wan())))).isFalse();
    assertThat(LongStream.rangeClosed(1, 8)).anyMatch(
        seed -> hasTwoOutcomesWithout(NEAR, afterPowerCut(committed(new AnswersBeforeTheSync(isAcceptance, seed)))));
  }

  /** The mutant needs only the executor's acceptance, as on the near path. */
  @Test
  void aBatchWithoutTheMarkNeverTakesTheNearPath() {
    assertThat(hasTwoOutcomesWithout(EXECUTOR, afterALateOwnVote(new Wan()))).isFalse();
    assertThat(hasTwoOutcomesWithout(EXECUTOR, afterALateOwnVote(new PretendsToAccept(NEAR)))).isTrue();
  }

  @Test
  void withoutItsOwnAcceptanceTheExecutorNeedsAMajority() {
    assertThat(hasTwoOutcomesWithout(NEAR, withoutTheOwnAcceptance(new Wan()))).isFalse();
    assertThat(hasTwoOutcomesWithout(NEAR, withoutTheOwnAcceptance(new CountsAnyAcceptance()))).isTrue();
  }

  // ---- Schedules.

  /** The far replica hears nothing of the batch from its executor, and no replica gets an outcome. */
  private static Wan begin(Wan test) {
    test.regions(20, 70, 80);
    test.hold(BatchStep.End.class, Schedule.ANY);
    test.hold(BatchStep.Prepare.class, EXECUTOR, FAR);
    holdProposals(test, FAR);
    return test;
  }

  private static void holdProposals(Wan test, int to) {
    test.hold((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Accept it
        && it.proposal().ballot() == Proposal.EXECUTOR
        && to == (effect instanceof Effect.Send send ? test.cluster.indexOf(send.to()) : node.index()));
  }

  private static Wan committed(Wan test) {
    assertThat(begin(test).sendAlone(EXECUTOR, "INCR k").reply()).isEqualTo(":1");
    assertThat(test.count(Effect.Event.BATCH_NEAR)).isOne();
    return test;
  }

  private static Wan afterPowerCut(Wan test) {
    test.cluster.node(EXECUTOR).stop(true);
    test.hold(BatchStep.Recover.class, NEAR);
    test.hold(BatchStep.Recover.class, Schedule.ANY, NEAR);
    test.cluster.node(EXECUTOR).start();
    return test;
  }

  /** The executor takes both questions for lost, although the near replica votes yes. */
  private static Wan aborted(Wan test) {
    test.regions(20, 70, 80);
    var asked = test.watch((node, effect) -> effect instanceof Effect.Send
        && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare);
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    test.hold(BatchStep.Prepare.class, EXECUTOR, FAR);
    holdProposals(test, NEAR);
    test.sendAlone(EXECUTOR, "INCR k");
    test.passUntil(() -> asked.size() == 2);
    var node = test.cluster.node(EXECUTOR);
    for (var effect : List.copyOf(asked)) {
      long id = ((PeerMessage.Perform) ((Effect.Send) effect).message()).id();
      test.effects(node, SingleEffects.of(node.coordinator().onUndelivered(id, node.moment()))).forEach(node::perform);
    }
    ends.awaitOne();
    assertThat(test.count(Effect.Event.BATCH_ABORTED_UNANSWERED)).isOne();
    return test;
  }

  private static Wan afterALateOwnVote(Wan test) {
    var own = begin(test).hold(BatchStep.Prepare.class, EXECUTOR, EXECUTOR);
    var other = test.hold(BatchStep.Prepare.class, EXECUTOR, NEAR);
    var sent = test.sendAlone(EXECUTOR, "INCR k");
    other.awaitOne();
    own.release();
    other.release();
    assertThat(sent.reply()).isEqualTo(":1");
    assertThat(test.count(Effect.Event.BATCH_SLOW)).isOne();
    return test;
  }

  private static Wan withoutTheOwnAcceptance(Wan test) {
    holdProposals(begin(test), EXECUTOR);
    var asked = test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Accept);
    test.sendAlone(EXECUTOR, "INCR k");
    test.passUntil(() -> !asked.isEmpty());
    test.pass(30);
    return test;
  }

  /** The two other replicas recover the batch. */
  private static boolean hasTwoOutcomesWithout(int absent, Wan test) {
    isolate(test, absent);
    assertThat(test.count(Effect.Event.BATCH_RECOVERED)).isZero();
    test.passUntil(() -> test.count(Effect.Event.BATCH_RECOVERED) > 0);
    assertThat(test.cluster.violations().found()).doesNotContainKey(Invariant.NEVER_THROWS);
    return test.cluster.violations().found().containsKey(Invariant.BATCH_HAS_ONE_OUTCOME);
  }

  private static void isolate(Wan test, int absent) {
    test.hold((node, effect) -> effect instanceof Effect.Send send
        && (node.index() == absent || test.cluster.indexOf(send.to()) == absent));
  }

  /** The voter recovers the batch with the far replica. */
  private static boolean commitsWithOneVote(Wan test, int voter) {
    int other = voter == NEAR ? EXECUTOR : NEAR;
    begin(test).hold(BatchStep.Prepare.class, EXECUTOR, other);
    test.hold(BatchStep.Recover.class, Schedule.ANY, other);
    test.sendAlone(EXECUTOR, "INCR k");
    return isCommittedByRecovery(test);
  }

  private static boolean isCommittedByRecovery(Wan test) {
    test.passUntil(() -> test.count(Effect.Event.BATCH_RECOVERED) > 0);
    return !test.cluster.batches().committed().isEmpty();
  }

  /** The near replica has accepted the commit, so the executor must still lock the key. */
  private static boolean losesItsVoteBehindTheMark(Wan test) {
    var marked = begin(test).hold(BatchStep.Prepare.class, EXECUTOR, NEAR);
    test.sendAlone(EXECUTOR, "INCR k");
    marked.awaitOne();
    marked.release();
    return !afterPowerCut(test).cluster.node(EXECUTOR).disk().ledger().hasLocks();
  }

  /** Only the executor and its nearest replica vote. The other key has only the first of them as an owner. */
  private static boolean commitsWithoutTheOwnersOfOneKey(Wan test) {
    test.twoCenters(3, 80, Wan.UNLIMITED).move(EXECUTOR, 80, Wan.UNLIMITED);
    test.cluster.network().setDistance(EXECUTOR, NEAR, 20, Wan.UNLIMITED);
    test.pass(5_000);
    test.hold(BatchStep.Prepare.class, EXECUTOR, 2, 3, 4, 5);
    test.hold(BatchStep.End.class, Schedule.ANY);
    test.hold((node, effect) -> effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward);
    test.sendAlone(EXECUTOR, "MSETNX " + ownKey(test, true) + " 1 " + ownKey(test, false) + " 1");
    return isCommittedByRecovery(test);
  }

  private static String ownKey(Wan test, boolean isOfNear) {
    return IntStream.range(0, 1_000).mapToObj(i -> "k" + i).filter(key -> {
      var owners = IntStream.of(test.replicas(key)).boxed().toList();
      return owners.contains(EXECUTOR) && owners.contains(NEAR) == isOfNear;
    }).findFirst().orElseThrow();
  }

  // ---- Mutants.

  /** Each question for a vote has the mark, or lacks it. */
  private static final class Marks extends Wan {
    private final boolean own;
    private final boolean others;

    Marks(boolean own, boolean others) {
      this.own = own;
      this.others = others;
    }

    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return step instanceof BatchStep.Prepare it
          ? new BatchStep.Prepare(it.batch(), it.isRepeated(), node.index() == EXECUTOR ? own : others, it.bid())
          : step;
    }
  }

  private abstract static class OfAnswers extends Wan {
    abstract Ledger.Answered<Effect.Store> changed(int node, Ledger.Answered<Effect.Store> answered);

    @Override
    public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
        List<Ledger.Asked<Effect.Store>> steps) {
      return super.perform(node, ledger, steps).stream().map(it -> changed(node.index(), it)).toList();
    }
  }

  /** The seed decides how much a power cut takes. */
  private static final class AnswersBeforeTheSync extends OfAnswers {
    private final Predicate<StoreAnswer> isEarly;

    AnswersBeforeTheSync(Predicate<StoreAnswer> isEarly, long seed) {
      this.isEarly = isEarly;
      this.seed = seed;
    }

    @Override
    Ledger.Answered<Effect.Store> changed(int node, Ledger.Answered<Effect.Store> it) {
      return node == EXECUTOR && isEarly.test(it.answer()) ? new Ledger.Answered<>(it.to(), it.answer(), false) : it;
    }
  }

  private static final class AcceptsAtBallotZero extends OfAnswers {
    @Override
    Ledger.Answered<Effect.Store> changed(int node, Ledger.Answered<Effect.Store> it) {
      return it.answer().equals(new BatchAnswer.Promised(true, Optional.of(Proposal.NEAR)))
          ? new Ledger.Answered<>(it.to(), new BatchAnswer.Promised(true, Optional.of(COMMIT)), true)
          : it;
    }
  }

  /** One replica stores nothing of the executor's proposal. */
  private static final class PretendsToAccept extends OfAnswers {
    private final int pretending;

    PretendsToAccept(int pretending) {
      this.pretending = pretending;
    }

    @Override
    public BatchStep toLedger(SimNode node, BatchStep step) {
      return node.index() == pretending && isCommit(step) ? new BatchStep.Check(0, List.of(), false) : step;
    }

    @Override
    Ledger.Answered<Effect.Store> changed(int node, Ledger.Answered<Effect.Store> it) {
      return node == pretending && isCommit(SimNode.stepOf(it.to()).orElseThrow())
          ? new Ledger.Answered<>(it.to(), new BatchAnswer.Accepted(), false)
          : it;
    }
  }

  /** The executor takes the acceptance of another replica for its own. */
  private static final class CountsAnyAcceptance extends Wan {
    private final List<Long> ownTickets = new ArrayList<>();

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      for (var effect : effects) {
        if (node.index() == EXECUTOR && effect instanceof Effect.Store it
            && isCommit(SimNode.stepOf(it).orElseThrow())) {
          ownTickets.add(it.ticket());
        }
      }
      return super.effects(node, effects);
    }

    @Override
    public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
      return node.index() == EXECUTOR && message instanceof PeerMessage.Performed it
          && it.answer() instanceof BatchAnswer.Accepted
              ? List.of(new PeerMessage.Performed(ownTickets.getFirst(), it.hlc(), it.answer()), message)
              : List.of(message);
    }
  }

  private static boolean isCommit(StoreStep step) {
    return step instanceof BatchStep.Accept it && it.proposal().equals(COMMIT);
  }
}
