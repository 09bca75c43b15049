package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The last writes of a connection, for WAIT. The connection asks the replicas for these writes by their dots. A write
 * that was dropped counts with the number of its acknowledgements. Most clients never send WAIT. So a connection that
 * has reached a limit keeps only a few writes, until its next WAIT.
 *
 * <p>
 * A confirmed write stays confirmed. So a client that sends WAIT after each write does not cause questions about all
 * earlier ones. Confirmed writes are kept separately with the number of their replicas, and are only asked for again if
 * the client requires more. Dropped writes count in the next answer only.
 */
public final class RecentWrites {
  static final int MAX_WRITES = 100_000;
  private static final int FEW_WRITES = 128;
  /** More are kept only if one WAIT has confirmed them. */
  private static final int MAX_CONFIRMED = 1_024;
  /** The objects of a kept write, apart from the name of its key. */
  private static final long WRITE_BYTES = 160;
  /** The same for the id of an element. */
  private static final long ID_BYTES = 64;
  private static final int NONE_YET = Integer.MAX_VALUE;

  private final WeakWrites weak = new WeakWrites();
  /** The writes since the last WAIT, the eldest first. */
  private ArrayDeque<Write> unconfirmed = new ArrayDeque<>(0);
  private LinkedHashMap<Subject, Write> confirmed = new LinkedHashMap<>();
  private long bytes;
  private int limit = MAX_WRITES;
  /** The lowest number of acknowledgements of the writes that were dropped since the last WAIT. */
  private int fewest = NONE_YET;
  private Figure held = Figure.NONE;
  private Figure synced = Figure.NONE;

  /** How many other nodes hold a write, and whether this node does. */
  public record Figure(int others, boolean self) {
    public static final Figure ZERO = new Figure(0, false);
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
   * What a write has changed. Only a later write of the same subject stands for an earlier one.
   *
   * @param elements their ids; absent if it may have changed any element of the key
   */
  public record Subject(Key key, Optional<List<Bytes>> elements) {
    private static final Optional<List<Bytes>> NO_ELEMENTS = Optional.of(List.of());

    /** Only the record of the key. */
    public static Subject of(Key key) {
      return new Subject(key, NO_ELEMENTS);
    }

    public static Subject whole(Key key) {
      return new Subject(key, Optional.empty());
    }

    private long bytes() {
      long bytes = bytesOf(key);
      var ids = elements.orElse(List.of());
      for (int i = 0; i < ids.size(); i++) {
        bytes += ID_BYTES + ids.get(i).size();
      }
      return bytes;
    }
  }

  /**
   * @param acknowledged how many replicas have acknowledged it
   * @param holders the most replicas that were known to hold it
   */
  public record Write(Subject subject, Dot dot, int acknowledged, int holders) {
    public Key key() {
      return subject.key;
    }

    /** The write that stands for both. If they may differ in their elements, the lower numbers count. */
    private Write then(Write later) {
      return subject.elements.isPresent() || holders >= later.holders
          ? later
          : new Write(subject, later.dot, Math.min(holders, later.acknowledged), holders);
    }
  }

  /**
   * The writes that WAIT asks the replicas for, the eldest first.
   *
   * @param acknowledged what their acknowledgements prove
   * @param atMost an upper limit for the answer, from the other writes
   */
  public record Question(List<Write> writes, Figure acknowledged, Figure atMost) {}

  public WeakWrites weak() {
    return weak;
  }

  /** A write without elements. */
  public void wrote(Key key, Dot dot, int replicas) {
    wrote(Subject.of(key), dot, replicas);
  }

  /** @param replicas how many replicas had acknowledged it */
  public void wrote(Subject subject, Dot dot, int replicas) {
    var write = new Write(subject, dot, replicas, replicas);
    if (!unconfirmed.isEmpty() && unconfirmed.getLast().subject.equals(subject)) {
      write = unconfirmed.removeLast().then(write);
    } else {
      bytes += subject.bytes();
    }
    unconfirmed.add(write);
    if (unconfirmed.size() > limit) {
      keepLast(FEW_WRITES);
    }
  }

  /** The writes of an ordered request. */
  public void wrote(Outcome.Executed executed) {
    for (var version : executed.versions()) {
      if (version.isWritten() && version.version().size() > 0) {
        wrote(Subject.whole(version.key()), version.version().greatest(), executed.replicas());
      }
    }
    if (!executed.isWhole()) {
      wroteMany(executed.replicas());
    }
  }

  /** Whether a batch has made the last write of the key, after this time. Only the last few writes are searched. */
  public boolean endsWithBatch(Key key, long sinceHlc) {
    return unconfirmed.reversed().stream().limit(FEW_WRITES).filter(it -> it.key().equals(key)).findFirst()
        .filter(it -> it.dot.actor() == Dot.BATCHES && it.dot.hlc() >= sinceHlc).isPresent();
  }

  /** Writes of more keys than can be kept. Each had at least this many acknowledgements. */
  public void wroteMany(int replicas) {
    fewest = Math.min(fewest, replicas);
  }

  /** @param isSafe whether each acknowledged write is on disk */
  public Question ask(int others, boolean self, boolean onDisk, boolean isSafe) {
    var known = onDisk ? synced : held;
    boolean isKnown = known.isEnough(others, self);
    var writes = isKnown ? new LinkedHashMap<Subject, Write>() : new LinkedHashMap<>(confirmed);
    latest().forEach((subject, write) -> writes.putLast(subject, confirmed.getOrDefault(subject, write).then(write)));
    boolean counts = !onDisk || isSafe;
    return new Question(List.copyOf(writes.values()),
        proven(writes.values().stream().mapToInt(Write::acknowledged).min().orElse(NONE_YET), counts),
        proven(fewest, counts).min(isKnown ? known : Figure.NONE));
  }

  private static Figure proven(int acknowledged, boolean counts) {
    if (acknowledged == NONE_YET) {
      return Figure.NONE;
    }
    return counts && acknowledged > 0 ? new Figure(acknowledged - 1, true) : Figure.ZERO;
  }

  /** @param figure the answer to the client about the question's writes */
  public void onAnswer(Question question, Figure figure, boolean onDisk) {
    int room = Math.max(MAX_CONFIRMED, unconfirmed.isEmpty() ? confirmed.size() : unconfirmed.size());
    int holders = figure.others + (figure.self ? 1 : 0);
    keepLast(0);
    for (var it : question.writes) {
      var write = new Write(it.subject, it.dot, it.acknowledged, Math.max(it.holders, holders));
      bytes += confirmed.putLast(it.subject, write) == null ? it.subject.bytes() : 0;
    }
    keepConfirmed(room);
    held = onDisk ? held.min(figure) : figure;
    synced = onDisk ? figure : Figure.ZERO;
    limit = MAX_WRITES;
    fewest = NONE_YET;
  }

  /** No later WAIT asks for the confirmed write of this subject. */
  public void remove(Subject subject) {
    bytes -= confirmed.remove(subject) == null ? 0 : subject.bytes();
  }

  /** The approximate memory that {@link #drop} frees. */
  public long bytes() {
    return bytes;
  }

  static long bytesOf(Key key) {
    return WRITE_BYTES + key.bytes().size();
  }

  /** Drops all but a few writes. */
  public void shrink() {
    dropBeyond(FEW_WRITES, MAX_CONFIRMED);
  }

  public void drop() {
    dropBeyond(0, 0);
  }

  /** The next answer counts only the replicas that are known to hold the dropped writes. */
  private void dropBeyond(int maxUnconfirmed, int maxConfirmed) {
    if (confirmed.size() > maxConfirmed) {
      wroteMany(held.others + (held.self ? 1 : 0));
      keepConfirmed(maxConfirmed);
    }
    keepLast(maxUnconfirmed);
  }

  /** A collection keeps its capacity, so a large one is copied. */
  private void keepLast(int count) {
    boolean wasLarge = unconfirmed.size() > 2 * FEW_WRITES;
    while (unconfirmed.size() > count) {
      var dropped = unconfirmed.remove();
      bytes -= dropped.subject.bytes();
      wroteMany(dropped.acknowledged);
      limit = FEW_WRITES;
    }
    unconfirmed = wasLarge ? new ArrayDeque<>(unconfirmed) : unconfirmed;
  }

  private void keepConfirmed(int count) {
    boolean wasLarge = confirmed.size() > 2 * count;
    while (confirmed.size() > count) {
      remove(confirmed.firstEntry().getKey());
    }
    confirmed = wasLarge ? new LinkedHashMap<>(confirmed) : confirmed;
  }

  /** For each subject that is kept, the last write since the last WAIT. */
  public Map<Subject, Write> latest() {
    var latest = new LinkedHashMap<Subject, Write>();
    unconfirmed
        .forEach(it -> latest.merge(it.subject, it, (a, b) -> a.dot.compareTo(b.dot) < 0 ? a.then(b) : b.then(a)));
    return latest;
  }
}
