package dev.torc.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatheringTest {
  private static final long MILLI = 1_000_000;

  private final List<Long> timers = new ArrayList<>();
  private long nanos = -50 * MILLI;
  private final Gathering gathering = new Gathering(() -> nanos, timers::add);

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

    assertThat(gathering.holdsBack(2)).isFalse();
  }

  @Test
  void aSlowGroupCausesNoLongPause() {
    answerAfter(1_000 * MILLI, 8);

    assertThat(gathering.holdsBack(1)).isTrue();
    assertThat(timers).containsExactly(Gathering.MOST_NANOS);
  }

  @Test
  void behindAGroupInFlightOnlyEnoughWorkBegins() {
    gathering.awaitGroup(true);
    assertThat(gathering.holdsBack(Gathering.ENOUGH - 1)).isTrue();
    assertThat(gathering.holdsBack(Gathering.ENOUGH)).isFalse();
    gathering.awaitGroup(false);
    assertThat(gathering.holdsBack(1)).isFalse();
  }

  private void answerAfter(long tookNanos, int expected) {
    gathering.onBegun();
    nanos += tookNanos;
    gathering.onAnswered(expected);
  }
}
