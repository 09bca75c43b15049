package dev.torc.cluster.sim.scenario;

import static dev.torc.cluster.sim.scenario.Pipelines.COMMANDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.Sickness;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One connection sends commands on 1,000 keys, and waits for no reply in between. */
class LargePipelineTest {
  private static final long FAR_MILLIS = 70;
  private static final long NEAR_MILLIS = 10;
  private static final int WRITERS = 24;

  /** Each pipeline has another node and another first key, so its executor has no copies of the keys. */
  @Tag("system")
  @ParameterizedTest
  @CsvSource({"96, false, 10", "96, true, 3", "3, false, 2"})
  void aPipelineTakesFewRoundTrips(int nodes, boolean isAtClusterPort, long maxRoundTrips) {
    var pipelines = new Pipelines(nodes, FAR_MILLIS, false);
    record Step(IntFunction<String> line, IntFunction<String> reply) {}
    var steps = List.of(new Step(key -> "SET k" + key + " 5", _ -> "+OK"), new Step(key -> "GET k" + key, _ -> "$1 5"),
        new Step(key -> (key % 2 == 0 ? "INCR k" : "GET k") + key, key -> key % 2 == 0 ? ":6" : "$1 5"),
        new Step(key -> "HSET h" + key + " f v", _ -> ":1"), new Step(key -> "HGET h" + key + " f", _ -> "$1 v"),
        new Step(key -> "RPUSH l" + key + " a b", _ -> ":2"), new Step(key -> "LPOP l" + key, _ -> "$1 a"));

    for (int i = 0; i < steps.size(); i++) {
      var step = steps.get(i);
      int first = i;
      var connection = pipelines.connect(i % nodes);
      var result = pipelines.run(isAtClusterPort ? connection.atClusterPort() : connection,
          place -> step.line.apply((first + place) % COMMANDS));

      assertThat(result.replies()).isEqualTo(each(place -> step.reply.apply((first + place) % COMMANDS)));
      assertThat(result.roundTrips()).as(step.line.apply(0)).isLessThanOrEqualTo(maxRoundTrips);
      pipelines.pass(FAR_MILLIS);
    }
    assertThat(pipelines.count(Effect.Event.COMMAND_ASIDE)).isZero();
  }

  @Test
  void aPipelineOfCommandsWithSeveralKeysDoesNotBecomeLong() {
    var pipelines = new Pipelines(12, FAR_MILLIS, false);

    var result = pipelines.run(pipelines.connect(0), "MSET a%1$d 1 b%1$d 1 c%1$d 1"::formatted);

    assertThat(result.replies()).containsOnly("+OK");
    assertThat(pipelines.count(Effect.Event.COMMAND_ASIDE)).isZero();
  }

  /** Clients of all nodes increment the last keys of the pipeline, at random and without a pause. */
  @Tag("system")
  @ParameterizedTest
  @CsvSource({"3, 10, INCR, 1", "12, 10, INCR, 1", "12, 10, GET, 1", "3, 10, INCR, 1000", "3, 10, GET, 1000",
      "12, 10, INCR, 1000", "12, 10, GET, 1000", "6, 70, INCR, 1", "6, 70, INCR, 1000"})
  void aPipelineAndTheWritersOfItsKeysDoNotStarveEachOther(int nodes, long roundTripMillis, String command, int keys) {
    var pipelines = new Pipelines(nodes, roundTripMillis, true);
    var random = pipelines.cluster.kernel().stream("keys", 0);
    var millis = new ArrayList<Long>();
    for (int writer = 0; writer < WRITERS; writer++) {
      increment(pipelines, pipelines.connect(writer % nodes), () -> COMMANDS - 1 - random.nextInt(keys), millis);
    }
    pipelines.pass(20 * roundTripMillis);
    millis.clear();

    var connection = pipelines.connect(0);
    for (int i = 0; i < 3; i++) {
      var result = pipelines.run(connection, key -> command + " k" + key);
      assertThat(result.replies()).noneMatch(reply -> reply.startsWith("-"));
      millis.add(result.millis());
    }
    assertThat(millis).hasSizeGreaterThan(WRITERS).allMatch(took -> took < pipelines.config().timeoutMillis());
  }

  private static void increment(Pipelines pipelines, SimConnection connection, IntSupplier keys, List<Long> millis) {
    long sentMillis = pipelines.cluster.kernel().now();
    connection.send("INCR k" + keys.getAsInt(), reply -> {
      assertThat(reply.text()).startsWith(":");
      millis.add(pipelines.cluster.kernel().now() - sentMillis);
      increment(pipelines, connection, keys, millis);
    });
  }

  /** Each node repeats a pipeline on random ones of 10,000 keys. */
  @Tag("system")
  @ParameterizedTest
  @ValueSource(ints = {3, 6})
  void pipelinesWithCommonKeysDoNotStarveEachOther(int nodes) {
    var pipelines = new Pipelines(nodes, NEAR_MILLIS, true);
    var random = pipelines.cluster.kernel().stream("keys", 0);
    IntFunction<String> lines = _ -> "INCR k" + random.nextInt(10 * COMMANDS);
    IntStream.range(1, nodes).forEach(node -> repeat(pipelines.connect(node), lines));

    var connection = pipelines.connect(0);
    for (int i = 0; i < 4; i++) {
      var result = pipelines.run(connection, lines);
      assertThat(result.replies()).allMatch(reply -> reply.startsWith(":"));
      assertThat(result.millis()).isLessThan(pipelines.config().timeoutMillis());
    }
  }

  private static void repeat(SimConnection connection, IntFunction<String> lines) {
    connection.send(each(lines), replies -> {
      assertThat(replies).allMatch(reply -> reply.text().startsWith(":"));
      repeat(connection, lines);
    });
  }

  /** The sickness begins during the second pipeline. Its node is the first executor of all of them. */
  @Tag("system")
  @ParameterizedTest
  @EnumSource(Sickness.class)
  void noCommandFailsBesideOneSickNode(Sickness sickness) {
    var pipelines = new Pipelines(6, NEAR_MILLIS, true);
    var connection = pipelines.connect(nodeWithout(pipelines, "k0"));
    var sick = pipelines.cluster.node(pipelines.replicas("k0")[0]);

    for (int turn = 1; turn <= 5; turn++) {
      if (turn == 2) {
        pipelines.cluster.kernel().after(pipelines.cluster.kernel().stream("sickness", 0).between(0, 2 * NEAR_MILLIS),
            () -> sickness.begin(sick));
      }
      assertThat(pipelines.run(connection, key -> "INCR k" + key).replies()).containsOnly(":" + turn);
      pipelines.pass(500L * (turn - 1));
    }
  }

  /** No node has noticed the fault yet. With so many nodes, each pipeline has keys on the sick one. */
  @ParameterizedTest
  @EnumSource(names = {"DEAD", "MUTE", "HUNG_DISK"})
  void noCommandFailsBesideOneSickVoterAmongMany(Sickness sickness) {
    var pipelines = new Pipelines(24, FAR_MILLIS, false);
    int client = nodeWithout(pipelines, "k0");
    sickness.begin(pipelines.cluster.node(IntStream.of(pipelines.replicas("k1"))
        .filter(node -> node != client && !isReplica(pipelines, node, "k0")).findFirst().orElseThrow()));

    var result = pipelines.run(pipelines.connect(client), key -> "INCR k" + key);

    assertThat(result.replies()).containsOnly(":1");
    assertThat(result.roundTrips()).isLessThanOrEqualTo(10);
  }

  @Test
  void theReplicasOfItsFirstKeyKeepTheRepliesOfAPipelineWithManyVoters() {
    var pipelines = new Pipelines(24, NEAR_MILLIS, false);
    var keeping = pipelines.watch((_, effect) -> effect instanceof Effect.Store && SimNode.stepOf(effect)
        .filter(step -> step instanceof BatchStep.Prepare it && !it.batch().replies().isEmpty()).isPresent());
    // The executor commits, and dies with its answer.
    pipelines.hold((node, effect) -> {
      boolean dies = effect instanceof Effect.Answer answer && answer.message() instanceof PeerMessage.Forwarded
          && pipelines.cluster.nodes().stream().allMatch(SimNode::isUp);
      if (dies) {
        assertThat(keeping).hasSize(3);
        pipelines.cluster.kernel().after(0, () -> node.stop(false));
      }
      return dies;
    });
    var connection = pipelines.connect(nodeWithout(pipelines, "k0"));

    assertThat(pipelines.run(connection, key -> "INCR k" + key).replies()).containsOnly(":1");
    assertThat(pipelines.count(Effect.Event.BATCH_ABORTED_DUPLICATE)).isPositive();
    assertThat(pipelines.run(connection, key -> "GET k" + key).replies()).containsOnly("$1 1");
  }

  /** @param isKnown whether the client's node knows which key it is. Otherwise the disks of two replicas are full */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKeyWithoutAMajorityFailsAlone(boolean isKnown) {
    var pipelines = new Pipelines(12, NEAR_MILLIS, false);
    int[] lost = pipelines.replicas("lost");
    var others = IntStream.iterate(0, key -> key + 1).mapToObj(key -> "k" + key)
        .filter(key -> IntStream.of(pipelines.replicas(key)).filter(it -> it == lost[0] || it == lost[1]).count() < 2)
        .limit(COMMANDS).toList();
    if (isKnown) {
      pipelines.cluster.node(lost[0]).stop(false);
      pipelines.cluster.node(lost[1]).stop(false);
      pipelines.cluster.links().look(1);
    } else {
      pipelines.cluster.node(lost[0]).disk().fill();
      pipelines.cluster.node(lost[1]).disk().fill();
    }

    var result = pipelines.run(pipelines.connect(nodeWithout(pipelines, "lost")),
        place -> "INCR " + (place == 567 ? "lost" : others.get(place)));

    assertThat(result.replies().get(567)).startsWith("-").doesNotStartWith("-UNCERTAIN");
    assertThat(result.replies()).filteredOn(":1"::equals).hasSize(COMMANDS - 1);
    assertThat(result.roundTrips()).isLessThanOrEqualTo(isKnown ? 20 : 200);
  }

  @Test
  void anExecutorThatHasMissedAllKeysOfAPipelineRepairsThemTogether() {
    var pipelines = new Pipelines(3, FAR_MILLIS, true);
    var missed = pipelines.hold(StoreStep.class, 1, 0);
    pipelines.hold(HintStep.Keep.class, Schedule.ANY);
    pipelines.run(pipelines.connect(1), key -> "INCR k" + key);
    pipelines.pass(3_000);
    missed.drop();

    var result = pipelines.run(pipelines.connect(0), key -> "INCR k" + key);

    assertThat(pipelines.count(Effect.Event.BATCH_ABORTED_DIFFERING)).isPositive();
    assertThat(result.replies()).containsOnly(":2");
    assertThat(result.roundTrips()).isLessThanOrEqualTo(10);
  }

  @Test
  void popsWithMoreRepliesThanReplicasKeepSurviveTheirExecutor() {
    var pipelines = new Pipelines(6, 10, false);
    int client = IntStream.range(0, 6)
        .filter(node -> IntStream.of(pipelines.replicas("l0")).noneMatch(it -> it == node)).findFirst().orElseThrow();
    var connection = pipelines.connect(client);
    var job = "x".repeat(1_200);
    assertThat(pipelines.run(connection, key -> "RPUSH l" + key + " " + job).replies()).containsOnly(":1");
    pipelines.pass(3_000);
    // The executor commits, and dies with its answer.
    pipelines.hold((node, effect) -> {
      boolean dies = node.index() != client && effect instanceof Effect.Answer answer
          && answer.message() instanceof PeerMessage.Forwarded it && it.outcome() instanceof Outcome.Executed
          && pipelines.cluster.nodes().stream().allMatch(SimNode::isUp);
      if (dies) {
        pipelines.cluster.kernel().after(0, () -> node.stop(false));
      }
      return dies;
    });

    var replies = pipelines.run(connection, key -> "LPOP l" + key).replies();

    assertThat(pipelines.cluster.nodes()).anyMatch(node -> !node.isUp());
    assertThat(replies.stream().filter(reply -> reply.startsWith("-")).count()).isZero();
  }

  private static boolean isReplica(Pipelines pipelines, int node, String key) {
    return IntStream.of(pipelines.replicas(key)).anyMatch(it -> it == node);
  }

  private static int nodeWithout(Pipelines pipelines, String key) {
    return IntStream.iterate(0, node -> node + 1).filter(node -> !isReplica(pipelines, node, key)).findFirst()
        .orElseThrow();
  }

  private static List<String> each(IntFunction<String> texts) {
    return IntStream.range(0, COMMANDS).mapToObj(texts).toList();
  }
}
