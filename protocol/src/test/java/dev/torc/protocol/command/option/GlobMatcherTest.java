package dev.torc.protocol.command.option;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GlobMatcherTest {
  private final GlobMatcher matcher = new GlobMatcher();

  private List<Bytes> filter(String pattern, List<Bytes> names) {
    return matcher.filter(Optional.of(Glob.of(pattern)), names, name -> name);
  }

  @Test
  void aLongPatternAndALongNameUseUpTheSteps() {
    assertThat(filter("*" + "a".repeat(100_000) + "b", List.of(Bytes.of("a".repeat(200_000))))).isEmpty();
    assertThat(matcher.orError(RespValue.OK)).isEqualTo(GlobMatcher.error());
  }

  @Test
  void aLongClassCostsItsLengthEachTime() {
    filter("*[" + "b".repeat(100_000) + "]", Collections.nCopies(100, Bytes.of("a")));
    assertThat(matcher.isExhausted()).isTrue();
  }

  @Test
  void manyShortPatternsUseUpTheSteps() {
    IntStream.range(0, 100_000).forEach(i -> matcher.matches(Glob.of("x"), Bytes.of("y")));
    assertThat(matcher.isExhausted()).isTrue();
    assertThat(matcher.examining(Bytes.of("y".repeat(1_000))).matches(Glob.of("*"), Bytes.of("y"))).isFalse();
  }

  @Test
  void aSearchInTenMegabytesOfNamesIsWithinTheLimit() {
    var names = IntStream.range(0, 10_000).mapToObj(i -> Bytes.of("session:".repeat(120) + i + ":end")).toList();
    assertThat(filter("*session:[0-9]7:*", names)).hasSize(9);
    assertThat(matcher.orError(RespValue.OK)).isEqualTo(RespValue.OK);
  }
}
