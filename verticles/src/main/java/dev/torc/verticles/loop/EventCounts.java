package dev.torc.verticles.loop;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.time.SystemClock;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the events that coordinators announce, over all event loops. Events that an operator should examine are also
 * logged, the first time and then at intervals.
 */
public final class EventCounts {
  private static final Logger LOG = LoggerFactory.getLogger(EventCounts.class);
  private static final long LOGGED_EVERY = 10_000;

  private final Map<Effect.Event, LongAdder> counts = new EnumMap<>(Effect.Event.class);

  private volatile OptionalLong mergedNanos = OptionalLong.empty();

  public EventCounts() {
    for (var event : Effect.Event.values()) {
      counts.put(event, new LongAdder());
    }
  }

  /** From any thread. */
  public void count(Effect.Event event) {
    var count = counts.get(event);
    if (event == Effect.Event.MANY_SIBLINGS && count.sum() % LOGGED_EVERY == 0) {
      LOG.warn(
          "a key has siblings.warn concurrent values or more: its writers should read it and write with its context");
    }
    if (event == Effect.Event.MERGED_WITHOUT_MAJORITY) {
      if (!hasMergedLately()) {
        LOG.warn(
            "commands at level sloppy merge and are not atomic, because most replicas of their keys cannot be reached");
      }
      mergedNanos = OptionalLong.of(SystemClock.nanos());
    }
    if (event == Effect.Event.SCRIPT_OVERDUE) {
      LOG.warn("a long script was not committed in time: raise request.script-timeout, or its deadline in KV.ONCE");
    }
    count.increment();
  }

  /** Whether a command has merged for lack of a majority within the last minute. */
  public boolean hasMergedLately() {
    return mergedNanos.stream().anyMatch(nanos -> SystemClock.nanos() - nanos < TimeUnit.MINUTES.toNanos(1));
  }

  public long of(Effect.Event event) {
    return counts.get(event).sum();
  }

  /** The name of an event in metrics and INFO. */
  public static String name(Effect.Event event) {
    return event.name().toLowerCase(Locale.ROOT);
  }
}
