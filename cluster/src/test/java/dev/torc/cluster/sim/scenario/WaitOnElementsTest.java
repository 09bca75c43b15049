package dev.torc.cluster.sim.scenario;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import static org.assertj.core.api.Assertions.assertThat;

/** WAIT counts a replica only if it holds the written elements. The version of their key does not show that. */
class WaitOnElementsTest {
  private static final String MANY = IntStream.range(0, 100).mapToObj(i -> " m" + i).collect(Collectors.joining());

  private final Schedule schedule = new Schedule()
      .begin(SimConfig.calm(3, SimConfig.Sync.NO, 400), false, "a", "merged:a").withQuickDisks();
  private final SimConnection client = schedule.connect(0);
  private int added;

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"HSET a f 1, HSET a f 2", "SADD a x y, SREM a x", "ZADD a 1 x, ZADD a 2 y", "RPUSH a x y, LPOP a",
      "XADD a 1 f v, XADD a 2 f v", "HSET merged:a f 1, HSET merged:a f 2", "SADD merged:a x y, SREM merged:a x z",
      "ZADD merged:a 1 x, ZADD merged:a 2 y", "RPUSH merged:a x, RPUSH merged:a y"})
  void aRepairOfTheKeyAloneDoesNotCount(String first, String missed) {
    var key = first.split(" ", -1)[1];
    schedule.call(client, first);
    leaveOnlyTheKey(key, missed, 2);

    assertThat(schedule.call(client, "WAIT 2 900")).containsExactly(":2");
    assertThat(summary(2, key)).isEqualTo(summary(0, key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "merged:a"})
  void aLaterWriteDoesNotStandForAnEarlierOne(String key) {
    miss("SADD " + key + MANY, 2);
    schedule.call(client, "SADD " + key + " later");

    assertThat(schedule.call(client, "WAIT 2 900")).containsExactly(":2");
    assertThat(summary(2, key).count()).isEqualTo(101);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "merged:a"})
  void elementsThatWaitAofHasCountedSurviveAPowerCut(String key) {
    leaveOnlyTheKey(key, "SADD " + key + " x y", 2);

    assertThat(schedule.call(client, "WAITAOF 1 2 900")).containsExactly("*2 :1 :2");
    schedule.cluster.node(2).stop(true);
    schedule.cluster.node(2).start();
    assertThat(summary(2, key).count()).isEqualTo(2);
  }

  @Test
  void equalReplicasWithoutTheElementsDoNotCount() {
    client.at(Level.ONE);
    leaveOnlyTheKey("merged:a", "SADD merged:a x", 1, 2);
    schedule.hold(StoreStep.Merge.class, Schedule.ANY);

    assertThat(schedule.call(client, "WAIT 1 100")).containsExactly(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ONE", "QUORUM"})
  void aReplicaThatIsDownDoesNotKeepTheOthersFromCounting(String level) {
    schedule.cluster.node(2).stop(false);
    schedule.pass(1_000);
    schedule.call(client.at(level.equals("ONE") ? Level.ONE : Level.QUORUM), "SADD a x");

    assertThat(schedule.call(client, "WAIT 2 100")).containsExactly(":1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL merged:a", "SET merged:a v", "SPOP merged:a 2", "SPOP merged:a", "SREM merged:a x y",
      "PEXPIRE merged:a 1", "RENAME merged:a a", "SINTERSTORE merged:a merged:a"})
  void aWriteThatAnotherClientHasReplacedCounts(String line) {
    schedule.call(client, "SADD merged:a x y");
    schedule.call(schedule.connect(1), line);
    schedule.pass(500);

    assertThat(schedule.call(client, "WAIT 2 100")).containsExactly(":2");
  }

  @ParameterizedTest
  @CsvSource({"a, 0, 0", "a, 0, 60", "a, 2, 60", "merged:a, 0, 0", "merged:a, 0, 60"})
  void aBusyCollectionIsConfirmedWithoutReadingIt(String key, int node, int farMillis) {
    for (int near = 0; near < 2 && farMillis > 0; near++) {
      schedule.cluster.network().setDistance(near, 2, farMillis, 1_000);
    }
    schedule.call(client, "SADD " + key + MANY);
    schedule.pass(2_000);
    IntStream.range(0, 3).forEach(other -> keepAdding(schedule.connect(other), key));
    var waiting = schedule.connect(node);
    var sums = schedule.watch((from, effect) -> from.index() == node
        && SimNode.stepOf(effect).filter(StoreStep.SumElements.class::isInstance).isPresent());
    for (int i = 0; i < 3; i++) {
      schedule.call(waiting, "SADD " + key + " own" + i);
      sums.clear();
      assertThat(schedule.call(waiting, "WAIT 2 " + (100 + 5 * farMillis))).containsExactly(":2");
      assertThat(sums).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL a", "SET a v"})
  void aReplicaThatHasMissedOnlyTheEndOfTheCollectionCounts(String line) {
    schedule.call(client, "SADD a x");
    miss(schedule.connect(0), line, 2);

    assertThat(schedule.call(client, "WAIT 2 900")).containsExactly(":2");
  }

  private void keepAdding(SimConnection connection, String key) {
    connection.send("SADD " + key + " other" + added++, reply -> keepAdding(connection, key));
  }

  private void miss(String line, int... nodes) {
    miss(client, line, nodes);
  }

  private void miss(SimConnection writer, String line, int... nodes) {
    schedule.pass(100);
    var lost = schedule.hold((from, effect) -> effect instanceof Effect.Send send
        && IntStream.of(nodes).anyMatch(node -> node == schedule.cluster.indexOf(send.to())));
    assertThat(schedule.call(writer, line).getFirst()).doesNotStartWith("-");
    schedule.pass(20);
    lost.drop();
  }

  private void leaveOnlyTheKey(String key, String line, int... nodes) {
    miss(line, nodes);
    var root = schedule.cluster.node(0).disk().store().records().get(Schedule.key(key));
    for (int node : nodes) {
      var replica = schedule.cluster.node(node);
      replica.disk().store().perform(List.of(new StoreStep.Merge(Schedule.key(key), root)), replica.moment());
      assertThat(summary(node, key)).isNotEqualTo(summary(0, key));
    }
  }

  private Summary summary(int node, String key) {
    return schedule.cluster.node(node).disk().store().summary(Schedule.key(key));
  }
}
