package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.table.Budget;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * The entries of a stream that a trimming has deleted. The record of the key names only the dot of the last one. They
 * are a prefix of the index, whose entries have their dots. So the count follows a trimming without their records, at a
 * cost that does not depend on the length of the stream.
 */
final class TrimmedEntries {
  /** To pass an entry of the index costs much less than to count a record. */
  static final int PASSED_FOR_LOOK = 4;

  private record Passed(Bytes order, StoredRecord record) {}

  private TrimmedEntries() {}

  /**
   * Takes trimmed entries out of a count. If they are too many, the count is left behind, and the next call continues.
   *
   * @param deleted differs from that of the count only by a trimming
   * @return their ids; empty if the count cannot follow, because a live entry among them was not appended
   */
  static Optional<List<Bytes>> follow(CollectionCount count, VersionVector deleted, int most, RecordReader reader)
      throws RocksDBException {
    var passed = new ArrayList<Passed>();
    Bytes unread;
    Bytes kept = StreamEntry.NAMES_END;
    count.onFollowed(count.deleted(), false);
    try (var cursor = OrderCursor.of(count, Bytes.EMPTY, StreamEntry.NAMES_END, false, new Budget(most), reader)) {
      while (cursor.next()) {
        var order = cursor.order();
        var record = record(cursor, count, order, reader);
        var live = new Element(id(order), record).live(count.deleted(), 0).map(Sibling::dot);
        if (live.isPresent() && live.get().actor() != Dot.ENTRIES) {
          return Optional.empty();
        } else if (live.isPresent() && !deleted.covers(live.get())) {
          kept = order;
          break;
        }
        live.ifPresent(dot -> passed.add(new Passed(order, record)));
      }
      unread = cursor.rest().orElse(null);
    }
    var reached = count.deleted();
    for (var entry : passed) {
      reached = reached.with(new Element(id(entry.order), entry.record).live(count.deleted(), 0).orElseThrow().dot());
      count.onTrimmed(entry.order, Summary.term(id(entry.order), entry.record, count.deleted()));
    }
    if (count.count() > 0) {
      count.onFirst(unread == null ? kept : unread);
    }
    count.onFollowed(unread == null ? deleted : reached, unread != null);
    return Optional.of(passed.stream().map(entry -> id(entry.order)).toList());
  }

  /** The record of the entry, or one with the same dot if the index has it. */
  private static StoredRecord record(OrderCursor cursor, CollectionCount count, Bytes order, RecordReader reader)
      throws RocksDBException {
    var dot = IndexEntry.dot(cursor.entry());
    return dot.isPresent()
        ? new StoredRecord(VersionVector.of(dot.get()), List.of(new Sibling(dot.get(), Content.of(Bytes.EMPTY))))
        : reader.record(count.collection().element(id(order)));
  }

  private static Bytes id(Bytes order) {
    return OrderIndex.id(ValueType.STREAM, order);
  }
}
