package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The <em>outline</em> of a record has its versions, dots and expiries, but only the size of each large value. That is
 * enough for a vote, a loan, a removal and a test of existence. An outline merges and hashes as its record does. It is
 * never stored as a record, and no step merges it into a store.
 */
public final class Outlines {
  /** As a threshold: no value is omitted. */
  public static final int WHOLE = Integer.MAX_VALUE;

  /** The least threshold. So an outline has each score, each number and the head of each stream. */
  public static final int SMALL_BYTES = 256;

  /** The threshold for a reader that may need the values. For a larger one, a second read costs little. */
  public static final int LARGE_BYTES = 64 << 10;

  /** So many bytes of values are read at a time. A single value may be larger. */
  public static final int PIECE_BYTES = 4 << 20;

  private Outlines() {}

  /** The threshold under which so many records fit into one piece. */
  public static int thresholdFor(long records) {
    return Math.clamp(PIECE_BYTES / Math.max(1, records), SMALL_BYTES, LARGE_BYTES);
  }

  /** The record without its values above the threshold. It is the same object if it has none. */
  public static StoredRecord of(StoredRecord record, int aboveBytes) {
    if (aboveBytes == WHOLE || !holdsAbove(record, aboveBytes)) {
      return record;
    }
    var siblings = new ArrayList<Sibling>(record.siblings().size());
    for (var sibling : record.siblings()) {
      var content = sibling.content();
      int size = content.payload().heldBytes();
      siblings.add(size > aboveBytes ? sibling.with(content.with(new Payload.Omitted(size))) : sibling);
    }
    return new StoredRecord(record.version(), siblings,
        record.elements().stream().map(it -> new Element(it.id(), of(it.record(), aboveBytes))).toList());
  }

  private static boolean holdsAbove(StoredRecord record, int bytes) {
    for (int i = 0; i < record.siblings().size(); i++) {
      if (record.siblings().get(i).content().payload().heldBytes() > bytes) {
        return true;
      }
    }
    for (int i = 0; i < record.elements().size(); i++) {
      if (holdsAbove(record.elements().get(i).record(), bytes)) {
        return true;
      }
    }
    return false;
  }

  public static boolean isOmitted(Sibling sibling) {
    return sibling.content().payload() instanceof Payload.Omitted;
  }

  /** The size of the values that the record and its elements lack; 0 if it is whole. */
  public static long omittedBytes(StoredRecord record) {
    long bytes = 0;
    for (int i = 0; i < record.siblings().size(); i++) {
      var sibling = record.siblings().get(i);
      bytes += isOmitted(sibling) ? sibling.content().payload().size() : 0;
    }
    for (int i = 0; i < record.elements().size(); i++) {
      bytes += omittedBytes(record.elements().get(i).record());
    }
    return bytes;
  }

  public static boolean isWhole(StoredRecord record) {
    return omittedBytes(record) == 0;
  }

  /** @throws IllegalArgumentException if the record is an outline */
  public static void requireWhole(StoredRecord record) {
    if (!isWhole(record)) {
      throw new IllegalArgumentException("a write of an outline that lacks " + omittedBytes(record) + " bytes");
    }
  }

  /** Whether the test holds for each sibling whose value is omitted. Elements do not count. */
  public static boolean allOmitted(StoredRecord outline, Predicate<Sibling> test) {
    for (int i = 0; i < outline.siblings().size(); i++) {
      if (isOmitted(outline.siblings().get(i)) && !test.test(outline.siblings().get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether the outline has each value up to the threshold. */
  public static boolean hasUpTo(StoredRecord outline, int aboveBytes) {
    return allOmitted(outline, it -> it.content().payload().size() > aboveBytes);
  }

  /** The value of a write; empty if the record lacks it, or has replaced it by a tombstone. */
  public static Optional<Bytes> valueIn(StoredRecord record, Dot write) {
    return record.siblings().stream()
        .filter(it -> it.dot().equals(write) && !it.content().isTombstone() && !isOmitted(it))
        .map(it -> it.content().value()).findFirst();
  }
}
