package dev.torc.cluster.quorum.requirement;

import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/**
 * The levels that the configuration names. An empty one is {@code auto}. If both are, Redis's commands are
 * {@code STRONG}. In each other case, and for the {@code KV.*} commands, {@code auto} is {@code SLOPPY}.
 */
public record DefaultLevels(Optional<Level> namedRead, Optional<Level> namedWrite) {
  public static final DefaultLevels AUTO = new DefaultLevels(Optional.empty(), Optional.empty());
  /** How the configuration writes a level that it leaves open. */
  public static final String AUTO_WORD = "auto";

  public static DefaultLevels of(Level read, Level write) {
    return new DefaultLevels(Optional.of(read), Optional.of(write));
  }

  public boolean isAuto() { return namedRead.isEmpty() && namedWrite.isEmpty(); }

  /** The level of a {@code GET} for which nothing else names one. */
  public Level read() {
    return namedRead.orElse(open());
  }

  /** The same for a {@code SET}. */
  public Level write() {
    return namedWrite.orElse(open());
  }

  private Level open() {
    return isAuto() ? Level.STRONG : Level.SLOPPY;
  }

  /** One word if both are equal, and otherwise that of reads and that of writes. */
  public String text() {
    return namedRead.equals(namedWrite) ? word(namedRead) : word(namedRead) + " and " + word(namedWrite);
  }

  /** As in the configuration. */
  public static String word(Optional<Level> level) {
    return level.map(Level::toString).orElse(AUTO_WORD);
  }
}
