package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimConnection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two keys have one anchor, and no common replica. So the replicas of each key can name another holder. */
class TwoHoldersTest {
  private static final String[] KEYS = IntStream.range(0, 60).mapToObj(n -> "k" + n).toArray(String[]::new);

  private final Schedule schedule = new Schedule().begin(7, false, KEYS).withQuickDisks();

  @Test
  void aRequestForBothKeysGoesToOneHolderAndPassesTheOtherLease() {
    var keys = apart();
    int anchor = Math.min(Schedule.key(keys.getFirst()).slot(), Schedule.key(keys.getLast()).slot());
    for (var node : schedule.cluster.nodes()) {
      keys.forEach(key -> node.coordinator().executor().routes().note(Schedule.key(key), anchor, node.moment()));
    }
    var holders = IntStream.of(schedule.replicas(slotOwner(keys, anchor))).limit(2).boxed().toList();
    for (int i = 0; i < 2; i++) {
      schedule.prefer(holders.get(i), holders.get(i));
      count(schedule.connect(holders.get(i)), keys.get(i));
    }
    schedule.pass(300);
    var last = schedule.watch((node, effect) -> effect instanceof Effect.Send send
        && send.message() instanceof PeerMessage.Forward forward && forward.request() instanceof Request.Execute it
        && it.steering().reason() == Steering.Reason.LAST);
    int client = IntStream.range(0, 7).filter(node -> !holders.contains(node)).findFirst().orElseThrow();

    var sent = schedule.send(client, "MSET " + keys.getFirst() + " 0 " + keys.getLast() + " 0");
    schedule.pass(500);

    assertThat(sent.isAnswered()).isTrue();
    assertThat(sent.reply()).isEqualTo("+OK");
    assertThat(last).hasSize(1);
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  private List<String> apart() {
    return List.of(KEYS).stream().flatMap(one -> List.of(KEYS).stream().map(other -> List.of(one, other)))
        .filter(pair -> pair.stream().flatMapToInt(key -> IntStream.of(schedule.replicas(key))).distinct().count() == 6)
        .findFirst().orElseThrow();
  }

  private static String slotOwner(List<String> keys, int slot) {
    return keys.stream().filter(key -> Schedule.key(key).slot() == slot).findFirst().orElseThrow();
  }

  private void count(SimConnection connection, String key) {
    connection.send("INCR " + key, reply -> {
      assertThat(reply.isResult()).isTrue();
      count(connection, key);
    });
  }
}
