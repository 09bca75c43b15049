package dev.torc.verticles.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimeShareTest {
  private static final long SLICE_MILLIS = TimeShare.SLICE_NANOS / 1_000_000;

  private final List<String> events = new ArrayList<>();
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private long nanos;
  private final TimeShare time = new TimeShare(() -> nanos, timers::add, () -> events.add("reads on"));

  private void submit(String name, long millis) {
    time.submit(() -> {
      events.add(name);
      nanos += millis * 1_000_000;
    });
  }

  @Test
  void stepsBehindASliceWaitForOtherClientsAndKeepTheirOrder() {
    List.of("a", "b", "c", "d", "e").forEach(name -> submit(name, SLICE_MILLIS / 2));
    assertThat(events).containsExactly("a", "b");
    timers.poll().run();
    submit("f", 0);
    assertThat(events).containsExactly("a", "b", "c", "d");
    timers.poll().run();
    assertThat(events).containsExactly("a", "b", "c", "d", "e", "f", "reads on");
    assertThat(time.isUsedUp()).isFalse();
  }

  @Test
  void stepsInsideOneStepCountToo() {
    time.submit(() -> List.of("a", "b").forEach(name -> submit(name, SLICE_MILLIS)));
    assertThat(events).containsExactly("a");
    assertThat(timers).hasSize(1);
  }

  @Test
  void aConnectionThatRestsNeverPauses() {
    for (int i = 0; i < 10; i++) {
      submit("step", SLICE_MILLIS / 2);
      nanos += 2 * SLICE_MILLIS * 1_000_000;
    }
    assertThat(timers).isEmpty();
  }
}
