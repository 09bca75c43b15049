package dev.torc.cluster.network.message;

import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/**
 * The levels that a request or its connection has chosen. Where one is empty, each key has that of its policy or of the
 * configuration. An ordered request takes them to its executor, because a script may use any key.
 *
 * @param isBlind whether the command writes the same whatever its key holds. It then needs no read level
 * @param weakBuckets one bit for each remainder of a slot. In these slots, the client's session has seen writes that
 *   less than a majority may hold
 * @param dataCenter of the client's node, for a local level; empty until the request leaves its coordinator
 */
public record ChosenLevels(Optional<Level> read, Optional<Level> write, boolean isBlind, long weakBuckets,
    String dataCenter) {
  public static final ChosenLevels NONE = of(Optional.empty(), Optional.empty());

  /** A majority is enough for each key. */
  public static final ChosenLevels MAJORITY = of(Optional.of(Level.QUORUM), Optional.of(Level.QUORUM));

  public static ChosenLevels of(Optional<Level> read, Optional<Level> write) {
    return new ChosenLevels(read, write, false, 0, "");
  }

  public boolean isMajority() { return equals(MAJORITY); }

  /** For two commands of one connection in one request. */
  public ChosenLevels and(ChosenLevels other) {
    return other.isMajority() || !(isMajority() || isBlind) ? this : other;
  }

  public boolean isWeak(int slot) {
    return (weakBuckets >>> (slot % Long.SIZE) & 1) != 0;
  }

  public ChosenLevels withWrite(Level level) {
    return new ChosenLevels(read, Optional.of(level), isBlind, weakBuckets, dataCenter);
  }

  public ChosenLevels blind() {
    return new ChosenLevels(read, write, true, weakBuckets, dataCenter);
  }

  public ChosenLevels withWeak(long buckets) {
    return new ChosenLevels(read, write, isBlind, buckets, dataCenter);
  }

  public ChosenLevels in(String center) {
    return isMajority() ? this : new ChosenLevels(read, write, isBlind, weakBuckets, center);
  }
}
