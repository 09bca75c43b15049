package dev.torc.engine.database;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * RocksDB accepts no write now, because flushes or compactions are behind. Nothing was written, and a later attempt may
 * succeed.
 */
public final class WriteStall extends RocksDBException {
  private static final long serialVersionUID = 1;

  WriteStall(RocksDBException cause) {
    super(cause.getMessage(), cause.getStatus());
  }

  /** For a write that was not attempted. */
  WriteStall() {
    super("RocksDB has slowed writes", new Status(Status.Code.Incomplete, Status.SubCode.None, ""));
  }

  /** Whether RocksDB refused a write because it would have had to wait. */
  public static boolean isOne(Throwable cause) {
    return cause instanceof RocksDBException refused && refused.getStatus() != null
        && refused.getStatus().getCode() == Status.Code.Incomplete;
  }
}
