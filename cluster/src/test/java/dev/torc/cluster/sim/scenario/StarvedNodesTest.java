package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.LendStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes get their processor only for moments, as cold nodes on full cores do. None of them has a fault. */
class StarvedNodesTest {
  private static final long MAX_PAUSE_MILLIS = 330;

  @Test
  void noRequestFailsAndLittleWorkIsRepeated() {
    Seeds.of(2).forEach(seed -> {
      var wan = new Wan();
      wan.seed = seed;
      wan.loops = 2;
      wan.regions(2, 2, 2).cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
      var clients = IntStream.range(0, 24).mapToObj(i -> wan.client(wan.connect(i % 3), 5, turn -> switch (turn % 4) {
        case 0 -> "RPUSH queue job";
        case 1 -> "HSET session" + i + " seen " + turn;
        case 2 -> "LPOP queue";
        default -> "SET page" + i + " v";
      })).toList();
      wan.pass(30_000);
      wan.stopClients();

      assertThat(clients).as("seed %d", seed).flatMap(Wan.Client::errors).isEmpty();
      assertThat(wan.count(Effect.Event.STRONG_HANDED_ON) + wan.count(Effect.Event.BATCH_RECOVERED))
          .as("seed %d", seed).isLessThan(wan.count(Effect.Event.STRONG) / 10);
      assertThat(wan.cluster.violations().found()).isEmpty();
    });
  }

  @ParameterizedTest
  @ValueSource(classes = {BatchStep.Prepare.class, BatchStep.Accept.class})
  void aCommandWhoseBatchOutlastsItsDeadlineIsAppliedOnce(Class<? extends StoreStep> late) {
    var wan = new Wan().regions(2, 2, 2);
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
    IntStream.range(0, 6).forEach(i -> wan.client(wan.connect(i % 3), 5, turn -> "SET page" + i + " v"));
    wan.pass(5_000);
    int[] nodes = wan.replicas("counter");
    var holds = List.of(wan.hold(BatchStep.Prepare.class, Schedule.ANY, nodes[2]), wan.hold(late, Schedule.ANY));
    var reply = wan.pipe(wan.connect(nodes[1]), "INCR counter");
    wan.pass(5 * wan.config().timeoutMillis() + 200);
    holds.forEach(Schedule.Hold::release);
    wan.pass(10_000);

    assertThat(reply).containsExactly(":1");
    assertThat(wan.call(wan.connect(0), "INCR counter")).containsExactly(":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET late v", "GET late"})
  void aPlainCommandOutlastsItsTimeout(String command) {
    var wan = new Wan().regions(2, 2, 2);
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
    boolean reads = command.startsWith("GET");
    IntStream.range(0, 6)
        .forEach(i -> wan.client(wan.connect(i % 3), 5, turn -> reads ? "SET page" + i + " v" : "GET page" + i));
    wan.pass(5_000);
    var hold = wan.hold(reads ? StoreStep.Fetch.class : LendStep.class, Schedule.ANY);
    var reply = wan.pipe(wan.connect(0), command);
    wan.pass(wan.config().timeoutMillis() + 500);
    assertThat(reply).isEmpty();
    hold.release();
    wan.pass(5_000);
    assertThat(reply).singleElement().asString().doesNotStartWith("-");
  }

  @Test
  void aLateCommandStillGetsTimeShortlyAfterStarvation() {
    var wan = recovered();
    var hold = wan.hold(BatchStep.Prepare.class, Schedule.ANY);
    var reply = wan.pipe(wan.connect(0), "INCR counter");
    wan.pass(2 * wan.config().timeoutMillis() + 200);
    hold.release();
    wan.pass(10_000);
    assertThat(reply).containsExactly(":1");
    assertThat(wan.call(wan.connect(0), "INCR counter")).containsExactly(":2");
  }

  /** Such a write has two phases, and the second one gets the time that the first one has left. */
  @ParameterizedTest
  @ValueSource(classes = {LendStep.class, StoreStep.Merge.class})
  void aWriteAtANodeWithoutItsKeyOutlastsItsTimeout(Class<? extends StoreStep> late) {
    var wan = new Wan().twoCenters(3, 2, Wan.UNLIMITED);
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor")));
    int other = IntStream.range(0, 6).filter(node -> IntStream.of(wan.replicas("late")).noneMatch(it -> it == node))
        .findFirst().orElseThrow();
    IntStream.range(0, 6).forEach(i -> wan.client(wan.connect(other), 5, turn -> "GET page" + turn));
    wan.pass(5_000);
    var holds = List.of(wan.hold(late, Schedule.ANY), wan.hold(LendStep.class, Schedule.ANY));
    var reply = wan.pipe(wan.connect(other), "SET late v");
    wan.pass(wan.config().timeoutMillis() + 1_000);
    assertThat(reply).isEmpty();
    holds.forEach(Schedule.Hold::release);
    wan.pass(5_000);
    assertThat(reply).containsExactly("+OK");
  }

  /** The write is older than the lag of the batch's rank, and its merges meet the locks of that batch. */
  @Test
  void aLateWriteLearnsOfABatchThatLocksItsKeyAndHidesIt() {
    var wan = recovered();
    int[] nodes = wan.replicas("k");
    wan.call(wan.connect(nodes[0]), "SET k 1");
    wan.pass(300);
    var merges = wan.hold(StoreStep.Merge.class, Schedule.ANY);
    wan.hold(BatchStep.Prepare.class, Schedule.ANY, nodes[2]);
    var set = wan.send(nodes[2], Asked.write(Wan.key("k"), Content.of(Bytes.of("100")), Level.QUORUM).within(10_000));
    wan.pass(7_500);
    var ends = wan.hold(BatchStep.End.class, Schedule.ANY);
    var increment = wan.sendAlone(nodes[0], "INCR k");
    ends.awaitOne();
    merges.release();
    wan.pass(15);
    ends.release();
    wan.pass(1_000);
    assertThat(set.outcome()).isInstanceOf(Outcome.Uncertain.class);
    assertThat(increment.reply()).isEqualTo(":2");
    assertThat(wan.get(nodes[0], "k").reply()).isEqualTo("2");
  }

  @Test
  void anExecutorThatIsStuckAfterwardsSoonGivesItsRequestBack() {
    var wan = recovered();
    int[] nodes = wan.replicas("k");
    wan.hold(BatchStep.Prepare.class, nodes[0], nodes[1], nodes[2]);
    wan.useAnchors(nodes[1]);
    var reply = wan.pipe(wan.connect(nodes[1]), "INCR k");
    wan.pass(wan.config().timeoutMillis());
    assertThat(reply).containsExactly(":1");
  }

  /** Nodes that were starved until some seconds ago. */
  private static Wan recovered() {
    var wan = new Wan().regions(2, 2, 2);
    IntStream.range(0, 6).forEach(i -> wan.client(wan.connect(i % 3), 50, turn -> "GET page" + turn));
    wan.cluster.nodes().forEach(node -> starve(node, wan.cluster.kernel().nextStream("processor"), wan.now() + 5_000));
    wan.pass(20_000);
    assertThat(wan.cluster.nodes()).map(node -> node.coordinator().estimates())
        .allMatch(it -> it.wasStarved() && !it.isStarved());
    return wan;
  }

  private static void starve(SimNode node, RandomStream random) {
    starve(node, random, Long.MAX_VALUE);
  }

  private static void starve(SimNode node, RandomStream random, long untilMillis) {
    var kernel = node.cluster().kernel();
    if (kernel.now() >= untilMillis) {
      return;
    }
    node.pause();
    kernel.after(random.between(1, MAX_PAUSE_MILLIS), () -> {
      node.resume();
      kernel.after(random.between(2, 20), () -> starve(node, random, untilMillis));
    });
  }
}
