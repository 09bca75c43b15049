package dev.torc.cluster.pubsub.notification;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.pubsub.notification.KeyEvent.Kind;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyEventTest {
  private static final Key A = Key.of(Bytes.of("{k}a"));
  private static final Content VALUE = Content.of(Bytes.of("1"));
  private static final long NOW = 1_000;

  @Test
  void aWriteIsSetAndADeletionOnlyCountsIfThereWasAValue() {
    assertThat(written(VALUE, false)).containsExactly(Kind.SET);
    assertThat(written(Content.of(Bytes.of("1"), NOW + 1), true)).containsExactly(Kind.SET, Kind.EXPIRE);
    assertThat(written(Content.TOMBSTONE, true)).containsExactly(Kind.DEL);
    assertThat(written(Content.TOMBSTONE, false)).isEmpty();
  }

  @Test
  void aSwapIsAnEventOnlyIfItWasDone() {
    var swap = new Request.Swap(A, Context.NOTHING, VALUE, false, ChosenLevels.MAJORITY);

    assertThat(KeyEvent.of(swap, new Outcome.Swapped(true, Optional.empty(), Context.NOTHING)))
        .containsExactly(new KeyEvent(Kind.SET, A));
    assertThat(KeyEvent.of(swap, new Outcome.Swapped(false, Optional.empty(), Context.NOTHING))).isEmpty();
  }

  @Test
  void aRefusedWriteIsNoEvent() {
    var write = Asked.write(A, VALUE, Level.QUORUM);
    assertThat(KeyEvent.of(write, new Outcome.Uncertain("no answer"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"$, set, 0", "g, del, 6", "x, expired, 12", "l, lpush, 20", "z, zpopmax, 31", "l, ltrim, 255"})
  void theKindsOfFormatTwoKeepTheirNumbersAndOthersAreSentByName(char letter, String word, int number) {
    var event = new KeyEvent(new Kind(letter, word), Key.of(7, A.bytes()));

    assertThat(event.encoded().at(0)).isEqualTo((byte) number);
    assertThat(KeyEvent.decode(event.encoded())).isEqualTo(event);
  }

  private static List<Kind> written(Content content, boolean existed) {
    var outcome = new Outcome.Written(new Dot(1, 1), existed, Context.NOTHING, 2);
    return KeyEvent.of(Asked.write(A, content, Level.QUORUM), outcome).stream().map(KeyEvent::kind).toList();
  }
}
