package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.collection.ValueType;
import org.rocksdb.RocksDBException;

/**
 * Reads the committed records of the elements of one collection. They are next to each other on the disk. Between them
 * are those of other collections, if their positions begin with the same bits.
 */
public final class ElementScan {
  /** How many records are read for a page. Many may belong to deleted elements. */
  static final int LOOKS_FOR_PAGE = 10_000;
  private static final long MOST_BYTES = 2 * Selected.Page.MAX_BYTES;

  /** Receives the elements of a walk. */
  public interface Visitor {
    /** Returns whether it wants more. It gets the further elements of the same place in any case. */
    boolean take(Key key, Element element) throws RocksDBException;
  }

  private ElementScan() {}

  /** Whether there is any record of an element, also of a deleted one. */
  public static boolean any(Key collection, Tables tables) throws RocksDBException {
    try (var records = elements(collection, tables)) {
      for (records.seek(new ScanPoint(collection.slot(), collection.firstElement())); records.isValid(); records
          .next()) {
        var key = records.key();
        if (key.isElement() && key.isElementOf(collection)) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Passes the elements of a type to the visitor, in the order of their places.
   *
   * @param looks how many records are read at most, apart from those at the same place
   * @return the place up to which it has passed all
   */
  public static int walk(Key collection, ValueType type, int fromPlace, int looks, Tables tables, Visitor visitor)
      throws RocksDBException {
    long first = collection.firstElement();
    long last = -1;
    long bytes = 0;
    int looked = 0;
    boolean wantsMore = true;
    try (var records = elements(collection, tables)) {
      for (records.seek(new ScanPoint(collection.slot(), first + fromPlace)); records.isValid(); records.next()) {
        if (records.position() != last && (!wantsMore || looked >= looks || bytes >= MOST_BYTES)) {
          return (int) (last - first);
        }
        looked++;
        last = records.position();
        var key = records.key();
        var id = key.isElement() && key.isElementOf(collection) ? key.elementId() : null;
        if (id != null && id.at(0) == type.ordinal()) {
          var value = records.value();
          bytes += id.size() + value.length;
          wantsMore = visitor.take(key, new Element(id, RecordCodec.decode(value)));
        }
      }
      return Key.LAST_PLACE;
    }
  }

  private static KeyCursor elements(Key collection, Tables tables) {
    long end = collection.firstElement() + Key.LAST_PLACE + 1;
    return tables.others(Table.RECORDS, end > Key.LAST_POSITION
        ? new ScanPoint(collection.slot() + 1, 0)
        : new ScanPoint(collection.slot(), end));
  }
}
