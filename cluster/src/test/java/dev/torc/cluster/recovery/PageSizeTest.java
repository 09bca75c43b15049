package dev.torc.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageSizeTest {
  private static final CatchUpConfig CONFIG = CatchUpConfig.of(0, 0, 1, 1);
  private static final double RATE = 1e9;

  private final PageSize size = new PageSize(CONFIG, () -> 1);

  private void receivePages() {
    var kept = new SlotAnswer.Kept(Key.of(Bytes.of("k")), Bytes.of(new byte[30_000]));
    for (int i = 0; i < 50; i++) {
      size.onPage(new SlotAnswer.Records(List.of(kept), null));
    }
  }

  @Test
  void pagesShrinkAfterLostAnswersAndGrowAgain() {
    receivePages();
    size.onLost(size.bytes(RATE));
    assertThat(size.bytes(RATE)).isEqualTo(CONFIG.largestPageBytes() / 4);
    size.onLost(size.bytes(RATE));
    size.onLost(size.bytes(RATE));
    assertThat(size.bytes(RATE)).isEqualTo(CONFIG.pageBytes());
    receivePages();
    assertThat(size.bytes(RATE)).isEqualTo(CONFIG.largestPageBytes());
  }
}
