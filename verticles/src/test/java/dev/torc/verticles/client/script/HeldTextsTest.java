package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.path.port.Action;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.NodeMemory;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldTextsTest {
  @Test
  void eachCopyButTheFirstCountsOnceUntilItsLastCallEnds() {
    var budget = new ByteBudget(1 << 20);
    var memory = new NodeMemory(budget, budget, budget, budget, null);
    var texts = new HeldTexts(memory);
    var shared = Bytes.of(new byte[600_000]);
    var holds = List.of(texts.hold(Bytes.of(new byte[2 << 20])), texts.hold(shared), texts.hold(shared));

    texts.hold(shared).run();
    assertThatThrownBy(() -> texts.hold(Bytes.of(new byte[600_000]))).hasMessageStartingWith("BUSY");

    holds.forEach(Action::run);
    assertThat(memory.elements().heldBytes()).isZero();
  }
}
