package dev.torc.cluster.network.message;

import dev.torc.protocol.command.option.Level;
import java.util.Objects;

/**
 * The conditions of a request.
 *
 * @param replicas N of the key, 1 … 16; 0: the ring's
 * @param timeoutMillis how long the client waits; 0: the configured timeout
 */
public record Terms(Level level, int replicas, long timeoutMillis) {
  public static final int MAX_REPLICAS = 16;

  public Terms {
    Objects.requireNonNull(level);
    if (replicas < 0 || replicas > MAX_REPLICAS || timeoutMillis < 0) {
      throw new IllegalArgumentException("N = " + replicas + ", a timeout of " + timeoutMillis + " ms");
    }
  }

  /** The same within this time. */
  public Terms within(long millis) {
    return new Terms(level, replicas, millis);
  }

  public Terms at(Level other) {
    return new Terms(other, replicas, timeoutMillis);
  }
}
