package dev.torc.cluster.version;

import dev.torc.protocol.Bytes;
import java.util.Optional;

/** Turns the record of a string in segments into the one that a client gets. */
public final class SegmentedValues {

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
                ? it.with(Content.of(whole.get(), it.content().expiresAtMillis()))
                : it)
            .toList());
  }
}
