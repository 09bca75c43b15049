package dev.torc.cluster.network.link;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many bytes of large messages may be on their way on one connection. A small message cannot pass bytes that the
 * kernel or a router holds. So the window keeps the rest in the node's own queue.
 *
 * <p>
 * A ping follows each chunk, and its answer gives the rate of the connection. The window is what that rate delivers in
 * two round trips: one fills the network, and one waits. An unused network so doubles the window in each round trip
 * (Cardwell et al., "BBR", 2016).
 */
public final class SendWindow {
  public static final int MIN_CHUNK_BYTES = 4 << 10;
  static final int FIRST_BYTES = 64 << 10;
  /** The time that both event loops may need beside the round trips. */
  static final long SLACK_MICROS = 20_000;
  /** After so long without data, TCP begins with a small window again. */
  private static final long IDLE_MICROS = 200_000;
  private static final int MAX_GROWTH = 3;
  private static final int CHUNKS = 4;

  private final Deque<Ping> pings = new ArrayDeque<>(2);
  private long sizeBytes = FIRST_BYTES;
  private long openBytes;
  /** The time of a chunk that has waited behind no other one. */
  private long baseMicros;
  private long answeredMicros;

  /** @param openBytes all that were on their way, with its own chunk */
  private record Ping(int chunkBytes, long openBytes, long sentMicros) {}

  /** The size of the next chunk; 0 if it must wait. The first one is short, because it measures the round trip. */
  public int nextChunkBytes(int maxBytes) {
    int bytes = openBytes == 0 ? MIN_CHUNK_BYTES : Math.clamp(sizeBytes / CHUNKS, MIN_CHUNK_BYTES, maxBytes);
    return openBytes + bytes <= sizeBytes ? bytes : 0;
  }

  /** @param chunkBytes of the chunk before the ping; 0 for a ping of {@link LinkWatch} */
  public void onPing(int chunkBytes, long nowMicros) {
    if (openBytes == 0 && nowMicros - answeredMicros > baseMicros + IDLE_MICROS) {
      sizeBytes = Math.min(sizeBytes, FIRST_BYTES);
    }
    openBytes += chunkBytes;
    pings.add(new Ping(chunkBytes, openBytes, nowMicros));
  }

  public boolean expectsPong() {
    return !pings.isEmpty();
  }

  /** Answers come in the order of their pings. Returns whether this ping has followed a chunk. */
  public boolean onPong(long nowMicros) {
    var ping = pings.remove();
    if (ping.chunkBytes == 0) {
      return false;
    }
    long tookMicros = Math.max(1, nowMicros - ping.sentMicros);
    baseMicros = ping.openBytes == ping.chunkBytes ? tookMicros : Math.min(baseMicros, tookMicros);
    double factor = Math.min(MAX_GROWTH, (2.0 * baseMicros + SLACK_MICROS) / tookMicros);
    sizeBytes = Math.max((long) (factor * ping.openBytes), factor < 1 ? MIN_CHUNK_BYTES : sizeBytes);
    openBytes -= ping.chunkBytes;
    answeredMicros = nowMicros;
    return true;
  }
}
