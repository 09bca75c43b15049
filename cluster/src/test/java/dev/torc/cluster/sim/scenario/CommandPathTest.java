package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Redis commands on three nodes, where a fault changes their path or they wait for each other. */
class CommandPathTest {
  private final Schedule schedule = new Schedule() {
    @Override
    public CoordinatorConfig config() {
      return SimConfig.COORDINATOR;
    }
  }.begin(3, false, "a", "b");

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void aJoinedReadDoesNotSeeALaterWriteAfterAnUncertainRequest() {
    schedule.hold((node, effect) -> node.index() != 0 && effect instanceof Effect.Answer it
        && it.message() instanceof PeerMessage.Performed done && done.answer() instanceof BatchAnswer);
    var ends = schedule.hold(BatchStep.Recover.class, Schedule.ANY);
    var replies = schedule.pipe(schedule.connect(0), "STRLEN a", "GET a", "GET b", "APPEND a later");
    schedule.pass(900);
    ends.release();
    schedule.passUntil(() -> !replies.isEmpty());

    assertThat(replies.get(1)).startsWith("-CLUSTERDOWN");
    assertThat(replies.get(2)).isEqualTo("$-1");
    assertThat(replies.get(3)).startsWith("-UNCERTAIN");
    assertThat(schedule.call(schedule.connect(0), "GET a")).containsExactly("$5 later");
  }

  @Test
  void withoutAMajorityOnlyCommandsThatMergeSucceed() {
    schedule.part(0, 1);
    schedule.part(0, 2);
    schedule.pass(2_000);
    var replies = schedule.call(schedule.connect(0).at(Level.ONE), "SADD a m", "SPOP a", "SMEMBERS a");

    assertThat(replies.get(0)).isEqualTo(":1");
    assertThat(replies.get(1)).startsWith("-NOREPLICAS");
    assertThat(replies.get(2)).isEqualTo("*1 $1 m");
  }

  @Test
  void theDefaultLevelMergesOnTheSmallerSideOfAPartitionAndQuorumDoesNot() {
    var five = new Schedule().begin(5, false, "a");
    var replicas = five.replicas("a");
    IntStream.range(0, 5).filter(node -> node != replicas[1] && node != replicas[2]).forEach(node -> {
      five.part(node, replicas[1]);
      five.part(node, replicas[2]);
    });
    five.pass(2_000);

    assertThat(five.call(five.connect(replicas[0]), "SADD a here")).containsExactly(":1");
    assertThat(five.call(five.connect(replicas[0]).at(Level.QUORUM), "SADD a no").getFirst()).startsWith("-NOREPLICAS");
    assertThat(five.call(five.connect(replicas[1]), "SADD a there")).containsExactly(":1");
    five.cluster.network().heal();
    five.pass(5_000);
    assertThat(five.call(five.connect(0), "SORT_RO a ALPHA")).containsExactly("*2 $4 here $5 there");
  }

  @Test
  void aTimeoutWhileAllReplicasAreUpMergesNothing() {
    schedule.hold(BatchStep.Check.class, Schedule.ANY);

    assertThat(schedule.call(schedule.connect(0), "SCARD a").getFirst()).startsWith("-CLUSTERDOWN");
  }

  @ParameterizedTest
  @CsvSource({"EXISTS a, *0", "SET a 1;DEL a, *-1"})
  void aWatchOfAnExpiredKeyNoticesEachLaterWrite(String between, String reply) {
    var client = schedule.connect(0).at(Level.STRONG);
    var watched = new ArrayList<Program.Watched>();
    var replies = new ArrayList<String>();
    schedule.call(client, "RPUSH a 1", "PEXPIRE a 1");
    client.send(new Program.Watch(List.of(Bytes.of("a"))),
        result -> watched.add(new Program.Watched(new KeyName(0, Bytes.of("a")), result.fingerprints().getFirst())),
        ok -> {});
    schedule.call(client, between.split(";", -1));
    client.send(new Program.Transaction(watched, List.of()), result -> {}, exec -> replies.add(exec.text()));
    schedule.passUntil(() -> !replies.isEmpty());

    assertThat(replies).containsExactly(reply);
  }

  @Test
  void blockedClientsOfANodeAreServedInTheOrderOfTheirArrival() {
    var waiting = Stream.generate(() -> {
      var replies = schedule.pipe(schedule.connect(0), "BLPOP a 0");
      schedule.pass(400);
      return replies;
    }).limit(3).toList();
    schedule.call(schedule.connect(1), "RPUSH a 1 2 3");
    schedule.passUntil(() -> waiting.stream().noneMatch(List::isEmpty));

    assertThat(waiting).extracting(List::getFirst).containsExactly("*2 $1 a $1 1", "*2 $1 a $1 2", "*2 $1 a $1 3");
  }

  @Test
  void thePopsOfABusyQueueRegisterOnlyWhenItIsEmpty() {
    var worker = schedule.connect(0);
    schedule.call(worker, "RPUSH a 1 2");
    schedule.call(worker, "BLPOP a 0");
    long before = schedule.cluster.clients().requests();
    assertThat(schedule.call(worker, "BLPOP a 0")).containsExactly("*2 $1 a $1 2");
    var replies = schedule.pipe(worker, "BLPOP a 0");
    schedule.pass(400);
    assertThat(schedule.cluster.clients().requests() - before).as("attempts").isEqualTo(3);
    var pusher = schedule.connect(0);
    schedule.call(pusher, "RPUSH a 3");

    assertThat(schedule.call(pusher, "LLEN a")).containsExactly(":0");
    assertThat(replies).containsExactly("*2 $1 a $1 3");
  }

  @Test
  void aReadAfterAPushFindsThatABlockedClientHasTakenTheItem() {
    schedule.pipe(schedule.connect(0), "BLPOP a 0");
    schedule.pass(400);
    var pusher = schedule.connect(0);
    schedule.call(pusher, "RPUSH a 1");

    assertThat(schedule.call(pusher, "LLEN a")).containsExactly(":0");
  }

  @Test
  void aClientThatHasHungUpTakesNoItem() {
    var gone = schedule.connect(0);
    schedule.pipe(gone, "BLPOP a 0");
    schedule.pass(400);
    gone.hangUp();
    schedule.call(schedule.connect(0), "RPUSH a 1");
    schedule.pass(2_000);

    assertThat(schedule.call(schedule.connect(1), "LLEN a")).containsExactly(":1");
  }

  @Test
  void aCommandInSeveralBatchesKeepsItsPlaceInThePipeline() {
    var client = schedule.connect(0);
    schedule.call(client, "RPUSH a" + " x".repeat(20));
    schedule.cluster.useInterpreter(SimPrograms.scaledDown(true, false));
    long before = schedule.cluster.clients().requests();

    assertThat(schedule.call(client, "LTRIM a 8 -1", "LLEN a")).containsExactly("+OK", ":12");
    assertThat(schedule.cluster.clients().requests() - before).isGreaterThan(1);
  }

  @ParameterizedTest
  @CsvSource({"BLPOP a 20, RPUSH a job", "BZPOPMIN a 20, ZADD a 1 job", "BLMOVE a b LEFT LEFT 20, RPUSH a job"})
  void aWaitWithAnIdDoesNotStallAfterItsExecutorWasPassedOver(String wait, String add) {
    int node = schedule.replicas("a")[1];
    schedule.withQuickDisks().useAnchors(node);
    var lost = schedule.hold((from, effect) -> from.index() == node && effect instanceof Effect.Send it
        && schedule.cluster.indexOf(it.to()) == schedule.replicas("a")[0]);
    long deadline = schedule.cluster.node(node).moment().wallMillis() + 30_000;
    var replies = schedule.pipe(schedule.connect(node), "KV.ONCE id " + deadline + " 1 " + wait);
    schedule.passUntil(() -> schedule.count(Effect.Event.STRONG_HANDED_ON) > 0);
    lost.drop();
    schedule.pass(1_000);

    schedule.call(schedule.connect(node), add);

    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies.getFirst()).endsWith("-1");
    assertThat(schedule.call(schedule.connect(node), wait).getFirst()).contains("job");
  }
}
