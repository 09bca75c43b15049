package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One replica is dead, and the other two hold different elements of a large set. */
@Tag("system")
class StaleCopyTest {

  private static final int ELEMENTS = 9_000;

  private final Schedule schedule = new Schedule().begin(3, false, "a").withQuickDisks();

  @AfterEach
  void noInvariantIsBroken() {
    assertThat(schedule.cluster.violations().found()).isEmpty();
  }

  @Test
  void theRepairSendsChecksumsAndTheDifference() {
    call(0, "SADD", 0, ELEMENTS);
    schedule.pass(100);
    schedule.hold(StoreStep.class, 0, 2);
    call(0, "SREM", 0, 5);
    call(0, "SADD", ELEMENTS, ELEMENTS + 7);
    schedule.pass(100);
    schedule.cluster.node(0).stop(false);
    var answers = schedule.watch((node, effect) -> effect instanceof Effect.Answer);

    assertThat(call(2, "SADD", 0, ELEMENTS / 1_000)).isEqualTo(":5");
    assertThat(schedule.call(schedule.connect(1), "SCARD a")).containsExactly(":" + (ELEMENTS + 7));
    var messages = answers.stream().map(it -> ((Effect.Answer) it).message()).toList();
    assertThat(messages.stream().mapToLong(it -> PeerCodec.encode(it).length).sum()).isLessThan(60_000);
    assertThat(messages.stream().anyMatch(it -> it instanceof PeerMessage.Performed done
        && done.answer() instanceof StoreAnswer.ElementSums)).isTrue();
  }

  private String call(int node, String command, int from, int to) {
    var line = IntStream.range(from, to).mapToObj(Integer::toString)
        .collect(Collectors.joining(" ", command + " a ", ""));
    return schedule.call(schedule.connect(node), line).getFirst();
  }
}
