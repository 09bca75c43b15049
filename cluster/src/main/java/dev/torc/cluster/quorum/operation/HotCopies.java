package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * Answers to reads with a bound on their age, for the keys that one event loop gets such reads of most often. A copy
 * answers further reads while {@link StalenessBounds} proves that it is young enough. So the reads of a hot key cost
 * its replicas one quorum read for each bound and loop, however many there are.
 */
public final class HotCopies {
  /** A key is hot after so many reads within {@link #WINDOW_MILLIS}. */
  static final int HOT_READS = 50;
  static final long WINDOW_MILLIS = 500;
  static final int MOST_KEYS = 256;
  static final int LARGEST_BYTES = 16 << 10;

  private static final class Use {
    private long sinceMillis;
    private int reads;
    private boolean wasHot;
    /** Null if there is none. */
    private Outcome.Found copy;
    private boolean isLatestOnly;
  }

  private final LinkedHashMap<Key, Use> uses = new LinkedHashMap<>(16, 0.75f, true);

  /** Counts a client's read, also one that shares its operation with others. */
  public void onRead(Request.Read read, long nowMillis) {
    if (!mayHaveCopy(read)) {
      return;
    }
    var use = uses.computeIfAbsent(read.key(), key -> new Use());
    if (uses.size() > MOST_KEYS) {
      uses.pollFirstEntry();
    }
    if (nowMillis - use.sinceMillis >= WINDOW_MILLIS) {
      use.wasHot = use.reads >= HOT_READS && nowMillis - use.sinceMillis < 2 * WINDOW_MILLIS;
      use.sinceMillis = nowMillis;
      use.reads = 0;
    }
    use.reads++;
  }

  /** The copy that fits the read, of any age. */
  public Optional<Outcome.Found> find(Request.Read read) {
    return Optional.ofNullable(mayHaveCopy(read) ? uses.get(read.key()) : null)
        .filter(use -> use.isLatestOnly == read.bound().latestOnly()).map(use -> use.copy)
        .filter(copy -> read.bound().after().isCoveredBy(copy.record().version()));
  }

  /** Replicas have answered the read. An earlier copy ends in any case. */
  public void onFound(Request.Read read, Outcome.Found found) {
    var use = uses.get(read.key());
    if (use != null) {
      boolean isHot = use.wasHot || use.reads >= HOT_READS;
      use.copy = isHot && mayHaveCopy(read) && found.record().valueBytes() <= LARGEST_BYTES ? found : null;
      use.isLatestOnly = read.bound().latestOnly();
    }
  }

  private static boolean mayHaveCopy(Request.Read read) {
    return read.bound().maxStaleMillis() > 0 && read.level().equals(Level.ONE)
        && read.selected().equals(Selected.NONE)
        && read.key().bytes().size() <= StalenessBounds.MAX_KEY_BYTES;
  }
}
