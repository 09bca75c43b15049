package dev.torc.engine.table;

import dev.torc.cluster.storage.slot.ScanPoint;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Reads a page of records for background work in a bounded time. One move of a cursor passes all deleted entries that
 * are not compacted yet. After the sweep of a large collection these are millions, and requests would wait meanwhile.
 * RocksDB can give up such a move, but does not say how far it got. So the page is read again with an earlier end.
 */
public final class ShortPage {
  /** RocksDB passes so many entries in about a millisecond. */
  public static final int MAX_PASSED = 2_048;
  /** Each further attempt covers one part in so many of the places. */
  private static final int NARROWING = 4;

  /** It may be called several times, so it changes nothing. */
  public interface Reader<T> {
    /**
     * @param records not positioned yet
     * @param next where the next page begins if the cursor reaches its end; {@link ScanPoint#END} if none follows
     */
    T read(KeyCursor records, ScanPoint next) throws RocksDBException;
  }

  private ShortPage() {}

  /** @param withFirst whether the keys of database 0 are read */
  public static <T> T read(Tables tables, ScanPoint from, ScanPoint to, boolean withFirst, Reader<T> reader)
      throws RocksDBException {
    for (long places = to.number() - from.number();; places = narrowed(from.number(), places)) {
      var end = ScanPoint.ofNumber(from.number() + places);
      try (var records = new KeyCursor(tables, Table.RECORDS, end, withFirst, !withFirst || tables.hasOthers(),
          places > 1 ? MAX_PASSED : 0)) {
        return reader.read(records, end.equals(to) ? ScanPoint.END : end);
      } catch (RocksDBException failed) {
        if (places <= 1 || failed.getStatus() == null || failed.getStatus().getCode() != Status.Code.Incomplete) {
          throw failed;
        }
      }
    }
  }

  /**
   * The ends are multiples of a power of {@link #NARROWING}. So the begin of a page shows how narrow the one before it
   * was, and its second attempt has that width.
   */
  private static long narrowed(long from, long places) {
    long width = 1;
    while (width <= (places - 1) / NARROWING && from % (width * NARROWING) == 0) {
      width *= NARROWING;
    }
    return width;
  }
}
