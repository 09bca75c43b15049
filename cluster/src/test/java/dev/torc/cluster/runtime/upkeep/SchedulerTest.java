package dev.torc.cluster.runtime.upkeep;

import static dev.torc.cluster.runtime.upkeep.WorkKind.COPY;
import static dev.torc.cluster.runtime.upkeep.WorkKind.EXPIRY;
import static dev.torc.cluster.runtime.upkeep.WorkKind.REAPING;
import static dev.torc.cluster.runtime.upkeep.WorkKind.REPAIR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard whose time the test drives. A copy comes in pages of 3 ms, and all other work in units. */
class SchedulerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long ENDLESS = Long.MAX_VALUE;

  private final Scheduler scheduler = new Scheduler();
  private final Map<WorkKind, Long> left = new EnumMap<>(WorkKind.class);
  private final Map<WorkKind, Long> spent = new EnumMap<>(WorkKind.class);
  /** The zero of a steady clock has no meaning. */
  private long now = -SECOND / 2;
  private long unitNanos = 10_000;
  private long longestWait;

  @Test
  void anIdleShardGivesAllItsTime() {
    left.put(EXPIRY, ENDLESS);
    scheduler.onRequests(0);
    workUntil(now + Scheduler.IDLE_NANOS);
    serve(SECOND, 0);
    assertThat(share(EXPIRY)).isCloseTo(1, within(0.01));
  }

  @Test
  void betweenRequestsItRestsAfterEachSlice() {
    left.put(EXPIRY, ENDLESS);
    serve(3 * MILLI, 20_000);
    assertThat(share(EXPIRY)).isCloseTo(0.5, within(0.02));
  }

  @Test
  void betweenRequestsACopyGetsThreeQuartersOrMore() {
    left.put(COPY, ENDLESS);
    serve(20 * MILLI, 20_000);
    assertThat(share(COPY)).isBetween(0.75, 0.85);
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 8_000, 30_000})
  void aRequestWaitsForOneSliceWhateverAUnitCosts(long nanos) {
    left.put(EXPIRY, ENDLESS);
    serve(3 * MILLI, 20_000);
    unitNanos = nanos;
    serve(3 * MILLI, 20_000);
    serve(3 * MILLI + 7_000, 20_000);
    assertThat(longestWait).isBetween(Scheduler.SLICE_NANOS / 2, Scheduler.SLICE_NANOS * 11 / 10);
  }

  @Test
  void aRequestWaitsForOnePageHoweverManyAreQueued() {
    left.put(COPY, ENDLESS);
    serve(5 * MILLI, 20_000);
    assertThat(longestWait).isLessThanOrEqualTo(3 * MILLI);
  }

  @ParameterizedTest
  @ValueSource(longs = {20_000, MILLI, 30 * MILLI})
  void requestsWithoutEndLeaveTheLeastShareAndNoMore(long requestNanos) {
    left.put(COPY, ENDLESS);
    serve(0, requestNanos);
    assertThat(share(COPY)).isCloseTo(1.0 / Scheduler.PARTS_UNDER_LOAD, within(0.02));
  }

  @Test
  void kindsGetEqualTimeAndOneThatWasNotDueHasSavedNone() {
    left.put(COPY, ENDLESS);
    serve(0, MILLI);
    left.put(REAPING, ENDLESS);
    serve(0, MILLI);
    assertThat(share(REAPING)).isCloseTo(share(COPY), within(0.01));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50, 4_000})
  void workThatWritesCauseKeepsUpWithThemBesideACopy(int recordsOfBatch) {
    left.putAll(Map.of(COPY, ENDLESS, EXPIRY, 10_000L, REAPING, 10_000L, REPAIR, 10_000L));
    for (int written = 0; written < 40_000; written += recordsOfBatch) {
      now += 1_000L * recordsOfBatch;
      scheduler.onRequests(recordsOfBatch);
      Map.of(EXPIRY, 1L, REAPING, 2L, REPAIR, 2L)
          .forEach((kind, units) -> left.merge(kind, units * recordsOfBatch, Long::sum));
      workUntil(now);
    }
    assertThat(left.get(EXPIRY) + left.get(REAPING) + left.get(REPAIR)).isLessThan(500);
    assertThat(share(COPY)).isPositive();
  }

  @Test
  void aWriteOfManyElementsDelaysRequestsNoLongerThanAFullBatch() {
    left.put(EXPIRY, ENDLESS);
    scheduler.onRequests(1_000_000);
    workUntil(now);
    assertThat(ENDLESS - left.get(EXPIRY)).isEqualTo(2L * Scheduler.MAX_EARNING_RECORDS);
  }

  @Test
  void timeAndWritesWithoutWorkEarnNothing() {
    scheduler.onRequests(100_000);
    serve(0, MILLI);
    left.put(EXPIRY, ENDLESS);
    assertThat(scheduler.next(left::containsKey, true, now + SECOND)).isEmpty();
  }

  /** For one second, each request arrives so long after the answer to the one before. */
  private void serve(long gapNanos, long requestNanos) {
    spent.clear();
    longestWait = 0;
    for (long end = now + SECOND; now < end;) {
      long arrival = Math.min(end, now + gapNanos);
      workUntil(arrival);
      if (arrival < end) {
        longestWait = Math.max(longestWait, now - arrival);
        now += requestNanos;
        scheduler.onRequests(0);
      }
    }
  }

  private void workUntil(long arrival) {
    while (true) {
      var slice = scheduler.next(kind -> left.getOrDefault(kind, 0L) > 0, now >= arrival, now);
      if (slice.isPresent()) {
        perform(slice.get());
      } else if (now < arrival) {
        now += Math.min(scheduler.restNanos(), arrival - now);
      } else {
        return;
      }
    }
  }

  private void perform(Scheduler.Slice slice) {
    long units = slice.kind() == COPY ? 0 : Math.min(slice.units(), left.get(slice.kind()));
    long took = slice.kind() == COPY ? 3 * MILLI : units * unitNanos;
    left.merge(slice.kind(), -units, Long::sum);
    spent.merge(slice.kind(), took, Long::sum);
    now += took;
    scheduler.onPerformed(slice, (int) units, now);
  }

  private double share(WorkKind kind) {
    return (double) spent.getOrDefault(kind, 0L) / SECOND;
  }
}
