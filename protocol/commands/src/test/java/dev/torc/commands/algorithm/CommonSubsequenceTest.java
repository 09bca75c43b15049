package dev.torc.commands.algorithm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.algorithm.CommonSubsequence.Match;
import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommonSubsequenceTest {
  @Test
  void theLastPieceComesFirst() {
    var common = CommonSubsequence.of(Bytes.of("ohmytext"), Bytes.of("mynewtext"));
    assertThat(common.text()).isEqualTo(Bytes.of("mytext"));
    assertThat(common.matches()).containsExactly(new Match(4, 5, 4), new Match(2, 0, 2));
  }

  @Test
  void nothingIsInCommonWithNothing() {
    assertThat(CommonSubsequence.of(Bytes.EMPTY, Bytes.of("a")))
        .isEqualTo(new CommonSubsequence(Bytes.EMPTY, List.of()));
  }

  @Test
  void theMemoryOfASearchIsKnownBefore() {
    assertThat(CommonSubsequence.memoryBytes(Bytes.of("abc"), Bytes.of("ab"))).isEqualTo(48);
  }
}
