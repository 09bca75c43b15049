package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueSizesTest {
  private static final int LARGEST = 10 << 20;
  private static final Bytes UNSEEN = Bytes.of("unseen");

  private final ValueSizes sizes = new ValueSizes(LARGEST);

  @Test
  void afterSomeHundredSmallValuesAnUnknownOneCountsAsSmall() {
    assertThat(sizes.expected(UNSEEN)).isEqualTo(LARGEST);
    seeSmallValues();
    assertThat(sizes.expected(UNSEEN)).isEqualTo(ValueSizes.ABOVE_BYTES);
    assertThat(sizes.known(UNSEEN)).isZero();
  }

  @Test
  void oneLargeValueRaisesTheAssumedSizeAgain() {
    seeSmallValues();
    sizes.saw(Bytes.of("large"), 1 << 20);
    assertThat(sizes.expected(UNSEEN)).isEqualTo(1 << 20);
  }

  @Test
  void aKeyThatIsReadOftenSaysLittleAboutTheOthers() {
    IntStream.range(0, 500).forEach(read -> sizes.saw(Bytes.of("hot"), 100));
    assertThat(sizes.expected(UNSEEN)).isGreaterThan(LARGEST * 9L / 10);
  }

  private void seeSmallValues() {
    IntStream.range(0, 500).forEach(key -> sizes.saw(Bytes.of("key" + key), 100));
  }
}
