package dev.torc.engine.table;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DiskSpace;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Limits the disk space that compactions use. A compaction writes its result beside the files that it reads. RocksDB
 * starts one even if little space is free. That compaction could use up the disk, and then writes to the log and
 * flushes fail. With this limit, a compaction waits if it may not fit.
 */
public final class CompactionRoom implements AutoCloseable {
  /**
   * RocksDB uses one limit for two purposes. A compaction that would exceed it waits, but a flush that reaches it stops
   * all writes for good. The second must never happen, so the limit is above the size of any disk by this amount. The
   * space that a compaction must leave free is larger by the same amount.
   */
  private static final long BEYOND_ANY_DISK = 1L << 50;
  /** One compaction of large levels reads at most this fraction of the database. */
  private static final int PARTS = 64;

  private final SstFileManager files;
  private final long memtableBytes;
  /** The free space that no compaction may use. */
  private final long keptBytes;

  CompactionRoom(EngineConfig config) throws RocksDBException {
    files = new SstFileManager(Env.getDefault());
    memtableBytes = config.memtableBytes();
    keptBytes = config.lowSpaceBytes() / 2;
    files.setCompactionBufferSize(BEYOND_ANY_DISK + keptBytes);
    var space = new DiskSpace(config.directory());
    files.setMaxAllowedSpaceUsage(BEYOND_ANY_DISK + space.usableBytesOrNone() + space.usedBytes(Tables.DIRECTORY));
  }

  void limit(DBOptions options) {
    options.setSstFileManager(files);
  }

  /** Called once a second. */
  public void onFree(long usableBytes) {
    files.setMaxAllowedSpaceUsage(BEYOND_ANY_DISK + usableBytes + files.getTotalSize());
  }

  /** As large as those of a flush, so that all blob files have about the same size. */
  long blobFileBytes() {
    return memtableBytes / 2;
  }

  BlobCleaning cleaning(BlobCleaning.Files blobs, long usableBytes) {
    return BlobCleaning.of(blobs, usableBytes - keptBytes, blobFileBytes());
  }

  /** The free space that one compaction needs, given the sizes of files and levels in {@link Tuning}. */
  public long neededBytes() {
    long all = files.getTotalSize();
    return Math.min(all, Math.max(Tuning.MEMTABLES_IN_COMPACTION * memtableBytes, all / PARTS));
  }

  /** Called after the database is closed. */
  @Override
  public void close() {
    files.close();
  }
}
