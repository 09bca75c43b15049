package dev.torc.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.BigEndian;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class HolesTest {
  private static final int END = 400;

  private final Holes holes = new Holes();

  private static Holes.Span span(int from, int to) {
    return new Holes.Span(BigEndian.of(from), BigEndian.of(to));
  }

  @Test
  void aReadFindsEachLiveElementOnceAndInOrder() {
    var random = new SplittableRandom(1);
    var live = new TreeSet<Integer>();
    for (int i = 0; i < 5_000; i++) {
      int at = random.nextInt(END);
      var next = live.ceiling(at);
      switch (random.nextInt(3)) {
        case 0 -> {
          live.add(at);
          holes.onAdded(BigEndian.of(at));
        }
        case 1 -> live.remove(next == null ? at : next);
        default -> holes.onPassed(span(at, next == null ? END : next), random.nextInt(1_000));
      }
      int from = random.nextInt(END);
      int to = random.nextInt(from, END + 1);
      assertThat(holes.outside(span(from, to)).stream()
          .flatMap(it -> live.subSet(BigEndian.readInt(it.from(), 0), BigEndian.readInt(it.to(), 0)).stream()).toList())
          .containsExactlyElementsOf(live.subSet(from, to));
      assertThat(holes.memoryBytes()).isLessThan(3_000);
    }
  }

  @Test
  void neighboursJoinAndANewElementKeepsWhatLiesBeforeIt() {
    holes.onPassed(span(10, 20), 100);
    holes.onPassed(span(20, END), 100);
    holes.onAdded(BigEndian.of(90));
    assertThat(holes.outside(span(0, END))).containsExactly(span(0, 10), span(90, END));
  }
}
