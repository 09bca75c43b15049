package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads wait for the locks of a batch. So its executor ends it where it can, and does not leave it to a recovery. */
class LockDurationTest {
  private static final String KEY = "key14";

  @Test
  void theExecutorWaitsForASlowAcceptorIfAnotherOneHasFailed() {
    var test = new Schedule().begin(3, false, KEY);
    int[] replicas = test.replicas(KEY);
    test.hold(BatchStep.Recover.class, Schedule.ANY);
    test.hold((node, effect) -> {
      if (effect instanceof Effect.Send send && test.cluster.indexOf(send.to()) == replicas[2]
          && send.message() instanceof PeerMessage.Perform perform) {
        test.cluster.kernel().after(1, () -> test
            .effects(node, SingleEffects.of(node.coordinator().onUndelivered(perform.id(), node.moment())))
            .forEach(node::perform));
        return true;
      }
      return false;
    });
    var slow = test.hold(BatchStep.Accept.class, replicas[0], replicas[1]);
    var sent = test.sendAlone(replicas[0], "INCR " + KEY);
    slow.awaitOne();
    test.pass(70);
    slow.release();
    assertThat(sent.reply()).isEqualTo(":1");
  }

  @Test
  void theLocksOfADeadExecutorEndSoonAlsoAfterSlowVotes() {
    var test = new Schedule().begin(3, false, KEY);
    int[] replicas = test.replicas(KEY);
    var headers = new ArrayList<BatchHeader>();
    test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare it
        && headers.add(it.batch().header()));
    for (long diskMillis : new long[] {20, 50, 100, 200, 300, 300}) {
      test.cluster.nodes().forEach(node -> node.disk().take(diskMillis));
      test.sendAlone(replicas[0], "INCR " + KEY).outcome();
    }
    test.withQuickDisks().pass(1_000);
    var ends = test.hold(BatchStep.End.class, replicas[0]);
    assertThat(test.sendAlone(replicas[0], "INCR " + KEY).reply()).isEqualTo(":7");
    ends.drop();
    test.cluster.node(replicas[0]).stop(false);
    test.cluster.links().look(1);

    long stoppedMillis = test.cluster.kernel().now();
    assertThat(test.get(replicas[1], KEY).reply()).isEqualTo("7");
    assertThat(test.cluster.kernel().now() - stoppedMillis).isLessThan(headers.getLast().patienceMillis() / 2);
  }

  @Test
  void quickFailuresDoNotRaiseThePatience() {
    var test = new Schedule().begin(3, false, KEY).withQuickDisks();
    var patienceMillis = patienceOfBatches(test);
    claimFor(test, 300);

    assertThat(test.sendAlone(test.replicas(KEY)[0], "INCR " + KEY).reply()).isEqualTo(":1");
    assertThat(test.count(Effect.Event.BATCH_ABORTED_LOCKED)).isGreaterThan(3);
    assertThat(patienceMillis.getLast()).isLessThan(2 * BatchHeader.LEAST_PATIENCE_MILLIS);
  }

  private static List<Long> patienceOfBatches(Schedule test) {
    var millis = new ArrayList<Long>();
    test.watch((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Prepare it
        && millis.add(it.batch().header().patienceMillis()));
    return millis;
  }

  private static void claimFor(Schedule test, long millis) {
    var claim = new BatchStep.Claim(1, 1, 1, List.of(Schedule.key(KEY)), millis);
    test.cluster.nodes().forEach(node -> node.perform(new Effect.Store(0, claim, false)));
  }

  @Test
  void slowFailuresRaiseThePatienceToAtMostTwoTimeouts() {
    var test = new Schedule();
    test.timeoutMillis = 1_000;
    test.begin(3, false, KEY);
    int[] replicas = test.replicas(KEY);
    for (long diskMillis : new long[] {20, 50, 100, 200, 200}) {
      test.cluster.nodes().forEach(node -> node.disk().take(diskMillis));
      test.sendAlone(replicas[0], "INCR " + KEY).outcome();
    }
    // A node that has just been slow gives its requests more time.
    test.withQuickDisks().pass(60_000);
    var patienceMillis = patienceOfBatches(test);
    var sent = test.sendAlone(replicas[0], "INCR " + KEY);
    // The request begins again at its anchor, and then with more time. The last four failures count.
    for (int failures = 1; failures <= 8; failures++) {
      claimFor(test, 300);
      var abort = test.hold(BatchStep.Accept.class, replicas[0]);
      abort.awaitOne();
      test.pass(patienceMillis.getFirst() / 2 + 10);
      abort.release();
      long aborted = failures;
      test.passUntil(() -> test.count(Effect.Event.BATCH_ABORTED_LOCKED) == aborted);
    }

    assertThat(sent.reply()).isEqualTo(":6");
    assertThat(patienceMillis.getLast()).isGreaterThan(patienceMillis.getFirst())
        .isLessThanOrEqualTo(2 * test.timeoutMillis);
  }

  /** Next owners accept nothing while they copy the slot. */
  @Test
  void anAbortNeedsNoMajorityOfTheNextOwners() {
    var test = new Schedule().begin(4, true, KEY);
    int executor = test.replicas(KEY)[0];
    int leaves = test.replicas(KEY)[2];
    test.hold(SlotStep.IsReady.class, Schedule.ANY);
    test.cluster.node(executor).topology()
        .change(new OperatorChange.Stand(test.cluster.node(leaves).id(), TopologyMember.Standing.OUT));
    test.pass(3_000);
    assertThat(test.cluster.node(executor).ring().preferenceList(Schedule.key(KEY).slot()).isMoving()).isTrue();
    test.hold(BatchStep.Recover.class, Schedule.ANY);
    test.hold(BatchStep.Accept.class, executor,
        IntStream.range(0, 4).filter(node -> node != executor && node != leaves).toArray());

    var late = test.hold(BatchStep.Prepare.class, executor);
    var sent = test.sendAlone(executor, "INCR " + KEY);
    late.awaitOne();
    test.set(leaves, KEY, "5").outcome();
    var aborts = test.hold((node, effect) -> SimNode.stepOf(effect).orElse(null) instanceof BatchStep.End end
        && end.verdict() == Verdict.ABORTED);
    late.release();
    aborts.awaitOne();
    assertThat(sent.isAnswered()).isFalse();
  }

  /** The timeout is below the patience of a batch. Reaping relies on it as the longest life of a message. */
  @Test
  void aBatchThatBeginsLateOutlastsItsRequestByAtMostOneTimeout() {
    long shortMillis = 120;
    var test = new Schedule() {
      @Override
      public CoordinatorConfig config() {
        return new CoordinatorConfig(shortMillis, 50, SimConfig.LARGE_BYTES, SimConfig.MAX_OPEN,
            SimConfig.SKEW_MILLIS);
      }
    }.begin(3, false, KEY);
    var validMillis = new ArrayList<Long>();
    var prepares = test.hold((node, effect) -> effect instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Perform perform && perform.step() instanceof BatchStep.Prepare
        && validMillis.add(perform.deadlineMillis() - node.moment().wallMillis()));
    var round = test.hold((node, effect) -> effect instanceof Effect.Execute);
    test.sendAlone(test.replicas(KEY)[0], "INCR " + KEY);
    round.awaitOne();
    test.pass(shortMillis / 2);
    round.release();
    prepares.awaitOne();
    assertThat(validMillis).containsOnly(shortMillis);
  }
}
