package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.path.port.Action;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.loop.ByteBudget;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeldTextsTest {
  @ParameterizedTest
  @ValueSource(ints = {2_000, 60_000, 600_000, 12_000_000})
  void eachTextCountsOnceUntilItsLastCallEnds(int size) {
    var budget = new ByteBudget(1 << 20);
    var texts = new HeldTexts(budget);
    var text = Bytes.of(new byte[size]);
    var ends = new ArrayList<Action>();
    for (int i = 0; i < Math.max(1, (HeldTexts.FREE_BYTES + (1 << 20)) / size); i++) {
      texts.hold("sha" + i, text, ends::add);
    }

    assertThat(texts.hold("sha0", Bytes.of(new byte[size]), Action::run).array()).isSameAs(text.array());
    assertThatThrownBy(() -> texts.hold("other", text, ends::add)).hasMessageStartingWith("BUSY");

    ends.forEach(Action::run);
    assertThat(budget.heldBytes()).isZero();
  }
}
