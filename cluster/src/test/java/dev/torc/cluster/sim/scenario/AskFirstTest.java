package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write without a context asks its replicas first, and is stamped once. One of the four nodes is no replica. */
class AskFirstTest {
  private static final long TIMEOUT_MILLIS = 2_000;

  private final Schedule schedule = begin();
  private final int[] replicas = schedule.replicas("k");
  private final int other = IntStream.range(0, 4).sum() - IntStream.of(replicas).sum();

  private static Schedule begin() {
    var schedule = new Schedule();
    schedule.timeoutMillis = TIMEOUT_MILLIS;
    return schedule.begin(4, false, "k").withQuickDisks();
  }

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSetThatIsHiddenBehindAMuchLaterBatchIsUncertain(boolean isAtReplica) {
    var late = setBeforeBatch(isAtReplica ? replicas[0] : other, TIMEOUT_MILLIS + SimConfig.SKEW_MILLIS + 1_000);

    assertThat(schedule.get(replicas[1], "k").reply()).isEqualTo("2");
    assertThat(late).isInstanceOf(Outcome.Uncertain.class);
  }

  @Test
  void aSetWithinItsTimeoutFollowsABatchThatHasMissedIt() {
    assertThat(setBeforeBatch(other, TIMEOUT_MILLIS)).isInstanceOf(Outcome.Written.class);
    assertThat(schedule.get(replicas[1], "k").reply()).isEqualTo("100");
  }

  private Outcome setBeforeBatch(int node, long delayMillis) {
    schedule.set(node, "k", "1").outcome();
    schedule.pass(100);
    var stamped = schedule.hold((from, effect) -> from.index() == node
        && SimNode.stepOf(effect).filter(it -> it instanceof StoreStep.Merge || it instanceof HintStep.Keep)
            .isPresent());
    var set = schedule.send(node, set("100", new Terms(Level.QUORUM, 0, 60_000)));
    stamped.awaitOne();
    schedule.pass(delayMillis);
    assertThat(schedule.call(schedule.connect(replicas[1]).at(Level.STRONG), "INCR k")).containsExactly(":2");
    stamped.release();
    return set.outcome();
  }

  private static Request.Write set(String value, Terms terms) {
    return new Request.Write(Schedule.key("k"), Content.of(Bytes.of(value)), false, Causality.BLIND, terms,
        Request.Write.NO_LINE, List.of(), true);
  }

  /** Each round of the coordinator's messages is held back, until the write has its answer. */
  @ParameterizedTest
  @CsvSource({"true, quorum, blind, 2", "true, sloppy, blind, 2", "true, all, blind, 2", "true, quorum, deletion, 2",
      "true, quorum, context, 1", "true, all, context, 1", "true, quorum, latest, 2", "true, one, blind, 0",
      "false, quorum, blind, 2", "false, quorum, context, 2"})
  void itTakesSoManyRoundTrips(boolean isAtReplica, String level, String kind, int roundTrips) {
    int node = isAtReplica ? replicas[0] : other;
    var first = (Outcome.Written) schedule.set(node, "k", "first").outcome();
    schedule.pass(100);
    var write = new Request.Write(Schedule.key("k"),
        kind.equals("deletion") ? Content.TOMBSTONE : Content.of(Bytes.of("v")), false,
        causality(kind, first.context()), Asked.terms(level(level)));

    assertThat(roundTripsOf(node, List.of(write))).isEqualTo(roundTrips);
  }

  /** The first write runs alone. All others wait for it, and then run together. */
  @ParameterizedTest
  @CsvSource({"true, 1", "false, 40000"})
  void aBurstOnOneKeyTakesAsLongAsTwoWrites(boolean keepsExpiry, int bytes) {
    var first = (Outcome.Written) schedule.set(replicas[0], "k", "first").outcome();
    schedule.pass(100);
    var writes = IntStream.range(0, 12).mapToObj(i -> new Request.Write(Schedule.key("k"),
        Content.of(Bytes.of(i + "v".repeat(bytes))), keepsExpiry,
        causality(keepsExpiry ? "blind" : "latest", first.context()), Asked.terms(Level.QUORUM))).toList();

    assertThat(roundTripsOf(replicas[0], writes)).isLessThanOrEqualTo(4);
  }

  /** A key that has had elements gets no lent dot, so each of these writes needs an actor. */
  @Test
  void aStreamOfOverwritesHoldsNoDeletionAndNeedsOneActor() {
    schedule.call(schedule.connect(other), "HSET k f v");
    schedule.pass(100);
    var round = holdMessagesOf(other);
    var stream = new ArrayList<List<String>>();
    var deleted = List.<String>of();
    for (int i = 0; i < 20; i++) {
      IntStream.range(0, 18).forEach(n -> stream.add(schedule.pipe(schedule.connect(other), "KV.SET k v")));
      deleted = i == 5 ? schedule.pipe(schedule.connect(other), "KV.DEL k") : deleted;
      schedule.pass(20);
      var last = round;
      round = holdMessagesOf(other);
      last.release();
    }
    assertThat(deleted).singleElement().asString().contains("deleted :1");

    round.release();
    schedule.passUntil(() -> stream.stream().noneMatch(List::isEmpty));
    assertThat(stream).allMatch(reply -> reply.getFirst().contains("context"));
    assertThat(((Outcome.Found) schedule.get(other, "k").outcome()).record().version().size()).isLessThanOrEqualTo(3);
  }

  private int roundTripsOf(int node, List<Request.Write> writes) {
    var round = holdMessagesOf(node);
    var sent = writes.stream().map(write -> schedule.send(node, write)).toList();
    int rounds = 0;
    for (schedule.pass(40); !sent.stream().allMatch(it -> it.isAnswered()); schedule.pass(40)) {
      var last = round;
      round = holdMessagesOf(node);
      last.release();
      rounds++;
    }
    assertThat(sent).allMatch(it -> it.outcome() instanceof Outcome.Written);
    return rounds;
  }

  private Schedule.Hold holdMessagesOf(int node) {
    return schedule.hold((from, effect) -> from.index() == node && effect instanceof Effect.Send);
  }

  private static Causality causality(String kind, Context context) {
    return switch (kind) {
      case "context" -> Causality.after(context);
      case "latest" -> new Causality(Causality.after(context).context(), Context.NOTHING, true);
      default -> Causality.BLIND;
    };
  }

  private static Level level(String name) {
    return List.of(Level.ONE, Level.SLOPPY, Level.QUORUM, Level.ALL).stream()
        .filter(it -> it.toString().equals(name)).findFirst().orElseThrow();
  }

  /** The acknowledgements of the first write come after the second write, and show its later rank. */
  @ParameterizedTest
  @ValueSource(strings = {"quorum", "sloppy"})
  void aValueThatAClientHasReadAndReplacedDoesNotReturn(String name) {
    var level = level(name);
    var late = schedule.hold(StoreStep.Merge.class, replicas[0], replicas[1], replicas[2]);
    var pending = schedule.pipe(schedule.connect(replicas[0]).at(level), "SET k pending");
    late.awaitOne();
    schedule.pass(20);
    var second = schedule.connect(replicas[1]);
    assertThat(schedule.call(second.at(Level.ALL), "GET k")).containsExactly("$7 pending");
    var missed = schedule.hold(StoreStep.Merge.class, replicas[1], replicas[0]);
    assertThat(schedule.call(second.at(level), "SET k done")).containsExactly("+OK");
    late.release();
    schedule.passUntil(() -> !pending.isEmpty());
    missed.release();

    assertThat(pending).containsExactly("+OK");
    assertThat(schedule.call(second.at(Level.ALL), "GET k")).containsExactly("$4 done");
  }

  @Test
  void aWriteThatWaitsForAFrozenReplicaHoldsNoWriteAtAnotherLevel() {
    schedule.cluster.node(replicas[2]).pause();
    var atAll = schedule.pipe(schedule.connect(replicas[0]).at(Level.ALL), "SET k all");
    schedule.pass(5);

    assertThat(schedule.call(schedule.connect(replicas[0]).at(Level.QUORUM), "SET k two")).containsExactly("+OK");
    assertThat(atAll).isEmpty();
  }

  @Test
  void aWriteAtAllIsNotForwarded() {
    var forwards = schedule.watch((node, it) -> it instanceof Effect.Send && SimNode.stepOf(it).isEmpty());

    assertThat(schedule.call(schedule.connect(other).at(Level.ALL), "SET k v", "GET k")).containsExactly("+OK", "$1 v");
    assertThat(forwards).isEmpty();
  }

  /** This node is the only fallback. */
  @Test
  void aSloppyWriteSucceedsWithOneReplicaAndItsOwnNode() {
    schedule.cluster.node(replicas[1]).stop(false);
    schedule.cluster.node(replicas[2]).stop(false);
    schedule.pass(2_000);

    assertThat(schedule.call(schedule.connect(other).at(Level.SLOPPY), "SET k v", "GET k", "DEL k"))
        .containsExactly("+OK", "$1 v", ":1");
  }
}
