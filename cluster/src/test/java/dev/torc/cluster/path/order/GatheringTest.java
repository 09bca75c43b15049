package dev.torc.cluster.path.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.path.port.Action;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatheringTest {
  private static final long MILLI = 1_000_000;

  private final List<Long> timers = new ArrayList<>();
  private final List<Action> tasks = new ArrayList<>();
  private long nanos = -50 * MILLI;
  private int ends;
  private final Gathering gathering = new Gathering(() -> nanos, (after, task) -> {
    timers.add(after);
    tasks.add(task);
  }, () -> ends++);

  @Test
  void theFirstGroupDoesNotWait() {
    assertThat(gathering.holdsBack(1)).isFalse();
  }

  @Test
  void thePauseEndsWhenAllClientsAreBack() {
    answerAfter(2 * MILLI, 8);

    assertThat(gathering.holdsBack(7)).isTrue();
    assertThat(gathering.holdsBack(8)).isFalse();
  }

  @Test
  void withoutThemItEndsAfterHalfOfTheTimeOfTheLastGroup() {
    answerAfter(2 * MILLI, 8);
    assertThat(gathering.holdsBack(1) && gathering.holdsBack(2)).isTrue();
    assertThat(timers).containsExactly(MILLI);

    nanos += MILLI;
    tasks.getFirst().run();

    assertThat(ends).isEqualTo(1);
    assertThat(gathering.holdsBack(2)).isFalse();
  }

  @Test
  void aSlowGroupCausesNoLongPause() {
    answerAfter(1_000 * MILLI, 8);

    assertThat(gathering.holdsBack(1)).isTrue();
    assertThat(timers).containsExactly(Gathering.MOST_NANOS);
  }

  private void answerAfter(long tookNanos, int expected) {
    gathering.onBegun();
    nanos += tookNanos;
    gathering.onAnswered(expected);
  }
}
