package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The executor's rules, each in the schedule that needs it. */
class CommitScheduleTest {
  private final Schedule test = new Schedule().begin(3, false, "k");
  private final int executor = test.replicas("k")[0];
  private final int second = test.replicas("k")[1];
  private final int third = test.replicas("k")[2];

  @AfterEach
  void noBatchHasTwoOutcomes() {
    assertThat(test.cluster.violations().found()).doesNotContainKeys(Invariant.BATCH_HAS_ONE_OUTCOME,
        Invariant.NEVER_THROWS);
  }

  @Test
  void theVotesOfAllReplicasCommitWithoutPaxos() {
    test.hold(BatchStep.Accept.class, Schedule.ANY);
    assertThat(test.send(second, "INCR k").reply()).isEqualTo(":1");
  }

  @Test
  void votersWithABrokenLinkBetweenThemForgetTheirBatches() {
    test.part(second, third);
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":1");
    test.pass(1_000);
    assertThat(test.cluster.nodes()).allMatch(node -> node.disk().ledger().hasEntries());

    test.pass(120_000);

    assertThat(test.cluster.nodes()).noneMatch(node -> node.disk().ledger().hasEntries());
  }

  /** A recovery finds the replica that has not voted, and aborts. */
  @Test
  void theVotesOfAMajorityAreNoCommit() {
    var late = test.hold(BatchStep.Prepare.class, executor, third);
    var accept = test.hold((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Accept it
        && it.proposal().ballot() == Proposal.EXECUTOR);
    test.hold(BatchStep.Recover.class, executor, second);
    test.hold(BatchStep.Recover.class, second, executor);
    var sent = test.send(executor, "INCR k");
    test.passUntil(() -> test.cluster.counts().containsKey(Effect.Event.BATCH_RECOVERED));
    assertThat(test.cluster.batches().committed()).isEmpty();
    assertThat(sent.isAnswered()).isFalse();
    late.release();
    accept.release();
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void votesThatComeAfterTheProposalToAbortDoNotCommit() {
    var votes = test.hold((node, effect) -> effect instanceof Effect.Answer);
    var asked = new ArrayList<Long>();
    test.hold((node, effect) -> {
      if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform) {
        asked.add(perform.id());
      }
      return false;
    });
    var accept = test.hold(BatchStep.Accept.class, executor);
    var sent = test.send(executor, "INCR k");
    test.pass(40);
    var node = test.cluster.node(executor);
    List.copyOf(asked)
        .forEach(id -> test.effects(node, SingleEffects.of(node.coordinator().onUndelivered(id, node.moment()))));
    accept.awaitOne();
    votes.release();
    test.pass(40);
    assertThat(sent.isAnswered()).isFalse();
    accept.release();
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void theVotesFindARequestThatASilentExecutorHasCommitted() {
    test.hold(
        (node, effect) -> node.index() == executor && effect instanceof Effect.Answer it && it.origin() == second);
    assertThat(test.send(second, "INCR k").reply()).isEqualTo(":1");
    assertThat(test.cluster.counts()).containsKey(Effect.Event.STRONG_HANDED_ON);
    assertThat(test.send(second, "GET k").reply()).isEqualTo("$1 1");
  }

  @Test
  void aRequestThatWasSentAgainIsKeptAlsoIfItWritesNothing() {
    var first = test.hold((node, effect) -> node.index() == second && effect instanceof Effect.Send it
        && test.cluster.indexOf(it.to()) == executor
        && !(SimNode.stepOf(effect).orElse(null) instanceof BatchStep.End));
    assertThat(test.send(second, "LPOP k").reply()).isEqualTo("$-1");
    assertThat(test.send(executor, "RPUSH k item").reply()).isEqualTo(":1");
    first.release();
    test.pass(1_000);
    assertThat(test.send(third, "LLEN k").reply()).isEqualTo(":1");
  }

  @Test
  void readsWaitForABatchThatIsAcknowledgedButNotInTheRecords() {
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":1");
    var plain = test.get(second, "k");
    var ordered = test.send(third, "GET k");
    test.pass(100);
    assertThat(plain.isAnswered() || ordered.isAnswered()).isFalse();
    ends.release();
    assertThat(plain.reply()).isEqualTo("1");
    assertThat(ordered.reply()).isEqualTo("$1 1");
  }

  @Test
  void readsThatWaitForALockStayWithinTheLimitOfOpenOperations() {
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    test.send(executor, "INCR k").outcome();
    var reads = IntStream.range(1, SimConfig.MAX_OPEN).mapToObj(i -> test.send(second,
        new Request.Read(Schedule.key("k"), new Terms(Level.ALL, 0, 10_000 + i), Asked.ANY_ANSWER))).toList();
    test.pass(400);
    assertThat(test.cluster.node(second).coordinator().open()).isBetween(1, SimConfig.MOST_OPEN);
    ends.release();
    assertThat(reads).allMatch(it -> it.outcome() instanceof Outcome.Refused || it.reply().equals("1"));
  }

  @Test
  void aPlainWriteWaitsForTheLocksThatItFindsAndFollowsTheirBatch() {
    test.set(second, "k", "5").outcome();
    test.pass(400);
    test.cluster.node(executor).setClock(SimConfig.SKEW_MILLIS / 2);
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":6");
    var plain = test.set(second, "k", "100");
    test.pass(100);
    assertThat(plain.isAnswered()).isFalse();
    ends.release();
    assertThat(plain.outcome()).isInstanceOf(Outcome.Written.class);
    assertThat(test.get(third, "k").reply()).isEqualTo("100");
  }

  /** The write has an earlier dot than the batch, which has not seen it. */
  @Test
  void aValueOfABatchInheritsItsRankSoAPlainWriteOnItsWayIsNotHidden() {
    test.set(second, "k", "5").outcome();
    test.pass(400);
    var copies = test.hold(StoreStep.Merge.class, Schedule.ANY);
    test.hold(StoreStep.Look.class, executor, third);
    var plain = test.set(third, "k", "100");
    copies.awaitOne();
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":6");
    copies.release();
    assertThat(plain.outcome()).isInstanceOf(Outcome.Written.class);
    assertThat(test.get(second, "k").reply()).isEqualTo("100");
  }

  @Test
  void aWriteThatIsAloneIsExecutedByItsClientsNode() {
    test.hold((node, effect) -> node.index() != second && effect instanceof Effect.Execute);

    assertThat(test.sendAlone(second, "INCR k").reply()).isEqualTo(":1");
    assertThat(test.cluster.counts()).doesNotContainKey(Effect.Event.STRONG_HANDED_ON);
  }

  @Test
  void keysWithTheSameOwnersHaveOneExecutor() {
    assertThat(IntStream.range(0, 100).map(i -> test.replicas("key" + i)[0])).containsOnly(executor);
  }

  @Test
  void aRequestBehindASlowRoundGetsMoreTimeAndIsAppliedOnce() {
    var slow = test.hold((node, effect) -> node.index() == executor && effect instanceof Effect.Execute);
    test.sendAlone(executor, "GET other");
    slow.awaitOne();
    var queued = test.send(second, "INCR k");
    test.pass(test.config().timeoutMillis() + 1_000);

    assertThat(queued.isAnswered()).isFalse();
    slow.release();
    assertThat(queued.reply()).isEqualTo(":1");
    assertThat(test.get(third, "k").reply()).isEqualTo("1");
  }

  @Test
  void aRequestThatIsSlowItselfGetsMoreTimeAndIsAppliedOnce() {
    var slow = test.hold((node, effect) -> node.index() == executor && effect instanceof Effect.Execute);
    var request = test.sendAlone(executor, "INCR k");
    slow.awaitOne();
    test.pass(test.config().timeoutMillis() + 1_000);

    assertThat(request.isAnswered()).isFalse();
    slow.release();
    assertThat(request.reply()).isEqualTo(":1");
    assertThat(test.get(third, "k").reply()).isEqualTo("1");
  }

  @Test
  void aLocalQuorumThatIsAMajorityWaitsForLocks() {
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    test.hold(BatchStep.Recover.class, Schedule.ANY);
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":1");

    var read = test.send(second, Asked.read(Schedule.key("k"), Level.LOCAL_QUORUM));
    test.pass(400);
    ends.release();

    assertThat(read.reply()).isEqualTo("1");
  }

  @Test
  void aSloppyReadDoesNotGiveUpItsWaitForALockWhileAllMembersAreUp() {
    var ends = test.hold(BatchStep.End.class, Schedule.ANY);
    test.hold(BatchStep.Recover.class, Schedule.ANY);
    assertThat(test.send(executor, "INCR k").reply()).isEqualTo(":1");
    var read = test.send(second, Asked.read(Schedule.key("k"), Level.SLOPPY));
    test.pass(test.config().timeoutMillis() * 3 / 4);
    ends.release();
    assertThat(read.reply()).isEqualTo("1");
  }
}
