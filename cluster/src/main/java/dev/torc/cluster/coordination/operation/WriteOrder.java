package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.key.Key;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The order in which one coordinator has begun its open writes of each key. A later one may be of the same client. So
 * an earlier write must not be repeated above it.
 */
public final class WriteOrder {
  private static final class OfKey {
    private long begun;
    private int open;
    /** The latest write that is acknowledged, with its level and the replicas that held it. */
    private long acknowledged;
    private Level level;
    private int holders;
    /** Only plain {@code SET}s overlap in a pipeline. The latest one that has begun, and the latest that is done. */
    private long begunSet;
    private long doneSet;
    private Level levelOfSet;
  }

  /** The place of one write. */
  public final class Place {
    private final Key key;
    private final OfKey all;
    private final long number;
    private final boolean isSet;

    private Place(Key key, OfKey all, boolean isSet) {
      this.key = key;
      this.all = all;
      this.number = ++all.begun;
      this.isSet = isSet;
      all.open++;
      if (isSet) {
        all.begunSet = number;
      }
    }

    public boolean isLast() { return number == all.begun; }

    /** Whether a later write is acknowledged at this level, by at least so many replicas. */
    public boolean isOvertaken(Level level, int holders) {
      return all.acknowledged > number && level.equals(all.level) && all.holders >= holders;
    }

    public void onAcknowledged(Level level, int holders) {
      if (number > all.acknowledged) {
        all.acknowledged = number;
        all.level = level;
        all.holders = holders;
      }
    }

    /** Whether this is a {@code SET}, and a later one has begun. */
    public boolean isBeforeSet() {
      return isSet && all.begunSet > number;
    }

    /** The level of a later {@code SET} that is done. */
    public Optional<Level> levelOfLaterSet() {
      return all.doneSet > number ? Optional.of(all.levelOfSet) : Optional.empty();
    }

    /** The client is told that the write is applied. */
    public void onDone(Level level) {
      if (isSet && number > all.doneSet) {
        all.doneSet = number;
        all.levelOfSet = level;
      }
    }

    /** For one more operation of the same write. */
    public Place share() {
      all.open++;
      return this;
    }

    /** Each operation that has the place must call it once. */
    public void leave() {
      if (--all.open == 0) {
        keys.remove(key);
      }
    }
  }

  private final Map<Key, OfKey> keys = new LinkedHashMap<>();

  public Place enter(Key key, boolean isSet) {
    return new Place(key, keys.computeIfAbsent(key, unknown -> new OfKey()), isSet);
  }
}
