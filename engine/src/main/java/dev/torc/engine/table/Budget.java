package dev.torc.engine.table;

/**
 * What the cursors of one step may pass while requests wait for the shard. Each row counts, also a tombstone that the
 * caller ignores. So does each entry that RocksDB has deleted and not compacted yet.
 */
public final class Budget {
  /** RocksDB passes so many deleted entries in less than a millisecond. */
  static final int MAX_DELETED = 1_536;

  private long rows;
  private long bytes;
  private long deleted = MAX_DELETED;

  /** @param bytes of the keys and values that are read */
  public Budget(long rows, long bytes) {
    this.rows = rows;
    this.bytes = bytes;
  }

  public Budget(long rows) {
    this(rows, Long.MAX_VALUE);
  }

  public boolean isSpent() { return rows <= 0 || bytes <= 0 || deleted <= 0; }

  /** For other work of the step that takes as long as so many rows. */
  public void spend(long someRows) {
    rows -= someRows;
  }

  /** Lets the cursors stop if the page of their caller is full. */
  public void endIf(boolean isFull) {
    rows = isFull ? 0 : rows;
  }

  /** For deleted entries that other work has paid for. */
  public void allowDeleted(long entries) {
    deleted += entries;
  }

  void onBytes(long some) {
    bytes -= some;
  }

  void onDeleted(long entries) {
    deleted -= entries;
  }
}
