package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Fitness.Trouble;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who executes and who votes while one of three nodes reports a trouble, or all do. */
class UnfitNodeTest {

  private final Schedule schedule = new Schedule().begin(3, false, "a").withQuickDisks();
  private final int[] nodes = schedule.replicas("a");

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void anUnfitExecutorDeclinesBeforeItsPeersKnow() {
    report(nodes[0], Trouble.DISK_SLOW, nodes[0]);
    var prepared = prepared(nodes[0]);
    assertThat(schedule.send(nodes[2], "INCR a").reply()).isEqualTo(":1");
    assertThat(schedule.count(Effect.Event.EXECUTION_DECLINED)).isOne();
    assertThat(prepared).isEmpty();
  }

  @Test
  void aNodeThatStopsGivesTheRequestsOfItsOwnClientsAway() {
    report(nodes[0], Trouble.STOPPING, nodes);
    var prepared = prepared(nodes[0]);
    assertThat(schedule.sendAlone(nodes[0], "INCR a").reply()).isEqualTo(":1");
    assertThat(prepared).isEmpty();
  }

  @Test
  void aNodeThatReturnsExecutesNothingBeforeItCanKnowWhatItHasMissed() {
    schedule.part(nodes[0], nodes[1]);
    schedule.part(nodes[0], nodes[2]);
    schedule.pass(1_000);
    assertThat(schedule.send(nodes[2], "INCR a").reply()).isEqualTo(":1");
    schedule.cluster.network().heal();
    schedule.cluster.links().look(1);
    var prepared = prepared(nodes[0]);
    assertThat(schedule.send(nodes[2], "INCR a").reply()).isEqualTo(":2");
    assertThat(prepared).isEmpty();
  }

  @Test
  void unfitNodesExecuteAndVoteIfAllAreUnfit() {
    IntStream.of(nodes).forEach(node -> report(node, Trouble.DISK_FAILING, nodes));
    assertThat(schedule.send(nodes[2], "INCR a").reply()).isEqualTo(":1");
    assertThat(schedule.count(Effect.Event.BATCH_FAST)).isOne();
  }

  @Test
  void aReplicaThatCannotStoreIsNoVoterAndGetsHints() {
    report(nodes[2], Trouble.DISK_FULL, nodes);
    assertThat(schedule.send(nodes[0], "INCR a").reply()).isEqualTo(":1");
    var disk = schedule.cluster.node(nodes[2]).disk();
    schedule.passUntil(() -> disk.store().records().containsKey(Schedule.key("a")));
    assertThat(disk.ledger().hasEntries()).isFalse();

    assertThat(schedule.send(nodes[0], "DEL a").reply()).isEqualTo(":1");
    schedule.passUntil(disk.ledger()::hasEntries);
  }

  @Test
  void aReplicaThatWasLeftOutVotesWhenAnotherOneFallsSilent() {
    report(nodes[2], Trouble.DISK_FAILING, nodes);
    schedule.hold(BatchStep.class, Schedule.ANY, nodes[1]);
    assertThat(schedule.send(nodes[0], "INCR a").reply()).isEqualTo(":1");
  }

  @Test
  void theSlowPathBeginsWithTheLastVoteOfTheFitReplicas() {
    report(nodes[2], Trouble.PAUSING, nodes);
    schedule.hold(BatchStep.Prepare.class, nodes[0], nodes[2]);
    var accepts = schedule.hold(BatchStep.Accept.class, nodes[0]);
    var vote = schedule.hold((node, effect) -> effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Performed done && done.answer() instanceof BatchAnswer.Yes);
    schedule.send(nodes[0], "INCR a");
    vote.awaitOne();
    long votedMillis = schedule.cluster.kernel().now();
    vote.release();
    accepts.awaitOne();
    assertThat(schedule.cluster.kernel().now() - votedMillis).as("one message").isLessThanOrEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL list", "LPOP list", "LTRIM list 0 0", "XACK log g 1-1", "XTRIM log MAXLEN 1",
      "EXPIRE list 100", "EXPIRE a 100", "GETSET a v"})
  void nearlyFullDisksTakeWhatFreesSpaceBesideWhatDoesNot(String line) {
    schedule.call(schedule.connect(0), "RPUSH list x y z", "XADD log 1-1 f v", "XADD log 1-2 f v",
        "XGROUP CREATE log g 0",
        "XREADGROUP GROUP g c STREAMS log >", "APPEND a long");
    schedule.pass(100);
    schedule.cluster.nodes().forEach(node -> node.disk().fillNearly());
    var push = "RPUSH list" + " item".repeat(20);
    var prepared = prepared(0);
    var first = schedule.pipe(schedule.connect(0), push);
    // A push would take no space if its own batch removed the items again.
    schedule.passUntil(() -> !prepared.isEmpty());
    var freeing = schedule.pipe(schedule.connect(0), line);
    schedule.pass(1);
    var pushes = List.of(first, schedule.pipe(schedule.connect(0), push));

    schedule.passUntil(() -> !freeing.isEmpty());
    assertThat(freeing.getFirst()).doesNotStartWith("-").isNotEqualTo(":0");
    schedule.passUntil(() -> pushes.stream().noneMatch(List::isEmpty));
    assertThat(pushes).allMatch(replies -> replies.getFirst().startsWith("-ERR disk"));
    assertThat(schedule.call(schedule.connect(0), "LPOS list item")).containsExactly("$-1");
  }

  private List<Effect> prepared(int executor) {
    return schedule.watch((node, effect) -> node.index() == executor && effect instanceof Effect.Send
        && SimNode.stepOf(effect).filter(BatchStep.Prepare.class::isInstance).isPresent());
  }

  private void report(int about, Trouble trouble, int... to) {
    IntStream.of(to).forEach(node -> schedule.cluster.node(node).coordinator()
        .onFitness(schedule.cluster.node(about).id(), Fitness.of(trouble)));
  }
}
