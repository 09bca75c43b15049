package dev.torc.cluster.data.time;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Deadlines, each with a token. A deadline cannot be cancelled: nearly all belong to operations that have ended, and
 * the owner of a token ignores those. That is cheaper than removing them. Deadlines are rounded up to 8 ms and kept as
 * plain numbers in one list for each step, so a million of them take eight bytes each.
 */
public final class DeadlineQueue {
  private static final int STEP_BITS = 3;

  private final TreeMap<Long, Bucket> buckets = new TreeMap<>();
  private final Deque<Bucket> spare = new ArrayDeque<>();
  /** The buckets of the last two steps in use. A read adds a near and a far deadline in turn. */
  private Bucket latest = new Bucket();
  private Bucket previous = new Bucket();
  private int size;

  /** @param token passed to the consumer of {@link #drain} once {@code atMillis} (steady time) has passed */
  public void add(long atMillis, long token) {
    long step = (atMillis >> STEP_BITS) + 1;
    if (latest.step != step) {
      var bucket = previous.step == step ? previous : buckets.computeIfAbsent(step, this::open);
      previous = latest;
      latest = bucket;
    }
    latest.add(token);
    size++;
  }

  /**
   * Passes on the tokens that are due, the earliest step first. Tokens of one step keep the order in which they were
   * added.
   */
  public void drain(Moment now, LongConsumer due) {
    long step = now.steadyMillis() >> STEP_BITS;
    while (!buckets.isEmpty() && buckets.firstKey() <= step) {
      var bucket = buckets.pollFirstEntry().getValue();
      if (bucket == latest) {
        latest = new Bucket();
      } else if (bucket == previous) {
        previous = new Bucket();
      }
      size -= bucket.size;
      for (int i = 0; i < bucket.size; i++) {
        due.accept(bucket.tokens[i]);
      }
      recycle(bucket);
    }
  }

  public int size() {
    return size;
  }

  private Bucket open(long step) {
    var bucket = spare.isEmpty() ? new Bucket() : spare.pop();
    bucket.step = step;
    return bucket;
  }

  private void recycle(Bucket bucket) {
    if (spare.size() < 4 && bucket.tokens.length <= 4096) {
      bucket.size = 0;
      bucket.step = -1;
      spare.push(bucket);
    }
  }

  private static final class Bucket {
    private long step = -1;
    private long[] tokens = new long[16];
    private int size;

    private void add(long token) {
      if (size == tokens.length) {
        tokens = Arrays.copyOf(tokens, size * 2);
      }
      tokens[size++] = token;
    }
  }
}
