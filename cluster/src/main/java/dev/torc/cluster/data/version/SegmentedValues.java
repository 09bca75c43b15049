package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Optional;

/** Turns the record of a string in segments into the one that a client gets, and marks its context. */
public final class SegmentedValues {
  /** As the single dot of a context, it says that the context covers segments. No write has it. */
  private static final Optional<Dot> MARK = Optional.of(new Dot(Dot.BATCHES, Long.MAX_VALUE));

  private SegmentedValues() {}

  /** Whether a sibling has segments that have not expired. */
  public static boolean areIn(StoredRecord record, long wallMillis) {
    for (int i = 0; i < record.siblings().size(); i++) {
      var content = record.siblings().get(i).content();
      if (content.hasSegments() && content.isLive(wallMillis)) {
        return true;
      }
    }
    return false;
  }

  /** Whether they are the value of the key, and not only one of its siblings. */
  public static boolean areShown(StoredRecord record, long wallMillis) {
    return areIn(record, wallMillis)
        && record.latestLive(wallMillis).filter(it -> it.content().hasSegments()).isPresent();
  }

  /** Whether a concurrent write that has seen an earlier state of the segments has deleted them. */
  public static boolean areDeleted(StoredRecord record) {
    var deleted = record.deleted(0);
    return record.siblings().stream()
        .anyMatch(it -> it.content().hasSegments() && deleted.covers(it.content().collection().origin()));
  }

  /**
   * The record without elements, and with the string in place of its segments.
   *
   * @param whole empty if a concurrent write has deleted them. Their sibling is left out then
   */
  public static StoredRecord joined(StoredRecord record, Optional<Bytes> whole) {
    return new StoredRecord(record.version(),
        record.siblings().stream().filter(it -> whole.isPresent() || !it.content().hasSegments())
            .map(it -> it.content().hasSegments()
                ? it.with(joined(it.content(), whole.get()))
                : it)
            .toList());
  }

  /** The string keeps the origin of its segments. No stored string has an origin. */
  private static Content joined(Content segments, Bytes whole) {
    return new Content(false, whole, segments.expiresAtMillis(), new CollectionState(ValueType.STRING,
        VersionVector.EMPTY, VersionVector.EMPTY, 0, segments.collection().origin()));
  }

  /** What the reader of a record has seen. It is marked if a sibling was {@link #joined}. */
  public static Context contextOf(StoredRecord record) {
    boolean isJoined = record.siblings().stream().map(Sibling::content)
        .anyMatch(it -> !it.isCollection() && !it.collection().origin().equals(CollectionState.NO_ORIGIN));
    return isJoined ? new Context(record.version(), MARK) : Context.of(record.version());
  }

  /** Whether the context of a write is marked. No store may get such a write. */
  public static boolean areSeenBy(Causality write) {
    return write.context().isPresent() && isMarked(write.context().get());
  }

  public static boolean isMarked(Context context) {
    return context.dot().equals(MARK);
  }

  public static Context unmarked(Context context) {
    return isMarked(context) ? Context.of(context.version()) : context;
  }

  /** The part of a context that covers no state of the segments. Batches write them. */
  public static Context withoutSegments(Context context) {
    return Context.of(context.version().withoutBaseline().without(Dot.BATCHES));
  }
}
