package dev.torc.engine.table;

import org.rocksdb.MutableColumnFamilyOptions;

/**
 * Whether the flushed files of records wait for their compaction.
 *
 * <p>
 * A copy of slots arrives in the order of the keys. But live writes give each flushed file keys of all slots, so each
 * compaction rewrites the whole level below. During a copy, more files share that cost. A higher trigger would not
 * achieve this, because RocksDB also compacts level 0 by its size.
 */
enum LevelZero {
  USUAL(20),
  HELD(64),
  /** The usual limit would stall writes while the held files are compacted. */
  DRAINING(64);

  static final int MAX_HELD_FILES = 32;
  /** RocksDB's default trigger of a compaction. */
  private static final int USUAL_FILES = 4;
  private static final int FILES_UNTIL_STOP = 16;

  private final int stalledFiles;

  LevelZero(int stalledFiles) {
    this.stalledFiles = stalledFiles;
  }

  /** For a database that is opened with so many flushed files. */
  static LevelZero of(long files) {
    return files + USUAL_FILES >= USUAL.stalledFiles ? DRAINING : USUAL;
  }

  /**
   * @param isDue whether any level needs a compaction
   * @param fittingFiles how many more flushed files the disk has room for
   */
  LevelZero next(boolean isCopying, long files, boolean isDue, long fittingFiles) {
    // The disk holds the files twice while they are compacted, and the next ones arrive meanwhile.
    boolean mayHold = isCopying && files > 0 && fittingFiles >= 3L * HELD.stalledFiles;
    if (this == HELD) {
      return mayHold && files < MAX_HELD_FILES ? HELD : DRAINING;
    }
    if (isDue || files >= USUAL_FILES) {
      return this;
    }
    return mayHold ? HELD : USUAL;
  }

  MutableColumnFamilyOptions options() {
    return MutableColumnFamilyOptions.builder().setDisableAutoCompactions(this == HELD)
        .setLevel0SlowdownWritesTrigger(stalledFiles).setLevel0StopWritesTrigger(stalledFiles + FILES_UNTIL_STOP)
        .build();
  }
}
