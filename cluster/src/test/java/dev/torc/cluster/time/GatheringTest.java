package dev.torc.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatheringTest {
  private static final long MILLI = 1_000_000;

  private final List<Long> timers = new ArrayList<>();
  private long nanos = -50 * MILLI;
  private boolean lacksCores;
  private final Gathering gathering = new Gathering(() -> nanos, timers::add, () -> lacksCores);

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

  @Test
  void anArrivalDoesNotProlongAUsualPause() {
    answerAfter(2 * MILLI, 8);
    nanos += MILLI - 1;
    assertThat(gathering.holdsBack(1)).isTrue();

    nanos++;

    assertThat(gathering.holdsBack(2)).isFalse();
  }

  @Test
  void whileCoresAreShortThePauseEndsWhenNothingArrives() {
    lacksCores = true;
    answerAfter(MILLI, 8);
    nanos += MILLI;
    assertThat(gathering.holdsBack(1)).isTrue();

    nanos += Gathering.PATIENCE * MILLI - 1;
    assertThat(gathering.holdsBack(1)).isTrue();
    nanos++;
    assertThat(gathering.holdsBack(1)).isFalse();
    assertThat(gathering.holdsBack(2)).isFalse();
  }

  @Test
  void steadyArrivalsProlongItOnlyUpToALimit() {
    lacksCores = true;
    answerAfter(1_000 * MILLI, Gathering.ENOUGH);
    long begun = nanos;

    for (int waiting = 1; gathering.holdsBack(waiting); waiting++) {
      nanos += MILLI;
    }

    assertThat(nanos - begun).isEqualTo(2 * Gathering.MOST_PATIENCE_NANOS);
  }

  @Test
  void aShortPauseAfterALongOneHasItsOwnTimer() {
    answerAfter(8 * MILLI, 2);
    assertThat(gathering.holdsBack(1)).isTrue();
    answerAfter(MILLI, 2);
    assertThat(gathering.holdsBack(1)).isTrue();

    assertThat(timers).containsExactly(4 * MILLI, MILLI / 2);
  }

  private void answerAfter(long tookNanos, int expected) {
    gathering.onBegun();
    nanos += tookNanos;
    gathering.onAnswered(expected);
  }
}
