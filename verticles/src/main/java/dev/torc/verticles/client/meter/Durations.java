package dev.torc.verticles.client.meter;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** How many calls of a command took how long. Each doubling of the time has four buckets. Any thread may use it. */
public final class Durations {
  private static final int STEP_BITS = 2;
  private static final int STEPS = 1 << STEP_BITS;
  /** The last one ends at 2^27 microseconds, and also takes all longer calls. */
  private static final int BUCKETS = 26 * STEPS;

  private final LongAdder[] counts = Stream.generate(LongAdder::new).limit(BUCKETS).toArray(LongAdder[]::new);
  private volatile long[] atReset = new long[BUCKETS];

  void add(long nanos) {
    long below = Math.max(0, nanos - 1) / 1_000;
    int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(below) - STEP_BITS - 1);
    counts[(int) Math.min(BUCKETS - 1, (long) shift * STEPS + (below >> shift))].increment();
  }

  private static long endMicros(int bucket) {
    int shift = Math.max(0, bucket / STEPS - 1);
    return (bucket - (long) shift * STEPS + 1) << shift;
  }

  void reset() {
    atReset = Arrays.stream(counts).mapToLong(LongAdder::sum).toArray();
  }

  /** Adds the calls of each bucket since the start of the node, under the end of the bucket in microseconds. */
  void addTo(Map<Long, Long> calls) {
    for (int i = 0; i < BUCKETS; i++) {
      long count = counts[i].sum();
      if (count > 0) {
        calls.merge(endMicros(i), count, Long::sum);
      }
    }
  }

  /** For each time in microseconds at which calls have ended, the number of calls up to it. */
  private TreeMap<Long, Long> cumulative() {
    var before = atReset;
    var sums = new TreeMap<Long, Long>();
    long sum = 0;
    for (int i = 0; i < BUCKETS; i++) {
      long count = counts[i].sum() - before[i];
      if (count > 0) {
        sum += count;
        sums.put(endMicros(i), sum);
      }
    }
    return sums;
  }

  /** The number of calls up to each power of two of microseconds. A time that adds no call is left out. */
  public Map<Long, Long> byDoublings() {
    var sums = new TreeMap<Long, Long>();
    cumulative().forEach((micros, sum) -> sums.put(Long.highestOneBit(2 * micros - 1), sum));
    return sums;
  }

  /** The time within which this share of the calls has ended, up to a quarter too high. 0 without calls. */
  public long percentileMicros(double percent) {
    var sums = cumulative();
    return sums.entrySet().stream().filter(entry -> 100.0 * entry.getValue() >= percent * sums.lastEntry().getValue())
        .mapToLong(Map.Entry::getKey).findFirst().orElse(0);
  }
}
