package dev.torc.cluster.data.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BackgroundTicksTest {
  private long nowMillis;
  private int ticks;
  private boolean beginsRequests;
  private boolean isOpen;
  private final BackgroundTicks background = new BackgroundTicks(this::tick, () -> isOpen);

  private void tick() {
    ticks++;
    isOpen = beginsRequests;
  }

  /** The pulse is quick, and each request is answered before the next tick. */
  private int ticksInASecond() {
    ticks = 0;
    for (long end = nowMillis + 1_000; nowMillis < end; nowMillis += Pulse.QUICK_MILLIS) {
      background.onTick(nowMillis);
      isOpen = false;
    }
    return ticks;
  }

  @Test
  void workWhoseRequestsAreAnsweredAtOnceGetsEveryTickUntilItEnds() {
    beginsRequests = true;
    assertThat(ticksInASecond()).isEqualTo(100);
    beginsRequests = false;
    ticksInASecond();
    assertThat(ticksInASecond()).isBetween(10, 12);
  }

  @Test
  void aLoopThatIsBehindDoesNotMakeUpForMissedTicks() {
    beginsRequests = true;
    List.of(0, 100, 101, 102, 110).forEach(background::onTick);
    assertThat(ticks).isEqualTo(3);
  }

  @Test
  void workThatBecomesDueBetweenTwoTicksGetsTheNextOne() {
    background.onTick(0);
    background.onTick(Pulse.QUICK_MILLIS);
    assertThat(ticks).isEqualTo(1);
    isOpen = true;
    background.onTick(2 * Pulse.QUICK_MILLIS);
    assertThat(ticks).isEqualTo(2);
  }
}
