package dev.torc.cluster.sim.kernel;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Time, random numbers and the order of events. A run depends on nothing else besides the code. There is one thread and
 * one seed. Two events at the same time happen in the order in which they were planned.
 */
public final class SimKernel {

  private record Event(long at, long order, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Map<String, Integer> streams = new HashMap<>();
  private final List<String> trace = new ArrayList<>();
  private final long seed;
  private final boolean tracing;
  private long now;
  private long planned;
  private long happened;

  public SimKernel(long seed, boolean tracing) {
    this.seed = seed;
    this.tracing = tracing;
  }

  public long seed() {
    return seed;
  }

  /** Milliseconds since the start. */
  public long now() {
    return now;
  }

  /** The numbers depend only on the seed and on these arguments. */
  public RandomStream stream(String purpose, long number) {
    return new RandomStream(seed, purpose, number);
  }

  /** The stream of one more part with this purpose. */
  public RandomStream nextStream(String purpose) {
    return stream(purpose, streams.merge(purpose, 1, Integer::sum));
  }

  public void after(long millis, Runnable what) {
    events.add(new Event(now + millis, planned++, what));
  }

  public void every(long millis, Runnable what) {
    after(millis, () -> {
      what.run();
      every(millis, what);
    });
  }

  public void runUntil(long time) {
    while (!events.isEmpty() && events.peek().at <= time) {
      var event = events.poll();
      now = event.at;
      happened++;
      event.what.run();
    }
    now = time;
  }

  /** Runs until the condition holds, but no longer than the limit. It is tested after each interval. */
  public void await(long maxMillis, long intervalMillis, BooleanSupplier isDone) {
    for (long end = now + maxMillis; now < end && !isDone.getAsBoolean();) {
      runUntil(Math.min(end, now + intervalMillis));
    }
  }

  public void trace(Supplier<String> line) {
    if (tracing) {
      trace.add(String.format("%6d ", now) + line.get());
    }
  }

  public List<String> trace() {
    return trace;
  }

  public long happened() {
    return happened;
  }
}
