package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a commit costs between distant replicas, and how the far one keeps up. */
@Tag("system")
class NearPathTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;

  private final Wan wan = new Wan();

  @ParameterizedTest
  @CsvSource({"20,70,80,BATCH_NEAR,26", "70,80,20,BATCH_NEAR,76", "70,72,20,BATCH_FAST,74", "2,2,2,BATCH_FAST,4",
      "1,80,80,BATCH_SLOW,6"})
  void aWriteTakesTheFastestPath(long ab, long ac, long bc, Effect.Event path, long millis) {
    wan.regions(ab, ac, bc);
    measureSyncs();
    int before = wan.count(path);
    var resent = writesSentAgain();
    assertThat(wan.cost(A, "HSET h f v").millis()).isEqualTo(millis);
    assertThat(wan.count(path) - before).isOne();
    assertThat(resent).isEmpty();
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void theFarReplicaVotesForEachBatchOfAHotKey() {
    wan.regions(20, 220, 220);
    var resent = writesSentAgain();
    var refusals = refusals();
    var client = hot(1_500);
    assertThat(client.longestMillis()).isEqualTo(26);
    assertThat(resent).isEmpty();
    assertThat(refusals).isEmpty();
    assertThat(held(C)).isEqualTo(held(A));
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void aFarReplicaThatHasMissedABatchOfAHotKeySoonVotesYesAgain() {
    wan.regions(20, 220, 220);
    var lost = wan.hold(BatchStep.Prepare.class, A, C);
    var client = wan.client(wan.connect(A), 0, i -> "INCR k");
    lost.awaitOne();
    lost.drop();
    wan.pass(1_500);
    var resent = writesSentAgain();
    var refusals = refusals();
    wan.pass(1_000);
    wan.stopClients();
    wan.pass(500);
    assertThat(resent).isEmpty();
    assertThat(refusals).isEmpty();
    assertThat(client.longestMillis()).isEqualTo(26);
    assertThat(held(C)).isEqualTo(held(A));
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void aDifferenceThatALateVoteReportsIsRepaired() {
    wan.regions(20, 70, 80);
    wan.hold(HintStep.Keep.class, Schedule.ANY);
    var lost = wan.hold(BatchStep.class, A, C);
    wan.call(wan.connect(A), "SADD k first");
    wan.pass(200);
    lost.drop();
    wan.call(wan.connect(A), "SADD k second");
    wan.pass(600);
    assertThat(wan.count(Effect.Event.STRONG_REJOIN)).isOne();
    var refusals = refusals();
    wan.cost(A, "SADD k third");
    assertThat(refusals).isEmpty();
  }

  /** The ledger confirms an outcome without writes too. */
  @Test
  void aReplicaCountsForALevelOnlyWithTheWrites() {
    wan.regions(20, 70, 80);
    var connection = wan.connect(A).at(Level.QUORUM, Level.ALL);
    var votes = wan.hold(BatchStep.Prepare.class, A, C);
    var writes = wan.hold(NearPathTest::hasWrites);
    var replies = wan.pipe(connection, "INCR k");
    writes.awaitOne();
    wan.pass(200);
    assertThat(replies).isEmpty();
    votes.drop();
    writes.release();
    wan.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly(":1");
    assertThat(held(C)).isEqualTo(held(A));
  }

  @ParameterizedTest
  @ValueSource(classes = {BatchStep.Prepare.class, BatchStep.Accept.class})
  void theExecutorsOwnDiskHasNoVeto(Class<? extends BatchStep> step) {
    wan.regions(20, 70, 80).hold(step, A, A);
    var cost = wan.cost(A, "INCR k");
    assertThat(cost.reply()).isEqualTo(":1");
    assertThat(cost.millis()).isLessThan(200);
    assertThat(wan.count(Effect.Event.BATCH_NEAR)).isZero();
    assertThat(wan.troubles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2,2,2,8", "70,72,20,76"})
  void aVoterWhoseLedgerHangsIsSoonNotWaitedFor(long ab, long ac, long bc, long millis) {
    wan.regions(ab, ac, bc);
    measureSyncs();
    wan.hold(BatchStep.class, A, C);
    wan.client(wan.connect(A), 0, i -> "SET other " + i);
    var client = hot(20 * millis + 200);
    assertThat(client.millis.subList(4, client.millis.size())).isNotEmpty()
        .allMatch(it -> it <= millis + Wan.SYNC_MILLIS);
  }

  @Test
  void anExecutorWhoseVotesHangSoonAsksTheOthersAtOnce() {
    wan.regions(20, 70, 80).hold(BatchStep.Prepare.class, A, A);
    wan.client(wan.connect(A), 0, i -> "SET other " + i);
    assertThat(hot(1_500).millis.getLast()).isEqualTo(70 + 20 + 2 * Wan.SYNC_MILLIS);
  }

  @Test
  void aLostProposalIsSentAgainBeforeARecovery() {
    wan.regions(2, 2, 2).hold(BatchStep.class, A, C);
    var lost = wan.hold(BatchStep.Accept.class, A, B);
    var sent = wan.sendAlone(A, "INCR k");
    lost.awaitOne();
    lost.drop();
    wan.pass(100);
    assertThat(sent.isAnswered()).isTrue();
    assertThat(wan.count(Effect.Event.BATCH_RECOVERED)).isZero();
  }

  @Test
  void anExecutorWhoseQuestionsWereLostLearnsOfTheRecovery() {
    wan.regions(2, 2, 2);
    var lost = wan.hold(BatchStep.Prepare.class, A, B, C);
    wan.sendAlone(A, "INCR k");
    lost.awaitOne();
    lost.drop();
    wan.pass(350);
    assertThat(wan.count(Effect.Event.BATCH_ABORTED_UNANSWERED)).isOne();
  }

  @Test
  void theSlowPathDoesNotWaitForAVoteThatComesAfterItsEnd() {
    wan.twoCenters(5, 200, Wan.UNLIMITED);
    var key = IntStream.range(0, 100).mapToObj(i -> "k" + i)
        .filter(it -> IntStream.of(wan.replicas(it)).filter(node -> node % 2 == 0).count() == 3).findFirst();
    assertThat(wan.cost(A, "INCR " + key.orElseThrow()).millis()).isEqualTo(2 * (1 + Wan.SYNC_MILLIS));
    assertThat(wan.troubles()).isEmpty();
  }

  @Test
  void aBatchAndItsRecoveryOutlastLongRoundTrips() {
    wan.regions(400, 400, 400);
    assertThat(wan.cost(A, "INCR k").roundTrips()).isOne();
    assertThat(wan.troubles()).isEmpty();
    wan.hold(BatchStep.End.class, Schedule.ANY);
    wan.hold((node, effect) -> node.index() != A && asksToRecover(effect));
    var asked = wan.watch((node, effect) -> asksToRecover(effect));
    wan.sendAlone(A, "INCR k");
    wan.passUntil(() -> wan.count(Effect.Event.BATCH_RECOVERED) > 0);
    assertThat(asked).as("one round").hasSize(2);
  }

  @Test
  void theDeathOfAVoterStartsNoRecoveryWhileTheExecutorMayStillDecide() {
    wan.regions(400, 400, 400);
    var asked = wan.watch((node, effect) -> asksToRecover(effect));
    var sent = wan.sendAlone(A, "INCR k");
    wan.pass(100);
    wan.cluster.node(C).stop(false);
    wan.cluster.links().drop(C);
    assertThat(sent.reply()).isEqualTo(":1");
    wan.pass(400);
    assertThat(asked).isEmpty();
  }

  private static boolean asksToRecover(Effect effect) {
    return effect instanceof Effect.Send && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.Recover;
  }

  private void measureSyncs() {
    IntStream.range(0, 20).forEach(i -> wan.call(wan.connect(A), "HSET warm f " + i));
    wan.pass(200);
  }

  private Wan.Client hot(long millis) {
    var client = wan.client(wan.connect(A), 0, i -> "INCR k");
    wan.pass(millis);
    wan.stopClients();
    wan.pass(600);
    return client;
  }

  private StoredRecord held(int node) {
    return wan.cluster.node(node).disk().store().records().get(Schedule.key("k"));
  }

  private List<Effect> writesSentAgain() {
    return wan.watch(NearPathTest::hasWrites);
  }

  private static boolean hasWrites(SimNode node, Effect effect) {
    return node.index() == A && SimNode.stepOf(effect).orElse(null) instanceof BatchStep.End it && it.valueBytes() > 0;
  }

  private List<Effect> refusals() {
    return wan.watch((node, effect) -> effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Performed done && done.answer() instanceof BatchAnswer.Conflicting);
  }
}
