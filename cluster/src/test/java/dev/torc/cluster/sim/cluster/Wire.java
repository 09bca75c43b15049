package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The way from one node to another, with a delay and a bandwidth. Small messages keep their order. As in
 * {@link FrameQueue}, large ones take turns in chunks, and small ones pass between two chunks.
 */
final class Wire {
  private static final int CHUNK_BYTES = 64 << 10;
  /** The receiver notices the bytes of an unfinished piece at this interval. */
  private static final long PROGRESS_MICROS = 10_000;

  private record Large(int leftBytes, Runnable onBytes, Runnable onArrival) {}

  private final SimKernel kernel;
  private final Queue<Large> large = new ArrayDeque<>();
  private long distanceMillis;
  private long detourMillis;
  private long megabits;
  private long freeAtMicros;
  private long lastArrivalMillis;
  private boolean sendsChunk;

  Wire(SimKernel kernel) {
    this.kernel = kernel;
  }

  /** @param megabitsPerSecond 0 for no limit */
  void set(long millis, long megabitsPerSecond) {
    distanceMillis = millis;
    megabits = megabitsPerSecond;
  }

  void setDetour(long millis) { detourMillis = millis; }

  long delayMillis() {
    return distanceMillis + detourMillis;
  }

  /** @param onBytes runs whenever a part of the message has arrived, except for the last one */
  void carry(int bytes, Runnable onBytes, Runnable onArrival) {
    if (bytes <= CHUNK_BYTES) {
      transmit(bytes, onBytes, onArrival);
      return;
    }
    large.add(new Large(bytes, onBytes, onArrival));
    if (!sendsChunk) {
      sendChunk();
    }
  }

  private void sendChunk() {
    var next = large.poll();
    sendsChunk = next != null;
    if (next == null) {
      return;
    }
    int left = next.leftBytes - CHUNK_BYTES;
    transmit(Math.min(CHUNK_BYTES, next.leftBytes), next.onBytes, left > 0 ? next.onBytes : next.onArrival);
    if (left > 0) {
      large.add(new Large(left, next.onBytes, next.onArrival));
    }
    kernel.after(freeAtMicros / 1_000 - kernel.now(), this::sendChunk);
  }

  private void transmit(int bytes, Runnable onBytes, Runnable onArrival) {
    long beginMicros = Math.max(freeAtMicros, 1_000 * kernel.now());
    freeAtMicros = beginMicros + (megabits == 0 ? 0 : 8L * bytes / megabits);
    for (long micros = beginMicros + PROGRESS_MICROS; micros < freeAtMicros; micros += PROGRESS_MICROS) {
      kernel.after(micros / 1_000 + delayMillis() - kernel.now(), onBytes);
    }
    lastArrivalMillis = Math.max(lastArrivalMillis, freeAtMicros / 1_000 + delayMillis());
    kernel.after(lastArrivalMillis - kernel.now(), onArrival);
  }
}
