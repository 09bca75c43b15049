package dev.torc.cluster.session;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.command.option.Level;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last writes of a connection, for WAIT. The connection asks the replicas for these writes by their dots. Most
 * clients never send WAIT, so few writes are kept until the first one. A write that was dropped counts with the number
 * of its acknowledgements.
 *
 * <p>
 * A confirmed write stays confirmed. So a client that sends WAIT after each write does not cause questions about all
 * earlier ones. Confirmed writes are kept separately with the number of their replicas, and are only asked for again if
 * the client requires more. Dropped writes count in the next answer only.
 */
public final class RecentWrites {
  /** How many writes are kept after the first WAIT; the same limit holds for confirmed ones. */
  public static final int LIMIT = 1_024;
  private static final int LIMIT_UNASKED = 128;
  private static final int MOST_WEAK = 256;
  private static final int MAX_KEY_BYTES = 1_024;
  /** The objects of a kept write, apart from the name of its key. */
  private static final long WRITE_BYTES = 160;
  private static final int NONE_YET = Integer.MAX_VALUE;

  private Key[] keys = new Key[0];
  private Dot[] dots = new Dot[0];
  private int limit = LIMIT_UNASKED;
  private int size;
  private int longestKeyBytes;
  private int last = -1;
  private boolean isWhole = true;
  private int fewest = NONE_YET;
  private final LinkedHashMap<Key, Dot> confirmed = new LinkedHashMap<>();
  /** The last write of each key that less than a majority has acknowledged, the eldest first; null if there is none. */
  private LinkedHashMap<Key, Dot> weak;
  private Figure held = Figure.NONE;
  private Figure synced = Figure.NONE;

  /** How many other nodes hold a write, and whether this node does. */
  public record Figure(int others, boolean self) {
    static final Figure NONE = new Figure(NONE_YET, true);

    public Figure min(Figure other) {
      return new Figure(Math.min(others, other.others), self && other.self);
    }

    /** A client that requires no replica asks for the current number. */
    private boolean isEnough(int wantedOthers, boolean wantsSelf) {
      return (wantedOthers > 0 || wantsSelf) && others >= wantedOthers && (self || !wantsSelf);
    }
  }

  /**
   * The writes that WAIT asks the replicas for.
   *
   * @param atMost an upper limit for the answer, from writes that were dropped
   */
  public record Question(Map<Key, Dot> writes, Figure atMost) {}

  /** @param replicas how many replicas had acknowledged it */
  public void wrote(Key key, Dot dot, int replicas) {
    if (key.bytes().size() > MAX_KEY_BYTES) {
      wroteMany(replicas);
      return;
    }
    fewest = Math.min(fewest, replicas);
    if (last >= 0 && keys[last].equals(key)) {
      dots[last] = dot;
      return;
    }
    int place = size < limit ? size : (last + 1) % limit;
    if (place == keys.length) {
      int room = Math.min(limit, Math.max(4, 2 * size));
      keys = Arrays.copyOf(keys, room);
      dots = Arrays.copyOf(dots, room);
    }
    isWhole &= place == size;
    size = Math.max(size, place + 1);
    longestKeyBytes = Math.max(longestKeyBytes, key.bytes().size());
    keys[place] = key;
    dots[place] = dot;
    last = place;
  }

  /** The writes of an ordered request. */
  public void wrote(Outcome.Executed executed) {
    for (var version : executed.versions()) {
      if (version.isWritten() && version.version().size() > 0) {
        wrote(version.key(), version.version().greatest(), executed.replicas());
      }
    }
    if (!executed.isWhole()) {
      wroteMany(executed.replicas());
    }
  }

  /** Less than a majority has acknowledged this write. An ordered request on its key must bring it there first. */
  public void onWeak(Key key, Dot dot) {
    weak = weak == null ? new LinkedHashMap<>() : weak;
    weak.putLast(key, dot);
    if (weak.size() > MOST_WEAK) {
      weak.pollFirstEntry();
    }
  }

  /** So many replicas include one that has acknowledged, for each write of the connection. */
  public Level meetingLevel() {
    return weak == null ? Level.QUORUM : Level.ALL;
  }

  public boolean hasWeak() {
    return weak != null && !weak.isEmpty();
  }

  /** @param sinceHlc older writes are dropped, because each later batch ranks above them */
  public Map<Key, Dot> weak(long sinceHlc) {
    while (hasWeak() && weak.firstEntry().getValue().hlc() < sinceHlc) {
      weak.pollFirstEntry();
    }
    return weak == null ? Collections.emptyMap() : Collections.unmodifiableMap(weak);
  }

  /** A majority holds this version of the key. */
  public void onMajority(Key key, VersionVector version) {
    if (weak != null) {
      weak.computeIfPresent(key, (same, dot) -> version.covers(dot) ? null : dot);
    }
  }

  /** Writes of more keys than can be kept. Each had at least this many acknowledgements. */
  public void wroteMany(int replicas) {
    fewest = Math.min(fewest, replicas);
    isWhole = false;
  }

  /**
   * The client waits for its writes. From now on more of them are kept.
   *
   * @param isSafe whether each acknowledged write is on disk
   */
  public Question ask(int others, boolean self, boolean onDisk, boolean isSafe) {
    if (limit < LIMIT) {
      limit = LIMIT;
      last = size - 1;
    }
    var writes = latest();
    var known = onDisk ? synced : held;
    var atMost = isWhole
        ? Figure.NONE
        : onDisk && !isSafe ? new Figure(0, false) : new Figure(Math.max(0, fewest - 1), fewest > 0);
    if (known.isEnough(others, self)) {
      return new Question(writes, known.min(atMost));
    }
    confirmed.forEach(writes::putIfAbsent);
    return new Question(writes, atMost);
  }

  /** @param figure the answer to the client about the question's writes */
  public void onAnswer(Question question, Figure figure, boolean onDisk) {
    for (var write : question.writes.entrySet()) {
      confirmed.putLast(write.getKey(), write.getValue());
    }
    while (confirmed.size() > LIMIT) {
      confirmed.pollFirstEntry();
    }
    held = onDisk ? held.min(figure) : figure;
    synced = onDisk ? figure : new Figure(0, false);
    Arrays.fill(keys, null);
    size = 0;
    last = -1;
    isWhole = true;
    fewest = NONE_YET;
  }

  /** The approximate memory that {@link #drop} frees. */
  public long bytes() {
    return (size + confirmed.size()) * (WRITE_BYTES + longestKeyBytes);
  }

  /** Drops the writes that WAIT would ask for. Its next answer counts only the replicas that are known to hold them. */
  public void drop() {
    wroteMany(confirmed.isEmpty() ? fewest : held.others() + 1);
    confirmed.clear();
    keys = new Key[0];
    dots = new Dot[0];
    size = 0;
    last = -1;
  }

  public boolean isEmpty() { return fewest == NONE_YET && confirmed.isEmpty(); }

  /** The lowest number of acknowledgements of all writes since the last WAIT, including dropped ones. */
  public int fewest() {
    return fewest;
  }

  /** Whether {@link #latest} contains all of these writes. */
  public boolean isWhole() { return isWhole; }

  /** For each key that is kept, the last write since the last WAIT. */
  public Map<Key, Dot> latest() {
    var latest = new LinkedHashMap<Key, Dot>();
    for (int i = 0; i < size; i++) {
      latest.merge(keys[i], dots[i], (a, b) -> a.compareTo(b) < 0 ? b : a);
    }
    return latest;
  }
}
