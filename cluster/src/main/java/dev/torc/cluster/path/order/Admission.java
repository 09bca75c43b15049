package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Loop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Limits the ordered requests that the connections of an event loop have in flight. The others wait in their order, and
 * their timeouts have not begun. So overload makes clients wait, and causes no error.
 *
 * <p>
 * The limit is what was answered in about the last half second. By Little's law, a request then takes about that time.
 * While requests are faster, the limit doubles with each round trip.
 */
final class Admission {

  static final int LEAST = 64;
  private static final double TARGET_NANOS = 500e6;

  /** A request that takes longer waits for its own keys, and does not count any more. */
  private static final long COUNTED_NANOS = 2_000_000_000L;

  /** All requests in flight may wait for one key. So one more passes in each such interval. */
  static final long PROBE_NANOS = 50_000_000;

  private final Loop loop;

  /** A connection is known by the action that lets it try again. The value is the time of its admission. */
  private final SequencedMap<Action, Long> admitted = new LinkedHashMap<>();
  private final SequencedSet<Action> waiting = new LinkedHashSet<>();
  private double answered;
  private long fadedNanos;
  private boolean isProbeDue;

  Admission(Loop loop) {
    this.loop = loop;
    this.fadedNanos = loop.nanos();
  }

  /** Whether the connection may send a request. Otherwise its action runs when it may. */
  boolean admits(Action connection) {
    if (admitted.containsKey(connection) || (waiting.isEmpty() && hasRoom())) {
      admitted.putIfAbsent(connection, loop.nanos());
      return true;
    }
    waiting.add(connection);
    probeLater();
    return false;
  }

  /** The connection has no request in flight any more. */
  void release(Action connection, boolean isAnswered) {
    waiting.remove(connection);
    if (admitted.remove(connection) != null) {
      answered += isAnswered ? 1 : 0;
      admitWaiting();
    }
  }

  private void admitWaiting() {
    while (!waiting.isEmpty() && hasRoom()) {
      admitFirst();
    }
  }

  private void admitFirst() {
    var first = waiting.removeFirst();
    admitted.put(first, loop.nanos());
    first.run();
  }

  private boolean hasRoom() {
    long now = loop.nanos();
    answered *= Math.max(0, 1 - (now - fadedNanos) / TARGET_NANOS);
    fadedNanos = now;
    while (admitted.size() >= LEAST && now - admitted.firstEntry().getValue() > COUNTED_NANOS) {
      admitted.pollFirstEntry();
    }
    return admitted.size() < LEAST + answered;
  }

  private void probeLater() {
    if (!isProbeDue && !waiting.isEmpty()) {
      isProbeDue = true;
      loop.after(PROBE_NANOS, () -> {
        isProbeDue = false;
        if (!waiting.isEmpty()) {
          admitFirst();
        }
        admitWaiting();
        probeLater();
      });
    }
  }
}
