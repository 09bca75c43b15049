package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain commands through a node that does not stamp them itself. */
class NoReplicaTest {

  private final Schedule schedule = new Schedule().begin(5, false, "a").withQuickDisks();
  private final int[] replicas = schedule.cluster.ring().preferenceList(Schedule.key("a").slot()).nodes().stream()
      .mapToInt(schedule.cluster::indexOf).toArray();
  private final int other = IntStream.range(0, 5).filter(node -> IntStream.of(replicas).noneMatch(it -> it == node))
      .findFirst().orElseThrow();

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void aSetSucceedsBesideAFrozenReplicaWhichLaterUndoesNothing() {
    schedule.cluster.node(replicas[0]).pause();
    assertThat(call("SET a 1")).containsExactly("+OK");
    assertThat(call("INCR a")).containsExactly(":2");
    schedule.cluster.node(replicas[0]).resume();
    schedule.pass(2_000);
    assertThat(schedule.call(schedule.connect(other).at(Level.ALL), "GET a")).containsExactly("$1 2");
  }

  /** The lenders are overloaded, but their links are lively. The first replica would be the only coordinator. */
  @Test
  void aSetWaitsForLateLendersAndIsNotForwarded() {
    var forwards = schedule
        .watch((node, it) -> it instanceof Effect.Send send && send.message() instanceof PeerMessage.Forward);
    var dots = schedule.hold(LendStep.class, other);
    var replies = schedule.pipe(schedule.connect(other), "SET a 1");
    for (int i = 0; i < 10; i++) {
      schedule.call(schedule.connect(other).at(Level.ALL), "GET a");
      schedule.pass(100);
    }
    schedule.cluster.node(replicas[0]).pause();
    dots.release();
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly("+OK");
    assertThat(forwards).isEmpty();
  }

  @Test
  void aSetFollowsAWriteThatItsFirstReplicaHasMissedWhateverTheClocksSay() {
    schedule.cluster.node(replicas[1]).setClock(3_000);
    Stream.of(replicas[1], replicas[2]).forEach(from -> schedule.hold(StoreStep.class, from, replicas[0]));
    schedule.call(schedule.connect(replicas[1]), "SET a earlier");
    assertThat(call("SET a later", "GET a")).containsExactly("+OK", "$5 later");
  }

  @Test
  void aSetThatDependsOnTheRecordSucceedsBesideAFrozenReplica() {
    call("SADD a old");
    schedule.cluster.node(replicas[0]).pause();
    assertThat(call("SET a 1 EX 1000")).containsExactly("+OK");
    assertThat(call("SET a 2 KEEPTTL", "PERSIST a", "GET a")).containsExactly("+OK", ":1", "$1 2");
  }

  /** The first replica performs all that it is asked, and no answer of it arrives. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIncrementThatMergesCountsOnceBesideASilentReplica(boolean isQuorum) {
    var silence = schedule.hold((node, effect) -> node.index() == replicas[0] && effect instanceof Effect.Answer);
    var increment = Asked.write(Schedule.key("a"), Content.adding(1), isQuorum ? Level.QUORUM : Level.ONE);
    assertThat(schedule.send(other, increment).outcome()).isInstanceOf(Outcome.Incremented.class);
    silence.release();
    schedule.pass(200);
    assertThat(schedule.send(other, increment).outcome()).isInstanceOf(Outcome.Incremented.class);
    schedule.pass(200);
    assertThat(call("GET a")).containsExactly("$1 2");
  }

  @Test
  void aWriteWithAContextSucceedsBesideAFrozenReplicaAndLeavesOneSibling() {
    var first = (Outcome.Written) schedule.set(other, "a", "old").outcome();
    schedule.cluster.node(replicas[0]).pause();
    assertThat(schedule.send(other, after(first.context(), "new")).outcome()).isInstanceOf(Outcome.Written.class);
    schedule.cluster.node(replicas[0]).resume();
    schedule.pass(2_000);
    assertThat(siblings()).containsExactly("new");
  }

  @Test
  void aMergedCommandSucceedsBesideAFrozenReplica() {
    schedule.cluster.node(replicas[0]).pause();
    assertThat(schedule.call(schedule.connect(other).at(Level.ONE), "SADD a x y", "SREM a x")).containsExactly(":2",
        ":1");
    assertThat(call("SMEMBERS a")).containsExactly("*1 $1 y");
  }

  /** With one actor for both, the later dot would cover the earlier one. */
  @Test
  void twoNodesThatBorrowAtOnceKeepBothSiblings() {
    var merges = schedule.hold(StoreStep.Merge.class, other);
    var held = schedule.send(other, after(Context.NOTHING, "held"));
    merges.awaitOne();
    int second = IntStream.range(0, 5).filter(node -> IntStream.of(replicas).noneMatch(it -> it == node)).max()
        .orElseThrow();
    assertThat(schedule.send(second, after(Context.NOTHING, "quick")).outcome()).isInstanceOf(Outcome.Written.class);
    merges.release();
    assertThat(held.outcome()).isInstanceOf(Outcome.Written.class);
    assertThat(siblings()).containsExactlyInAnyOrder("held", "quick");
  }

  @Test
  void writesThatWaitShareALoanAndTheVersionDoesNotGrowWithThem() {
    var loans = schedule.watch((node, it) -> node.index() == other
        && SimNode.stepOf(it).filter(LoanStep.Take.class::isInstance).isPresent());
    var increment = Asked.write(Schedule.key("a"), Content.adding(1), Level.QUORUM);
    for (int round = 0; round < 20; round++) {
      Stream.generate(() -> schedule.send(other, increment)).limit(10).toList().forEach(Schedule.Sent::outcome);
    }
    var found = (Outcome.Found) schedule.get(other, "a").outcome();
    assertThat(call("GET a")).containsExactly("$3 200");
    assertThat(found.record().version().size()).isLessThanOrEqualTo(2);
    assertThat(loans).hasSizeLessThanOrEqualTo(20 * 2 * replicas.length);
  }

  @Test
  void aWriteWaitsForAFreeActor() {
    var loans = LongStream.range(0, 100).boxed().toList();
    Consumer<StoreStep> atAll = step -> IntStream.of(replicas).mapToObj(schedule.cluster::node)
        .forEach(node -> node.disk().store().perform(List.of(step), node.moment()));
    loans.forEach(loan -> atAll.accept(new LoanStep.Take(Schedule.key("a"), loan, List.of())));
    schedule.cluster.node(replicas[0]).pause();
    var sent = schedule.send(other, after(Context.NOTHING, "v"));
    schedule.pass(200);
    assertThat(sent.isAnswered()).isFalse();
    loans.forEach(loan -> atAll.accept(new LoanStep.Return(Schedule.key("a"), loan)));
    assertThat(sent.outcome()).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void ifNoActorBecomesFreeTheWriteTakesAFreshOne() {
    LongStream.range(0, 100)
        .forEach(loan -> IntStream.of(replicas).mapToObj(schedule.cluster::node).forEach(node -> node
            .disk().store().perform(List.of(new LoanStep.Take(Schedule.key("a"), loan, List.of())), node.moment())));
    var first = schedule.send(other, after(Context.NOTHING, "first"));
    var second = schedule.send(other, after(Context.NOTHING, "second"));

    assertThat(List.of(first.outcome(), second.outcome())).hasOnlyElementsOfType(Outcome.Written.class);
    assertThat(siblings()).containsExactlyInAnyOrder("first", "second");
  }

  private static Request.Write after(Context context, String value) {
    return new Request.Write(Schedule.key("a"), Content.of(Bytes.of(value)), false, Causality.after(context),
        Asked.terms(Level.QUORUM));
  }

  private List<String> siblings() {
    var found = (Outcome.Found) schedule.send(other, Asked.read(Schedule.key("a"), Level.ALL)).outcome();
    return found.record().siblings().stream().map(it -> it.content().value().text()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReplicaWhoseDiskSeemsSlowDoesNotDependOnAnotherOne(int frozen) {
    schedule.cluster.node(replicas[0]).disk().take(150);
    var client = schedule.connect(replicas[0]).at(Level.QUORUM);
    IntStream.range(0, 3).forEach(turn -> schedule.call(client, "SET a early"));
    var dots = schedule.watch((node, effect) -> SimNode.stepOf(effect).filter(LendStep.class::isInstance).isPresent());
    schedule.cluster.node(replicas[frozen]).pause();
    assertThat(schedule.call(client, "SET a late", "GET a")).containsExactly("+OK", "$4 late");
    assertThat(dots).isNotEmpty();
  }

  @Test
  void aSetReplacesACollection() {
    call("SADD a old");
    assertThat(call("SET a v")).containsExactly("+OK");
    assertThat(call("DEL a", "SADD a new", "SMEMBERS a")).containsExactly(":1", ":1", "*1 $3 new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCollectionThatASetHasNotSeenStaysBehindIt(boolean needsActor) {
    if (needsActor) {
      call("SADD a old", "DEL a");
    }
    schedule.pass(100);
    var merges = schedule.hold(StoreStep.Merge.class, other);
    var replies = schedule.pipe(schedule.connect(other), "SET a v PX 2000");
    merges.awaitOne();
    assertThat(schedule.call(schedule.connect(replicas[0]), "SADD a member")).containsExactly(":1");
    schedule.pass(10);
    merges.release();
    schedule.passUntil(() -> !replies.isEmpty());
    assertThat(replies).containsExactly("+OK");
    assertThat(call("GET a")).containsExactly("$1 v");
    schedule.pass(20_000);
    assertThat(call("SCARD a", "EXISTS a")).containsExactly(":1", ":1");
  }

  @Test
  void aReadThatReachesOnlyFallbacksIsAnErrorUnlessTheyHoldTheValue() {
    call("HSET a f v");
    IntStream.of(replicas).forEach(node -> schedule.cluster.node(node).stop(false));
    schedule.pass(2_000);
    assertThat(Stream.of("HGET a f", "GET a", "MGET a", "EXISTS a").map(line -> call(line).getFirst()))
        .allMatch(reply -> reply.startsWith("-CLUSTERDOWN"));
    assertThat(schedule.count(Effect.Event.MERGED_WITHOUT_MAJORITY)).as("a refused command has not merged").isZero();
    assertThat(schedule.send(other, Asked.read(Schedule.key("a"), Level.SLOPPY)).reply()).isEqualTo("nil");
    assertThat(call("SET a new", "GET a")).containsExactly("+OK", "$3 new");
  }

  @Test
  void aCommandThatMergesWithoutAMajorityIsCounted() {
    call("HSET a f v");
    IntStream.of(replicas).skip(1).forEach(node -> schedule.cluster.node(node).stop(false));
    schedule.pass(2_000);
    assertThat(call("HSET a g w")).containsExactly(":1");
    assertThat(schedule.count(Effect.Event.MERGED_WITHOUT_MAJORITY)).isOne();
  }

  private List<String> call(String... lines) {
    return schedule.call(schedule.connect(other), lines);
  }
}
