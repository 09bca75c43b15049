package dev.torc.cluster.membership.gossip;

import java.util.PriorityQueue;

/** Simulated time. Events run in the order of their time, and then in the order in which they were added. */
final class Agenda {
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long now;
  private long nextNumber;

  private record Event(long at, long number, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
    }
  }

  long nowMillis() {
    return now;
  }

  void after(long millis, Runnable action) {
    events.add(new Event(now + millis, nextNumber++, action));
  }

  void run(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.peek().at() <= end) {
      Event event = events.remove();
      now = event.at();
      event.action().run();
    }
    now = end;
  }
}
