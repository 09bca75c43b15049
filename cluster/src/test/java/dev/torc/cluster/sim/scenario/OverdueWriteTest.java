package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.record.CausalityCodec;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain write with UNTIL is delayed on its way, while its client continues at another node. */
class OverdueWriteTest {
  private final Schedule schedule = new Schedule();

  /** What a read returns after a step of the older write has waited for the newer one. */
  private String afterDelay(boolean isAtReplica, boolean hasUntil) {
    schedule.begin(5, false, "a").withQuickDisks();
    var replicas = IntStream.of(schedule.replicas("a")).boxed().toList();
    int node = isAtReplica
        ? replicas.getFirst()
        : IntStream.range(0, 5).filter(it -> !replicas.contains(it)).findFirst().orElseThrow();
    var delay = schedule.hold((from, effect) -> from.index() == node
        && (effect instanceof Effect.Send || SimNode.stepOf(effect).orElse(null) instanceof StoreStep.Put));
    long now = schedule.cluster.node(node).moment().wallMillis();
    var until = "KV.ONCE 7 " + (now + 20_000) + " 1 UNTIL " + (now + 1_000) + " ";
    var replies = schedule.pipe(schedule.connect(node), (hasUntil ? until : "") + "SET a old");
    delay.awaitOne();
    schedule.pass(1_500);
    schedule.call(schedule.connect(replicas.getLast()), "SET a new");

    delay.release();
    schedule.passUntil(() -> !replies.isEmpty());
    return schedule.get(replicas.getLast(), "a").reply();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itUndoesNoLaterWrite(boolean isAtReplica) {
    assertThat(afterDelay(isAtReplica, true)).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withoutUntilItDoes(boolean isAtReplica) {
    assertThat(afterDelay(isAtReplica, false)).isEqualTo("old");
  }

  /** Plain writes of one key share a request. Beside the increments, that is an ordered one. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itFailsNoWriteOfAnotherClient(boolean isAtReplica) {
    // The clients do not wait for their replies.
    schedule.maxOpen = 1_000;
    schedule.begin(5, false, "a").withQuickDisks();
    var replicas = IntStream.of(schedule.replicas("a")).boxed().toList();
    int node = IntStream.range(0, 5).filter(it -> replicas.contains(it) == isAtReplica && it != replicas.getFirst())
        .findFirst().orElseThrow();
    var plain = new ArrayList<List<String>>();
    for (int round = 0; round < 200; round++) {
      long now = schedule.cluster.node(node).moment().wallMillis();
      schedule.pipe(schedule.connect(replicas.getFirst()), "INCR a");
      plain.add(schedule.pipe(schedule.connect(node), "SET a 1"));
      schedule.pipe(schedule.connect(node),
          "KV.ONCE " + round + " " + (now + 20_000) + " 1 UNTIL " + (now + round % 3 - 1) + " SET a 2");
      schedule.pass(2);
    }
    schedule.passUntil(() -> plain.stream().noneMatch(List::isEmpty));

    assertThat(plain.stream().flatMap(List::stream).distinct()).containsExactly("+OK");
  }

  @Test
  void aPeerGetsTheTime() {
    var timed = Causality.BLIND.until(4711);

    assertThat(sent(timed, Format.CURRENT)).isEqualTo(timed);
  }

  private static Causality sent(Causality causality, int format) {
    var out = new ByteWriter(16).inFormat(format);
    CausalityCodec.write(causality, out);
    return CausalityCodec.read(new ByteReader(out.toArray()).inFormat(format));
  }
}
