package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica coordinates an increment that merges. It has missed a value of the key that is no number. */
class CountBesideMissedValueTest {
  private static final String KEY = "counted:k";

  private final Schedule schedule = new Schedule().begin(3, false, KEY).withQuickDisks();
  private final int informed = schedule.replicas(KEY)[0];
  private final int behind = schedule.replicas(KEY)[2];

  @ParameterizedTest
  @ValueSource(strings = {"DEL %s", "INCR %s", "SET %s 5"})
  void aTextRefusesItAndStays(String known) {
    call(informed, Level.ALL, known);
    miss("SET %s text");

    assertThat(call(behind, Level.QUORUM, "INCR %s")).containsExactly("-ERR value is not an integer or out of range");
    assertThat(call(behind, Level.ALL, "GET %s")).containsExactly("$4 text");
  }

  @Test
  void theRefusedCountIsNoPartOfALaterNumber() {
    miss("SET %s text");
    call(behind, Level.QUORUM, "INCR %s");

    call(informed, Level.QUORUM, "SET %s 5");

    assertThat(call(behind, Level.ALL, "GET %s")).containsExactly("$1 5");
  }

  @Test
  void aCollectionRefusesItAndStays() {
    miss("HSET %s f v");

    assertThat(call(behind, Level.QUORUM, "INCR %s").getFirst()).startsWith("-WRONGTYPE");
    assertThat(call(informed, Level.ALL, "HGET %s f")).containsExactly("$1 v");
  }

  private void miss(String line) {
    schedule.pass(100);
    var id = schedule.cluster.node(behind).id();
    var messages = schedule.hold((node, effect) -> effect instanceof Effect.Send send && send.to().equals(id));
    call(informed, Level.QUORUM, line);
    schedule.pass(20);
    messages.drop();
  }

  private List<String> call(int node, Level level, String line) {
    return schedule.call(schedule.connect(node).at(level), line.formatted(KEY));
  }
}
