package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.key.Key;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.Map;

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
  }

  /** The place of one write. */
  public final class Place {
    private final Key key;
    private final OfKey all;
    private final long number;

    private Place(Key key, OfKey all) {
      this.key = key;
      this.all = all;
      this.number = ++all.begun;
      all.open++;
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

    /** Must be called once. */
    public void leave() {
      if (--all.open == 0) {
        keys.remove(key);
      }
    }
  }

  private final Map<Key, OfKey> keys = new LinkedHashMap<>();

  public Place enter(Key key) {
    return new Place(key, keys.computeIfAbsent(key, unknown -> new OfKey()));
  }
}
