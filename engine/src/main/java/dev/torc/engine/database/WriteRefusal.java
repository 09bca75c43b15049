package dev.torc.engine.database;

import dev.torc.engine.config.DiskState;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether writes are refused, and why. They are refused after a disk failure, while the disk is nearly full, and after
 * the store is closed. Read by any thread.
 */
final class WriteRefusal {
  private static final Logger LOG = LoggerFactory.getLogger(WriteRefusal.class);

  /** Deletions are refused too if the free space is below this part of low-space. */
  private static final int RESERVE_PARTS = 4;

  /** Each written byte is in the log first, and then also in a table file. */
  private static final int COPIES = 2;

  private final long lowSpaceBytes;
  /** The bytes that may be written before the free space is checked again. */
  private final AtomicLong roomBytes = new AtomicLong();
  private volatile DiskState state = DiskState.OK;
  private volatile String line;
  private volatile String lineForAll;

  public WriteRefusal(long lowSpaceBytes) {
    this.lowSpaceBytes = lowSpaceBytes;
  }

  long reserveBytes() {
    return lowSpaceBytes / RESERVE_PARTS;
  }

  DiskState state() {
    return state;
  }

  /** Why values are refused; null if they are accepted. */
  String line() {
    return line;
  }

  /** Why deletions are refused too; null if they are accepted. */
  String lineForAll() {
    return lineForAll;
  }

  void begin(DiskState why, String newLine) {
    begin(why, newLine, newLine);
  }

  private synchronized void begin(DiskState why, String newLine, String newLineForAll) {
    line = newLine;
    lineForAll = newLineForAll;
    state = why;
  }

  void end() {
    begin(DiskState.OK, null);
  }

  /**
   * Called by any thread after each write. True if the write may have used up the free space, so that it must be
   * checked now. In one second, a fast client can write more than the space that a compaction needs.
   */
  boolean onWritten(long bytes) {
    return roomBytes.addAndGet(-COPIES * bytes) < 0 && state == DiskState.OK;
  }

  /**
   * Called at least once a second.
   *
   * @param neededBytes free space below which values are refused
   */
  synchronized void look(long usableBytes, long neededBytes) {
    roomBytes.set(usableBytes - neededBytes);
    if (usableBytes < neededBytes && (state == DiskState.OK || state == DiskState.LOW_SPACE)) {
      boolean isNew = state == DiskState.OK;
      String now = "the disk is nearly full: " + (usableBytes >> 20) + " MB left, " + (neededBytes >> 20)
          + " MB needed";
      begin(DiskState.LOW_SPACE, now, usableBytes < reserveBytes() ? now : null);
      if (isNew) {
        LOG.warn("{}; only deletions are accepted, reads continue", now);
      }
    } else if (state == DiskState.LOW_SPACE) {
      end();
      LOG.info("the disk has enough free space again, {} MB; writes are accepted", usableBytes >> 20);
    }
  }
}
