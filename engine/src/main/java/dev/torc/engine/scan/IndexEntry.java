package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What an entry of the {@link OrderIndex} says of its element, so that a walk need not read the record.
 *
 * <pre>
 * entry = nothing             the record decides
 *       | dot (16)            of the only value
 *       | dot 0               a publication has written that value
 *       | dot 1 value         the record has nothing else
 *       | dot 2 hash (8)      of an item of a list: {@link Selected.Range#hashOf} its value
 *       | dot 3 hash (8)      the same if a publication has written it
 * </pre>
 *
 * Entries that formats 1 to 4 have stored hold no value and no hash.
 */
final class IndexEntry {
  static final byte[] ASK_RECORD = {};

  /** A longer value is not stored twice. */
  private static final int MAX_VALUE_BYTES = 64;
  private static final int DOT_BYTES = 2 * Long.BYTES;
  private static final int HEAD_BYTES = DOT_BYTES + 1;

  private static final byte PLAIN = -1;
  private static final byte PUBLISHED = 0;
  private static final byte WHOLE = 1;
  private static final byte HASHED = 2;
  private static final byte PUBLISHED_HASHED = 3;

  private IndexEntry() {}

  /** @param format of the cluster; 0 until it is known */
  static byte[] of(ValueType type, StoredRecord record, int format) {
    if (record.siblings().size() != 1 || Purge.isSpared(record.siblings().getFirst())) {
      return ASK_RECORD;
    }
    var only = record.siblings().getFirst();
    boolean isPublished = only.content().isPublished();
    if (format > Format.FOURTH && only.content().payload() instanceof Bytes value) {
      if (value.size() <= MAX_VALUE_BYTES && record.equals(recordOf(only.dot(), value))) {
        return withDot(only.dot(), 1 + value.size()).put(WHOLE).put(value.array()).array();
      }
      if (type == ValueType.LIST) {
        return withDot(only.dot(), 1 + Long.BYTES).put(isPublished ? PUBLISHED_HASHED : HASHED)
            .putLong(Selected.Range.hashOf(value)).array();
      }
    }
    return isPublished ? withDot(only.dot(), 1).put(PUBLISHED).array() : withDot(only.dot(), 0).array();
  }

  private static ByteBuffer withDot(Dot dot, int moreBytes) {
    return ByteBuffer.allocate(DOT_BYTES + moreBytes).putLong(dot.actor()).putLong(dot.hlc());
  }

  private static StoredRecord recordOf(Dot dot, Bytes value) {
    return new StoredRecord(VersionVector.of(dot), List.of(new Sibling(dot, Content.of(value))));
  }

  /** Null if the record must be read. */
  static StoredRecord record(byte[] entry) {
    return kind(entry) == WHOLE ? recordOf(readDot(entry), value(entry)) : null;
  }

  /** Empty if the record must be read. */
  static OptionalLong valueHash(byte[] entry) {
    return switch (kind(entry)) {
      case WHOLE -> OptionalLong.of(Selected.Range.hashOf(value(entry)));
      case HASHED, PUBLISHED_HASHED -> OptionalLong.of(BigEndian.read(Bytes.of(entry), HEAD_BYTES));
      default -> OptionalLong.empty();
    };
  }

  /** Empty if the entry has none, or if a publication has written the value. */
  static Optional<Dot> dot(byte[] entry) {
    return entry.length == 0 || isPublished(entry) ? Optional.empty() : Optional.of(readDot(entry));
  }

  static OrderCursor.State state(byte[] entry, VersionVector deleted) {
    if (entry.length == 0) {
      return OrderCursor.State.UNKNOWN;
    }
    var dot = readDot(entry);
    return Purge.hasDeleted(deleted, dot) || (isPublished(entry) && !Publication.of(dot).isShown(deleted))
        ? OrderCursor.State.DEAD
        : OrderCursor.State.LIVE;
  }

  private static byte kind(byte[] entry) {
    return entry.length > DOT_BYTES ? entry[DOT_BYTES] : PLAIN;
  }

  private static boolean isPublished(byte[] entry) {
    return kind(entry) == PUBLISHED || kind(entry) == PUBLISHED_HASHED;
  }

  private static Dot readDot(byte[] entry) {
    var bytes = ByteBuffer.wrap(entry);
    return new Dot(bytes.getLong(), bytes.getLong());
  }

  private static Bytes value(byte[] entry) {
    return Bytes.of(Arrays.copyOfRange(entry, HEAD_BYTES, entry.length));
  }
}
