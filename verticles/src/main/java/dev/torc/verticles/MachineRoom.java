package dev.torc.verticles;

import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.NodeLoad;
import java.util.ArrayDeque;

/**
 * Watches how a node's disk fills up and how busy its storage is. The disk's trend needs a day of this process.
 */
final class MachineRoom {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long DAY_MILLIS = 24 * HOUR_MILLIS;
  private static final int SAMPLES = 14 * 24;
  /** A disk that is so full counts as nearly full. */
  private static final double NEARLY_FULL = 0.85;
  private static final int MOST_DAYS = 365;

  private record Sample(long atMillis, long usedBytes) {}

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long lastMillis;
  private long lastIdleMillis;
  private double busy;

  /** @param idleMillis the mean time for which the storage threads had nothing to do, since the start */
  NodeLoad.Room look(long usedBytes, long usableBytes, long idleMillis, Moment now) {
    long at = now.steadyMillis();
    if (lastMillis > 0 && at > lastMillis) {
      double part = 1 - Math.min(1, (idleMillis - lastIdleMillis) / (double) (at - lastMillis));
      double weight = Math.min(1, (at - lastMillis) / (double) HOUR_MILLIS);
      busy += weight * (part - busy);
    }
    lastMillis = at;
    lastIdleMillis = idleMillis;
    if (samples.isEmpty() || at - samples.getLast().atMillis >= HOUR_MILLIS) {
      samples.add(new Sample(at, usedBytes));
      if (samples.size() > SAMPLES) {
        samples.remove();
      }
    }
    return new NodeLoad.Room(usableBytes, daysLeft(usedBytes, usableBytes, at), (int) Math.round(100 * busy));
  }

  private int daysLeft(long usedBytes, long usableBytes, long at) {
    var first = samples.getFirst();
    double days = (at - first.atMillis) / (double) DAY_MILLIS;
    double each = (usedBytes - first.usedBytes) / Math.max(1, days);
    double room = NEARLY_FULL * (usedBytes + usableBytes) - usedBytes;
    if (days < 1 || each <= 0 || room / each > MOST_DAYS) {
      return 0;
    }
    return (int) Math.max(1, Math.ceil(room / each));
  }
}
