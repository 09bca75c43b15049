package dev.torc.cluster.data.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PulseTest {
  private long period;
  private Pulse.Task task;
  private int timers;
  private int ticks;
  private boolean busy;
  private final Pulse pulse = new Pulse(this::every, () -> ticks++, () -> busy);

  private Pulse.Task every(long millis, Pulse.Task done) {
    period = millis;
    task = done;
    timers++;
    return () -> timers--;
  }

  @BeforeEach
  void begin() {
    pulse.quicken();
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      task.run();
    }
  }

  @Test
  void itSlowsDownWhenNothingHasBeenUnderWayForAWhile() {
    tick(Pulse.CALM_TICKS - 1);
    assertThat(period).isEqualTo(Pulse.QUICK_MILLIS);
    busy = true;
    tick(1);
    busy = false;
    tick(Pulse.CALM_TICKS - 1);
    assertThat(period).isEqualTo(Pulse.QUICK_MILLIS);
    tick(1);
    assertThat(period).isEqualTo(Pulse.SLOW_MILLIS);
    tick(2 * Pulse.CALM_TICKS);
    assertThat(period).isEqualTo(Pulse.SLOW_MILLIS);
    assertThat(ticks).isEqualTo(4 * Pulse.CALM_TICKS);
    assertThat(timers).isEqualTo(1);
  }

  @Test
  void itIsQuickAgainAtOnceWhenSomethingBegins() {
    tick(Pulse.CALM_TICKS);
    pulse.quicken();
    assertThat(period).isEqualTo(Pulse.QUICK_MILLIS);
    assertThat(timers).isEqualTo(1);
    pulse.quicken();
    assertThat(timers).isEqualTo(1);
  }

  /** Background work begins by itself, at a tick. */
  @Test
  void itIsQuickAgainWhenATickHasBegunSomething() {
    tick(Pulse.CALM_TICKS);
    busy = true;
    tick(1);
    assertThat(period).isEqualTo(Pulse.QUICK_MILLIS);
    assertThat(timers).isEqualTo(1);
  }
}
