package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Levels above a majority mean the same for ordered writes as for plain ones. */
class OrderedLevelTest {

  private final Schedule schedule = new Schedule();

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  /** Nodes 1 and 3 are the second data centre. The other three are a majority. */
  @ParameterizedTest
  @ValueSource(strings = {"all", "each_quorum", "local_quorum"})
  void theReplyWaitsForTheReplicasOfItsLevel(String level) {
    schedule.begin(SimConfig.calm(5, SimConfig.Sync.ALWAYS, 400).withReplicas(5).withCenters(2), false, "a")
        .withQuickDisks();
    var late = schedule.hold(BatchStep.class, Schedule.ANY, 3);
    var replies = schedule.pipe(schedule.connect(1).at(Level.parse(level)), "INCR a");
    schedule.pass(1_000);
    assertThat(schedule.get(0, "a").reply()).isEqualTo("1");
    assertThat(replies).isEmpty();

    late.release();
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly(":1");

    schedule.cluster.node(3).stop(false);
    schedule.pass(2_000);
    assertThat(schedule.call(schedule.connect(1).at(Level.parse(level)), "INCR a").getFirst())
        .startsWith("-NOREPLICAS write level " + level);
  }

  /** Nodes 0 and 2 are a local quorum. The other three are a majority. */
  @Test
  void aReadAtLocalQuorumSeesAWriteThatOnlyItsDataCentreHas() {
    schedule.begin(SimConfig.calm(5, SimConfig.Sync.ALWAYS, 400).withReplicas(5).withCenters(2), false, "a")
        .withQuickDisks();
    var key = IntStream.range(0, 100).mapToObj(i -> "b" + i).filter(it -> schedule.replicas(it)[0] == 4).findFirst()
        .orElseThrow();
    var lost = schedule.hold(StoreStep.class, Schedule.ANY, 1, 3, 4);
    assertThat(schedule.call(schedule.connect(0).at(Level.LOCAL_QUORUM), "SET " + key + " v")).containsExactly("+OK");
    lost.drop();
    var late = schedule.hold(StoreStep.class, Schedule.ANY, 0, 2);

    var replies = schedule.pipe(schedule.connect(4).at(Level.LOCAL_QUORUM, Level.QUORUM), "SETNX " + key + " w");
    schedule.pass(300);
    late.release();
    schedule.passUntil(() -> !replies.isEmpty());

    assertThat(replies).containsExactly(":0");
  }

  @Test
  void allIncludesTheReplicasOfTheTwoHundredthKey() {
    schedule.begin(5, false, "a").withQuickDisks();
    var first = IntStream.of(schedule.replicas("a")).boxed().toList();
    int other = IntStream.range(0, 5).filter(node -> !first.contains(node)).findFirst().orElseThrow();
    var last = IntStream.range(0, 100).mapToObj(i -> "b" + i)
        .filter(key -> IntStream.of(schedule.replicas(key)).anyMatch(node -> node == other)).findFirst().orElseThrow();
    schedule.cluster.node(other).disk().fill();
    var line = IntStream.range(0, 199).mapToObj(i -> "{a}" + i + " v")
        .collect(Collectors.joining(" ", "MSETNX ", " " + last + " v"));

    assertThat(schedule.call(schedule.connect(first.getFirst()).at(Level.ALL), line).getFirst())
        .startsWith("-UNCERTAIN the command is applied on a majority, but level all was not reached");
  }

  @Test
  void aMergedStoreOfNothingDeletesItsDestinationAtTheWriteLevel() {
    schedule.begin(3, false, "a").withQuickDisks();
    var lost = schedule.hold(BatchStep.class, 0, 2);
    assertThat(schedule.call(schedule.connect(0), "SADD a m")).containsExactly(":1");
    lost.drop();

    assertThat(schedule.call(schedule.connect(2).at(Level.ONE, Level.LOCAL_QUORUM), "SUNIONSTORE a absent"))
        .containsExactly(":0");

    assertThat(schedule.call(schedule.connect(0), "SCARD a")).containsExactly(":0");
  }

  @Test
  void aVoteIsNoMerge() {
    schedule.begin(3, false, "a").withQuickDisks();
    var late = schedule.hold(BatchStep.End.class, Schedule.ANY, 2);
    var replies = schedule.pipe(schedule.connect(0).at(Level.ONE, Level.ALL), "INCR a");
    schedule.pass(100);
    assertThat(replies).isEmpty();
    late.release();
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly(":1");
  }

  @Test
  void aCommandThatChangesNothingBringsTheKeyToItsLevel() {
    schedule.begin(3, false, "a").withQuickDisks();
    var lost = schedule.hold(BatchStep.class, 0, 2);
    assertThat(schedule.call(schedule.connect(0), "SADD a m")).containsExactly(":1");
    lost.drop();
    assertThat(schedule.call(schedule.connect(0).at(Level.ALL), "SADD a m")).containsExactly(":0");
    assertThat(schedule.call(schedule.connect(2).at(Level.ONE), "SCARD a")).containsExactly(":1");
  }

  /** A blind write needs no read level, and other clients of the key do not wait. */
  @Test
  void aReadAtAllHoldsUpNoCommandAtAMajority() {
    schedule.begin(3, false, "a").withQuickDisks();
    schedule.hold(StoreStep.class, Schedule.ANY, 2);
    var waiting = schedule.pipe(schedule.connect(0).at(Level.ALL, Level.QUORUM), "SPOP a");
    assertThat(schedule.call(schedule.connect(0).at(Level.ALL, Level.QUORUM), "SADD a m")).containsExactly(":1");
    assertThat(schedule.call(schedule.connect(1), "SCARD a")).containsExactly(":1");
    assertThat(waiting).isEmpty();
  }

  @Test
  void aRequestThatIsFoundAppliedStillWaitsForAll() {
    schedule.begin(3, false, "a").withQuickDisks();
    var once = "KV.ONCE 7 " + (schedule.cluster.node(0).moment().wallMillis() + 20_000);
    var late = schedule.hold(BatchStep.class, 0, 2);
    assertThat(schedule.call(schedule.connect(0), once + " 1 INCR a")).containsExactly(":1");
    var replies = schedule.pipe(schedule.connect(1).at(Level.ALL), once + " 2 INCR a");
    schedule.pass(1_000);
    assertThat(replies).isEmpty();

    late.release();
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly(":1");
  }
}
