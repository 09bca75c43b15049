package dev.torc.verticles.client.meter;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * How many calls of a command took how long. Any thread may use it.
 *
 * <p>
 * A histogram gets the microseconds of a call, rounded up, minus one. So each power of two is the end of a bucket.
 */
public final class Durations {
  /** Each doubling of the time has 16 buckets, and a histogram takes 3 kB. */
  private static final int DIGITS = 1;
  /** Longer calls count as this one, which is over two minutes. */
  private static final long MAX_VALUE = (1 << 27) - 1;
  private static final int STRIPES = 16;

  /** By the id of the thread, so that event loops seldom write to the same counters. */
  private final Map<Long, Histogram> stripes = new ConcurrentHashMap<>();
  /** Null before the first reset. */
  private volatile Histogram atReset;

  void add(long nanos) {
    stripes.computeIfAbsent(Thread.currentThread().threadId() % STRIPES, id -> new AtomicHistogram(MAX_VALUE, DIGITS))
        .recordValue(Math.clamp((nanos - 1) / 1_000, 0, MAX_VALUE));
  }

  void reset() {
    atReset = sinceStart();
  }

  /** Adds the calls of each bucket since the start of the node, under the end of the bucket in microseconds. */
  void addTo(Map<Long, Long> calls) {
    for (var bucket : sinceStart().recordedValues()) {
      calls.merge(bucket.getValueIteratedTo() + 1, bucket.getCountAtValueIteratedTo(), Long::sum);
    }
  }

  /** The number of calls up to each power of two of microseconds. A time that adds no call is left out. */
  public Map<Long, Long> byDoublings() {
    var sums = new TreeMap<Long, Long>();
    for (var bucket : sinceReset().recordedValues()) {
      sums.put(Long.highestOneBit(2 * bucket.getValueIteratedTo() + 1), bucket.getTotalCountToThisValue());
    }
    return sums;
  }

  /** The time within which this share of the calls has ended, up to a sixteenth too high. 0 without calls. */
  public long percentileMicros(double percent) {
    var calls = sinceReset();
    return calls.getTotalCount() == 0 ? 0 : calls.getValueAtPercentile(percent) + 1;
  }

  private Histogram sinceStart() {
    var calls = new Histogram(MAX_VALUE, DIGITS);
    stripes.values().forEach(calls::add);
    return calls;
  }

  private Histogram sinceReset() {
    var before = atReset;
    var calls = sinceStart();
    if (before != null) {
      calls.subtract(before);
    }
    return calls;
  }
}
