package dev.torc.engine.table;

import org.rocksdb.MutableColumnFamilyOptions;

/**
 * Which blob files the compactions of a table empty. A blob file is deleted when it has no live value left. So a
 * compaction copies the live values of the oldest files to new ones.
 *
 * <p>
 * RocksDB would do that in each compaction, also without any garbage, and does not count these copies when it checks
 * the free space. So the copying is switched on only while there is much garbage, and only for files whose copies fit.
 *
 * @param cutoff the part of the blob files that are emptied, from the oldest on
 * @param isForced whether RocksDB begins compactions for this purpose alone
 */
record BlobCleaning(double cutoff, boolean isForced) {
  static final BlobCleaning OFF = new BlobCleaning(0, false);
  /** Near no other. A change of the options may take effect although it fails. */
  static final BlobCleaning UNKNOWN = new BlobCleaning(-1, false);
  /** With more garbage, fewer live values are copied for each byte that is freed. */
  private static final double MOST_GARBAGE = 0.4;
  /** On a disk that is nearly full. */
  private static final double LEAST_GARBAGE = 0.03;
  private static final double MOST_FILES = 0.125;
  /** Each change of the options writes a file, so a smaller change of the cutoff is ignored. */
  private static final double TOLERANCE = 0.25;

  /**
   * The files of a table.
   *
   * @param count of the blob files
   * @param bytes of the blob files, with their garbage
   * @param sortedBytes of the other files, which a compaction for blobs rewrites too
   */
  record Files(long count, long bytes, long garbageBytes, long sortedBytes) {}

  /**
   * @param roomBytes the free space that compactions may use
   * @param fileBytes the size of a full blob file
   */
  static BlobCleaning of(Files files, long roomBytes, long fileBytes) {
    double allowed = Math.clamp(roomBytes / 4.0, LEAST_GARBAGE * files.bytes, MOST_GARBAGE * files.bytes);
    // The figures are read one by one, so they may not agree.
    if (files.count == 0 || files.garbageBytes <= allowed) {
      return OFF;
    }
    long fitting = (long) (roomBytes / (1 + TOLERANCE) / Math.max(fileBytes, files.bytes / files.count));
    long emptied = Math.min(fitting, Math.max(1, (long) (MOST_FILES * files.count)));
    // RocksDB multiplies the cutoff by the number of files, and rounds down.
    return emptied <= 0
        ? OFF
        : new BlobCleaning(Math.min(1, (emptied + 0.5) / files.count), files.garbageBytes > files.sortedBytes);
  }

  boolean isNear(BlobCleaning other) {
    return isForced == other.isForced && Math.abs(cutoff - other.cutoff) <= TOLERANCE * Math.min(cutoff, other.cutoff);
  }

  MutableColumnFamilyOptions options() {
    return MutableColumnFamilyOptions.builder().setEnableBlobGarbageCollection(cutoff > 0)
        .setBlobGarbageCollectionAgeCutoff(cutoff).setBlobGarbageCollectionForceThreshold(isForced ? 0 : 1).build();
  }
}
