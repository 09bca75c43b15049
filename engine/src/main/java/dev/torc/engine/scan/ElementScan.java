package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.KeyCursor;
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

  /** Receives the elements of a walk. After the end of the budget, it still gets those of the same place. */
  interface Visitor {
    void take(Key key, Element element) throws RocksDBException;
  }

  private ElementScan() {}

  /** For so many records. */
  public static Budget budget(long looks) {
    return new Budget(looks, MOST_BYTES);
  }

  /**
   * Whether there may be a record of an element, also of a deleted one.
   *
   * @param counts decide if the search would be long
   */
  public static boolean any(Key collection, Tables tables, CollectionCounts counts) throws RocksDBException {
    try (var records = elements(collection, tables, budget(LOOKS_FOR_PAGE))) {
      records.seek(new ScanPoint(collection.slot(), collection.firstElement()));
      for (; records.isValid(); records.next()) {
        var key = records.key();
        if (key.isElement() && key.isElementOf(collection)) {
          return true;
        }
      }
      return !records.point().isEnd() && counts.mayHaveRecords(collection, tables);
    }
  }

  /**
   * Passes the elements of a type to the visitor, in the order of their places.
   *
   * @return the place up to which it has passed all
   */
  static int walk(Key collection, ValueType type, int fromPlace, Budget budget, Tables tables, Visitor visitor)
      throws RocksDBException {
    long first = collection.firstElement();
    try (var records = elements(collection, tables, budget)) {
      for (records.seek(new ScanPoint(collection.slot(), first + fromPlace)); records.isValid(); records.next()) {
        var key = records.key();
        var id = key.isElement() && key.isElementOf(collection) ? key.elementId() : null;
        if (id != null && id.at(0) == type.ordinal()) {
          visitor.take(key, new Element(id, RecordCodec.decode(records.value())));
        }
      }
      return records.point().isEnd() ? Key.LAST_PLACE : (int) (records.point().position() - 1 - first);
    }
  }

  private static KeyCursor elements(Key collection, Tables tables, Budget budget) {
    var first = new ScanPoint(collection.slot(), collection.firstElement());
    return tables.others(ScanPoint.ofNumber(first.number() + Key.LAST_PLACE + 1), budget);
  }
}
